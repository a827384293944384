package store

import (
	"fmt"
	"strconv"
	"strings"
)

// outID formats the OutId of an attempt: "<cluster id>-<epoch>-<attempt in hexadecimal>". An
// attempt is one call to a provider's SMS API. The bridge sends the OutId with the call. The
// provider repeats the OutId in delivery reports.
func outID(cluster string, epoch uint64, id AttemptID) string {
	b := append(make([]byte, 0, 64), cluster...)
	b = strconv.AppendUint(append(b, '-'), epoch, 10)
	return string(strconv.AppendUint(append(b, '-'), uint64(id), 16))
}

// OutID returns the OutId of an attempt, using the current epoch. The epoch increases each time
// the cluster is recovered (see Recover).
func (s *Store) OutID(id AttemptID) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return outID(s.view.cluster, s.view.meta.epoch, id)
}

// ParseOutID parses an OutId that a store created. It returns an error for any other format.
func ParseOutID(outID string) (cluster string, epoch uint64, id AttemptID, err error) {
	parts := strings.Split(outID, "-")
	if len(parts) != 3 || !validClusterID(parts[0]) {
		return "", 0, 0, fmt.Errorf("OutId: %w", strconv.ErrSyntax)
	}
	epoch, err = strconv.ParseUint(parts[1], 10, 64)
	if err != nil {
		return "", 0, 0, fmt.Errorf("OutId: epoch: %w", strconv.ErrSyntax)
	}
	n, err := strconv.ParseUint(parts[2], 16, 64)
	if err != nil {
		return "", 0, 0, fmt.Errorf("OutId: attempt: %w", strconv.ErrSyntax)
	}
	return parts[0], epoch, AttemptID(n), nil
}

// validClusterID reports whether id consists of 1 to 8 lower-case letters and digits.
func validClusterID(id string) bool {
	if id == "" || len(id) > 8 {
		return false
	}
	for _, c := range id {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') {
			return false
		}
	}
	return true
}
