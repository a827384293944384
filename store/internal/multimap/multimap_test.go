package multimap

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func TestMapAgreesWithBuiltinMap(t *testing.T) {
	random, want := rand.New(rand.NewPCG(1, 2)), map[string][]int{}
	anyKey := func() string { return strconv.Itoa(random.IntN(20_000))[1:] } // the key is sometimes empty
	m, _ := Build(1000, func(add func([]byte, int)) error {
		for i := range 20_000 {
			key := anyKey()
			add([]byte(key), i)
			want[key] = append(want[key], i)
		}
		return nil
	})
	odd := func(v int) bool { return v%2 == 1 }
	for i := range 50_000 {
		key := anyKey()
		switch random.IntN(6) {
		case 0:
			m.Set(key, i)
			want[key] = []int{i}
		case 1:
			m.DeleteFunc(key, odd)
			want[key] = slices.DeleteFunc(want[key], odd)
		default:
			m.Add(key, i)
			want[key] = append(want[key], i)
		}
		got := m.AppendValues(nil, key)
		if !slices.Equal(got, want[key]) {
			t.Fatalf("step %d: values of %q = %v, want %v", i, key, got, want[key])
		}
		if v := m.Newest(key); (v == nil) != (len(got) == 0) || v != nil && *v != got[len(got)-1] {
			t.Fatalf("step %d: Newest(%q) is not the last of %v", i, key, got)
		}
	}
}

func TestDeleteFreesMemory(t *testing.T) {
	const keys = 100_000
	m := New[int]()
	for i := range keys {
		m.Set(strconv.Itoa(i), i)
	}
	for i := range keys - 1 {
		m.Delete(strconv.Itoa(i))
	}
	capacity := 0
	for i := range m.shards {
		capacity += cap(m.shards[i].entries)
	}
	if m.Len() != 1 || capacity > keys/10 {
		t.Errorf("length = %d, capacity = %d; want 1 and at most %d", m.Len(), capacity, keys/10)
	}
}

func TestKeysWithEqualHashesStaySeparate(t *testing.T) {
	var s shard[int]
	appendEntry(&s, 7, "a", 1)
	appendEntry(&s, 7, "b", 2)
	s.relink()
	if got := s.entries[*s.find(s.head(7), 7, "a")-1].value; got != 1 {
		t.Errorf("value of the first key = %d, want 1", got)
	}
}
