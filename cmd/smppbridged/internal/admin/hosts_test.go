package admin

import "testing"

// The name in http.listen is accepted, and so is an empty header.
func TestOwnHost(t *testing.T) {
	for host, want := range map[string]bool{"n1.example:9775": true, "N1.example": true, "n2.example:9775": false, "": true} {
		if got := isOwnHost(host, "n1.example"); got != want {
			t.Errorf("isOwnHost(%q) = %t, want %t", host, got, want)
		}
	}
}
