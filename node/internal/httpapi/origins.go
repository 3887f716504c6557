package httpapi

import (
	"net/http"
)

// AnyOrigin stands for pages from everywhere.
const AnyOrigin = "*"

// SharedWith lets the pages of an origin ask and read the answers (CORS). A browser
// asks beforehand, without a login, whether a page may; next never sees that.
func SharedWith(origin string, next http.Handler) http.Handler {
	if origin == "" {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Access-Control-Allow-Origin", origin)
		method := r.Header.Get("Access-Control-Request-Method")
		if r.Method != http.MethodOptions || method == "" {
			next.ServeHTTP(w, r)
			return
		}
		h.Set("Access-Control-Allow-Methods", method)
		if names := r.Header.Get("Access-Control-Request-Headers"); names != "" {
			h.Set("Access-Control-Allow-Headers", names)
		}
	})
}
