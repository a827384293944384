package policychange

import (
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
)

// mergeSettings returns the values to write for a user who has changed the values "was" to "wanted",
// while another user may have changed them to "now". Two changes of a list are combined. Other
// changes of the same key are refused.
func mergeSettings(was, wanted, now adminapi.Settings) (adminapi.Settings, error) {
	merged := maps.Clone(wanted)
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		if _, named := was[key]; !named || sameSetting(key, was, now) || sameSetting(key, wanted, now) {
			continue
		}
		conflict := Refuse(http.StatusConflict, key, "changed_meanwhile", key, now[key])
		if now[key] == "" {
			conflict = Refuse(http.StatusConflict, key, "cleared_meanwhile", key)
		}
		// An empty list allows everything, so it cannot be combined with another.
		mine, theirs, before := settingList(wanted, key), settingList(now, key), settingList(was, key)
		if len(mine) == 0 || len(theirs) == 0 {
			return nil, conflict
		}
		list := slices.DeleteFunc(theirs, func(entry string) bool { return slices.Contains(before, entry) && !slices.Contains(mine, entry) })
		for _, entry := range mine {
			if !slices.Contains(before, entry) && !slices.Contains(list, entry) {
				list = append(list, entry)
			}
		}
		if len(list) == 0 {
			return nil, conflict
		}
		merged[key] = strings.Join(list, ", ")
	}
	return merged, nil
}

func sameSetting(key string, a, b adminapi.Settings) bool {
	x, errX := settingAsYAML(a, key)
	y, errY := settingAsYAML(b, key)
	return a[key] == b[key] || x == y && errX == nil && errY == nil
}

// settingList returns the entries of a list as they are stored, or nil if the key is no list.
func settingList(s adminapi.Settings, key string) []string {
	t := adminapi.SettingTypes()[key]
	if t == nil || t.Kind() != reflect.Slice {
		return nil
	}
	return adminapi.Settings{key: foldSetting(key, s[key], t)}.List(key)
}
