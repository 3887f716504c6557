package idp

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"
	"golang.org/x/text/unicode/norm"
)

// Entry has the values of an entry's attributes, by their names in lower case. Its password is "userpassword".
// One with a "ref" stands for a subtree on the server at that URL.
type Entry map[string][]string

// Directory is an LDAP server. Like a real one, it takes a bind with an empty password for an anonymous one, and
// ignores the case, the width and the outer spaces of names.
type Directory struct {
	Address, TLSAddress string
	Certificate         Certificate
	Silent              atomic.Bool  // it accepts connections and never answers
	Binds               atomic.Int64 // all that were tried
	PlainBinds          atomic.Int64 // those without TLS

	listeners []net.Listener
	serving   sync.WaitGroup

	mu      sync.Mutex
	entries map[string]Entry // by distinguished name
}

// Certificate is a self-signed one for 127.0.0.1, in PEM.
type Certificate struct{ Public, Key []byte }

// NewCertificate makes one.
func NewCertificate() Certificate {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true,
	}
	template.Subject.CommonName = "test directory"
	der := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	return Certificate{
		Public: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		Key:    pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))}),
	}
}

// NewDirectory starts a directory.
func NewDirectory(entries map[string]Entry) *Directory {
	d := &Directory{entries: entries, Certificate: NewCertificate()}
	secure := &tls.Config{Certificates: []tls.Certificate{must(tls.X509KeyPair(d.Certificate.Public, d.Certificate.Key))}}
	d.listeners = []net.Listener{must(net.Listen("tcp", "127.0.0.1:0")), must(tls.Listen("tcp", "127.0.0.1:0", secure))}
	d.Address, d.TLSAddress = d.listeners[0].Addr().String(), d.listeners[1].Addr().String()
	for _, l := range d.listeners {
		d.serving.Go(func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				d.serving.Go(func() { d.serve(c, secure) })
			}
		})
	}
	return d
}

// Close stops the directory once its clients have gone.
func (d *Directory) Close() {
	for _, l := range d.listeners {
		_ = l.Close()
	}
	d.serving.Wait()
}

// Put replaces an entry; nil removes it.
func (d *Directory) Put(dn string, e Entry) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.entries[dn] = e; e == nil {
		delete(d.entries, dn)
	}
}

func text(s string) *ber.Packet {
	return ber.NewString(ber.ClassUniversal, ber.TypePrimitive, ber.TagOctetString, s, "")
}

func compound(class ber.Class, tag ber.Tag, children ...*ber.Packet) *ber.Packet {
	p := ber.Encode(class, ber.TypeConstructed, tag, nil, "")
	for _, child := range children {
		p.AppendChild(child)
	}
	return p
}

func result(tag ber.Tag, code int) *ber.Packet {
	number := ber.NewInteger(ber.ClassUniversal, ber.TypePrimitive, ber.TagEnumerated, code, "")
	return compound(ber.ClassApplication, tag, number, text(""), text(""))
}

func (d *Directory) serve(c net.Conn, secure *tls.Config) {
	defer func() { _ = c.Close() }()
	bound := false
	for {
		message, err := ber.ReadPacket(c)
		if err != nil {
			return
		}
		reply := func(p *ber.Packet) {
			_, _ = c.Write(compound(ber.ClassUniversal, ber.TagSequence, message.Children[0], p).Bytes())
		}
		switch request := message.Children[1]; {
		case d.Silent.Load():
		case request.Tag == ldap.ApplicationExtendedRequest:
			reply(result(ldap.ApplicationExtendedResponse, ldap.LDAPResultSuccess))
			c = tls.Server(c, secure)
		case request.Tag == ldap.ApplicationBindRequest:
			d.Binds.Add(1)
			if _, encrypted := c.(*tls.Conn); !encrypted {
				d.PlainBinds.Add(1)
			}
			password, code := request.Children[2].Data.String(), ldap.LDAPResultInvalidCredentials
			if bound = d.accepts(request.Children[1].Data.String(), password); bound || password == "" {
				code = ldap.LDAPResultSuccess
			}
			reply(result(ldap.ApplicationBindResponse, code))
		case request.Tag == ldap.ApplicationSearchRequest:
			if address := d.referralAbove(request.Children[0].Data.String()); address != "" {
				done := result(ldap.ApplicationSearchResultDone, ldap.LDAPResultReferral)
				done.AppendChild(compound(ber.ClassContext, 3, text(address)))
				reply(done)
				continue
			}
			for _, entry := range d.search(request) {
				if bound {
					reply(entry)
				}
			}
			reply(result(ldap.ApplicationSearchResultDone, ldap.LDAPResultSuccess))
		}
	}
}

