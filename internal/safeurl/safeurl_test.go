package safeurl

import (
	"net/url"
	"strings"
	"testing"
)

func TestText(t *testing.T) {
	for address, want := range map[string]string{
		"https://example.org/@ada/a.csv":    "https://example.org/@ada/a.csv",
		"file:///mail/a@b.csv":              "file:///mail/a@b.csv",
		"file:a@b.csv":                      "file:a@b.csv",
		"orders.json":                       "orders.json",
		"http://feed:xyzzy@h:80/x?k=xyzzy":  "http://******@h:80/x?******",
		"https://xyzzy@h/":                  "https://******@h/",
		"https://h/x?xyzzy":                 "https://h/x?******",
		"https://h/x?mail=a@b&k=xyzzy":      "https://h/x?******",
		"https://h/x#xyzzy":                 "https://h/x#******",
		"http://u:a/ xyzzy@h/":              "http://******@h/",
		"http://u:xy?zzy@h/":                "http://******",
		"u:xyzzy@h/x":                       "******@h/x",
		"h/x?k=xyzzy&next=http://example/a": "h/x?******",
	} {
		if got := Text(address); got != want {
			t.Errorf("%s is shown as %s, want %s", address, got, want)
		}
	}
}

func FuzzText(f *testing.F) {
	f.Add("pass", "key=value")
	f.Add("a/b?c#d@e", "x@y")
	f.Fuzz(func(t *testing.T, password, query string) {
		u := url.URL{Scheme: "https", Host: "h", User: url.UserPassword("u", "xyzzy"+password), RawQuery: query + "xyzzy"}
		if got := Text(u.String()); strings.Contains(got, "xyzzy") {
			t.Errorf("%s is shown as %s", &u, got)
		}
	})
}
