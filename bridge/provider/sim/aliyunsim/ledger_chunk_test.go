package aliyunsim

import "testing"

func TestChunkKeepsAllFieldsInLittleMemory(t *testing.T) {
	const base = 1_800_000_000_000
	a, tmpl := &account{}, &template{}
	recordAt := func(i int64) record {
		return record{at: base + i - 5, due: base + 300 + i, listed: base + 2*i, biz: 1<<60 + i, prev: i / 2,
			phone: phone(13900000000 + i), account: a, template: tmpl, api: "SendSms", sign: "测试",
			params: `{"code":"123456"}`, outID: "dev-1-1", errCode: codeDelivered, parts: uint8(i % 3), state: State(i % 5)}
	}
	c := newChunk(base)
	for i := range int64(chunkSize) {
		c.add(new(recordAt(i)))
	}
	for i := range int64(chunkSize) {
		if got, want := c.record(i), recordAt(i); got != want {
			t.Fatalf("record %d = %+v, want %+v", i, got, want)
		}
	}
	if size := cap(c.encoded) / chunkSize; size > 64 || len(c.shared) != 3 {
		t.Errorf("bytes per record = %d, shared entries = %d; want at most 64, and 3", size, len(c.shared))
	}
}
