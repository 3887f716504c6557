package httpclient

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAuthFileForms(t *testing.T) {
	for text, want := range map[string]string{
		"u/p": "p", "u/p\r\n \t\r\n": "p", "\n u/p/q \n\n": "p/q ", "\ufeffu/p\r": "p", "\xff\xfeu\x00/\x00p\x00": "p",
		"": "", "up": "", "u/p\nv/q": "",
	} {
		path := filepath.Join(t.TempDir(), "auth")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		user, password, err := readAuthFile(path)
		if password != want || (err == nil) != (want != "") || err == nil && user != "u" {
			t.Errorf("%q: user %q, password %q, %v", text, user, password, err)
		}
	}
}