// within reports whether dn is base or, with subtree, below it.
func within(dn, base string, subtree bool) bool {
	name, err := ldap.ParseDN(dn)
	top, other := ldap.ParseDN(strings.ReplaceAll(norm.NFKC.String(base), `\ `, ""))
	return err == nil && other == nil && (top.EqualFold(name) || subtree && top.AncestorOfFold(name))
}

func (d *Directory) accepts(name, password string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for dn, e := range d.entries {
		if within(dn, name, false) && slices.Contains(e["userpassword"], password) {
			return true
		}
	}
	return false
}

func (d *Directory) referralAbove(base string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	for dn, e := range d.entries {
		if e["ref"] != nil && within(base, dn, true) {
			return e["ref"][0] + "/" + base
		}
	}
	return ""
}

func (d *Directory) search(request *ber.Packet) (found []*ber.Packet) {
	d.mu.Lock()
	defer d.mu.Unlock()
	base, subtree := request.Children[0].Data.String(), request.Children[1].Value != int64(ldap.ScopeBaseObject)
	for dn, e := range d.entries {
		if e["ref"] != nil && within(dn, base, subtree) {
			found = append(found, compound(ber.ClassApplication, ldap.ApplicationSearchResultReference, text(e["ref"][0]+"/"+dn+"??sub")))
			continue
		}
		if !within(dn, base, subtree) || !e.matches(request.Children[6]) {
			continue
		}
		var attributes []*ber.Packet
		for _, name := range request.Children[7].Children {
			values := compound(ber.ClassUniversal, ber.TagSet)
			answered, part := e.ranged(name.Data.String())
			for _, v := range part {
				values.AppendChild(text(v))
			}
			attributes = append(attributes, compound(ber.ClassUniversal, ber.TagSequence, text(answered), values))
		}
		list := compound(ber.ClassUniversal, ber.TagSequence, attributes...)
		found = append(found, compound(ber.ClassApplication, ldap.ApplicationSearchResultEntry, text(dn), list))
	}
	return found
}

func (e Entry) values(name *ber.Packet) []string { return e[strings.ToLower(name.Data.String())] }

// RangeSize is how many values of an attribute one answer has, as in Active Directory.
const RangeSize = 1500

// ranged returns the values that were asked for, and the name under which they are sent.
func (e Entry) ranged(asked string) (name string, values []string) {
	name, bounds, _ := strings.Cut(asked, ";range=")
	from, _ := strconv.Atoi(strings.TrimSuffix(bounds, "-*")) // 0 without a range
	switch values = e[strings.ToLower(name)][from:]; {
	case len(values) > RangeSize:
		return fmt.Sprintf("%s;range=%d-%d", name, from, from+RangeSize-1), values[:RangeSize]
	default:
		return asked, values
	}
}

func (e Entry) matches(filter *ber.Packet) bool {
	switch filter.Tag {
	case ldap.FilterAnd:
		return !slices.ContainsFunc(filter.Children, func(part *ber.Packet) bool { return !e.matches(part) })
	case ldap.FilterOr:
		return slices.ContainsFunc(filter.Children, e.matches)
	case ldap.FilterPresent:
		return len(e.values(filter)) > 0
	case ldap.FilterSubstrings: // only a name that was not escaped leads here
		return len(e.values(filter.Children[0])) > 0
	case ldap.FilterEqualityMatch:
		want := strings.TrimSpace(norm.NFKC.String(filter.Children[1].Data.String()))
		return slices.ContainsFunc(e.values(filter.Children[0]), func(v string) bool { return strings.EqualFold(v, want) })
	}
	return false
}

// Administer changes an entry of a real directory, bound as dn: it replaces an attribute, or deletes the entry if that is "".
func Administer(address, dn, password, entry, attribute, value string) error {
	c, err := ldap.DialURL("ldap://" + address)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if err := c.Bind(dn, password); err != nil {
		return err
	}
	if attribute == "" {
		return c.Del(ldap.NewDelRequest(entry, nil))
	}
	change := ldap.NewModifyRequest(entry, nil)
	change.Replace(attribute, []string{value})
	return c.Modify(change)
}
