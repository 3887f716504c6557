package safeurl

import (
	"errors"
	"net/url"
	"strings"
)

// Mask stands for what is left out.
const Mask = "******"

// Text returns an address without its user part, query and fragment, whatever they are named. The address need not be
// valid: an unescaped password is the usual reason why it is not.
func Text(address string) string {
	scheme, rest := "", address
	if at := strings.Index(address, "://"); at >= 0 && !strings.ContainsAny(address[:at], "?#@") {
		scheme, rest = address[:at+len("://")], address[at+len("://"):]
	}
	authority := rest
	if _, err := url.Parse(address); err == nil && scheme != "" {
		authority = before(rest, "/?#")
	} else if strings.HasPrefix(address, "file:") {
		authority = ""
	}
	if at := strings.LastIndexByte(authority, '@'); at >= 0 {
		if strings.ContainsAny(rest[:at], "?#") { // what follows may be the host, or more of the query
			return scheme + Mask
		}
		scheme, rest = scheme+Mask, rest[at:]
	}
	if kept := before(rest, "?#"); len(kept)+1 < len(rest) {
		rest = rest[:len(kept)+1] + Mask
	}
	return scheme + rest
}

func before(text, separators string) string {
	if at := strings.IndexAny(text, separators); at >= 0 {
		return text[:at]
	}
	return text
}

// Cause returns an error of an HTTP client without the URL, which may also be that of a redirect.
func Cause(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		if strings.HasPrefix(e.Err.Error(), "failed to parse Location header") { // net/http quotes it, and has no type for this
			return errors.New("the address of a redirect is invalid")
		}
		return e.Err
	}
	return err
}
