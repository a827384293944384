package tencentsim

import "testing"

func TestReplyNamesASignature(t *testing.T) {
	const phone, stranger = "+8613800138000", "+8613800138001"
	s := New(DevConfig())
	for _, name := range []string{"older", "latest"} {
		c := &call{}
		c.SignName = name
		s.record(c, phone, "text")
	}
	for i, tt := range []struct {
		reply Reply
		want  string
	}{
		{Reply{Phone: phone}, "latest"},
		{Reply{Phone: phone, SignName: "older"}, "older"},
		{Reply{Phone: stranger}, "速通银行"},
	} {
		if err := s.Receive(tt.reply); err != nil {
			t.Fatal(err)
		}
		if got := s.replyQueue[i]["SignName"]; got != tt.want {
			t.Errorf("%+v: signature = %q, want %q", tt.reply, got, tt.want)
		}
	}
}
