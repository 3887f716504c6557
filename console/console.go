package console

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"embed"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

//go:embed all:dist
var dist embed.FS

const root = "dist/app/"

// policy forbids inline scripts and every other origin. The nonce admits the editor's generated style sheet.
const policy = "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-{nonce}'; img-src 'self' data:; " +
	"connect-src 'self'{origins}; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// Config configures a Site.
type Config struct {
	NoAuth   bool             // skip the login form
	Fallback http.HandlerFunc // serves the page if the console was not built
}

// Site serves the console's page and assets.
type Site struct {
	cfg        Config
	files      fs.FS
	compressed sync.Map // file name to gzipped content
}

// New returns the console embedded in this binary.
func New(cfg Config) *Site { return &Site{cfg: cfg, files: dist} }

// Built reports whether this binary contains the console.
func Built() bool {
	_, err := fs.Stat(dist, root+"index.html")
	return err == nil
}

// ServePage serves the application's only HTML page.
func (s *Site) ServePage(w http.ResponseWriter, r *http.Request) { s.ServePageWith(w, r, nil) }

// ServePageWith is ServePage for a page that may also connect to the origins of identity providers' token endpoints.
func (s *Site) ServePageWith(w http.ResponseWriter, r *http.Request, tokenEndpoints []string) {
	page, err := fs.ReadFile(s.files, root+"index.html")
	if err != nil {
		s.cfg.Fallback(w, r)
		return
	}
	fill := strings.NewReplacer("{nonce}", rand.Text(), "{login}", strconv.FormatBool(!s.cfg.NoAuth),
		"{origins}", origins(tokenEndpoints))
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", fill.Replace(policy))
	h.Set("Cache-Control", "no-store")
	h.Set("Referrer-Policy", "no-referrer")
	_, _ = fill.WriteString(w, string(page)) // the client may have gone
}

// origin matches nothing that could end a source or a directive of the policy.
var origin = regexp.MustCompile(`^(https?://[\w.:\[\]-]+)(?:[/?]|$)`)

func origins(addresses []string) (list string) {
	for _, address := range addresses {
		if match := origin.FindStringSubmatch(address); match != nil {
			list += " " + match[1]
		}
	}
	return list
}

// ServeAsset serves the files under /console/assets/.
func (s *Site) ServeAsset(w http.ResponseWriter, r *http.Request) {
	name := path.Base(r.URL.Path)
	content, err := fs.ReadFile(s.files, root+"assets/"+name)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Vary", "Accept-Encoding")
	if name == "licenses.txt" {
		h.Set("Content-Type", "text/plain; charset=utf-8")
	} else {
		h.Set("Content-Type", mime.TypeByExtension(path.Ext(name)))
		h.Set("Cache-Control", "public, max-age=31536000, immutable") // the name holds a hash of the content
	}
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		content = s.gzipped(name, content)
	}
	_, _ = w.Write(content) // the client may have gone
}

func (s *Site) gzipped(name string, content []byte) []byte {
	if cached, ok := s.compressed.Load(name); ok {
		return cached.([]byte)
	}
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, _ = z.Write(content) // writing to memory cannot fail
	_ = z.Close()
	s.compressed.Store(name, out.Bytes())
	return out.Bytes()
}
