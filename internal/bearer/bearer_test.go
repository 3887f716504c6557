package bearer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFlagsWinOverTheEnvironment(t *testing.T) {
	for _, c := range []struct {
		flags    Source
		password bool
		want     string
	}{
		{Source{}, false, "environment"}, {Source{}, true, ""}, {Source{Token: "flag"}, false, "flag"},
		{Source{Token: "flag"}, true, "error"}, {Source{Token: "flag", File: "f"}, false, "error"},
	} {
		if c.flags.Resolve(func(string) string { return "environment" }, c.password) != nil {
			c.flags.Token = "error"
		}
		if c.flags.Token != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestTheFileIsReadAnew(t *testing.T) {
	s := Source{File: filepath.Join(t.TempDir(), "token")}
	for content, want := range map[string]string{
		"a.b.c\n": "a.b.c", "\ufeffd.e.f\r\n": "d.e.f", "": "", "a\nb": "", "\xff\xfea\x00": "", strings.Repeat("a", tokenMax+1): "",
	} {
		if err := os.WriteFile(s.File, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := s.Read(); got != want || (err == nil) != (want != "") {
			t.Errorf("%.20q: %q (%v)", content, got, err)
		}
	}
}
