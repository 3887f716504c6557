package transport

import (
	"crypto/ed25519"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"

	"graticule/internal/durable"
)

// Key is one of the cluster keys that a server holds. Two servers connect if they have a key in common.
//
// The dialer names its keys in the TLS server name, each by a hash. The listener answers with the first of its own keys
// that was named, else with the first whose Fallback accepts the address. Otherwise it shows no certificate, since
// guesses at a secret can be checked against one.
type Key struct {
	// Seed is the 32 bytes from which the key's certificate authority is derived.
	Seed []byte
	// Unnamed keeps the key out of the server name, so that only Fallback selects it.
	Unnamed bool
	// Fallback reports whether to use the key with a dialer that named no common key. Nil means never.
	Fallback func(from netip.Addr) bool
	// Trust is asked when a dialed server answers with the key. Nil means always.
	Trust func() bool
}

type heldKey struct {
	Key
	identity Identity
}

var errNoCommonKey = fmt.Errorf("%w: the peer has another secret or NEO4J_AUTH, is too old for the cluster's format "+
	"level, or has no secret and is not listed in dbms.cluster.endpoints", ErrUntrusted)

// NewKeyring returns the identity of a server that holds several keys, the preferred one first. The certificate of
// that one is kept in dir, as by NewIdentity.
func NewKeyring(dir, server string, keys []Key) (Identity, error) {
	if server == "" || len(keys) == 0 {
		return Identity{}, errors.New("transport: a keyring needs a server id and a key")
	}
	if err := durable.Folder(dir); err != nil {
		return Identity{}, fmt.Errorf("make the certificates' folder: %w", err)
	}
	var held []heldKey
	var names []string
	for i, k := range keys {
		a, err := newAuthority(k.Seed)
		if err != nil {
			return Identity{}, err
		}
		one := Identity{roots: x509.NewCertPool()}
		one.roots.AddCert(a.cert)
		if i == 0 {
			one.leaf, err = a.stored(dir, server)
		} else {
			one.leaf, err = a.ephemeral(server)
		}
		if err != nil {
			return Identity{}, err
		}
		if !k.Unnamed {
			one.keyNames = a.name
			names = append(names, a.name)
		}
		held = append(held, heldKey{k, one})
	}
	id := held[0].identity
	id.keys, id.keyNames = held, strings.Join(names, ".")
	private, ok := id.leaf.PrivateKey.(ed25519.PrivateKey)
	if !ok {
		return Identity{}, fmt.Errorf("transport: the key in %s is not an Ed25519 key", dir)
	}
	// Anybody can obtain reset tokens, so they must not depend on the secret.
	err := deriveKey(id.reset[:], private, "stateless reset")
	return id, err
}

func (a *authority) ephemeral(server string) (tls.Certificate, error) {
	cert, key, err := a.issue(server, clusterName)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}

func keyName(seed []byte) (string, error) {
	var name [16]byte
	err := deriveKey(name[:], seed, "name")
	return hex.EncodeToString(name[:]), err
}

// listenerConfig selects the key for an incoming connection.
func (id Identity) listenerConfig(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if id.keys == nil {
		return id.config("", protoSharedHello, protoProbe, protoShared, protoDedicated), nil
	}
	for _, k := range id.keys {
		for name := range strings.SplitSeq(hello.ServerName, ".") {
			if !k.Unnamed && subtle.ConstantTimeCompare([]byte(name), []byte(k.identity.keyNames)) == 1 {
				return k.identity.listenerConfig(hello)
			}
		}
	}
	if from, ok := hello.Conn.RemoteAddr().(*net.UDPAddr); ok {
		for _, k := range id.keys {
			if k.Fallback != nil && k.Fallback(from.AddrPort().Addr().Unmap().WithZone("")) {
				return k.identity.listenerConfig(hello)
			}
		}
	}
	return nil, errNoCommonKey
}

// dialerConfig accepts any key of the ring and answers with the same one: in TLS 1.3 the client verifies the server
// before it sends its own certificate. If the addresses of one name answer at once with different keys, the dial may
// fail like any other.
func (id Identity) dialerConfig(want string, protos ...string) *tls.Config {
	c := id.config(want, protos...)
	c.ServerName = id.keyNames
	if id.keys == nil {
		return c
	}
	var chosen atomic.Pointer[tls.Certificate]
	chosen.Store(&tls.Certificate{})
	c.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return chosen.Load(), nil }
	c.VerifyConnection = func(cs tls.ConnectionState) (err error) {
		for _, k := range id.keys {
			err = k.identity.config(want, protos...).VerifyConnection(cs)
			if err == nil && k.Trust != nil && !k.Trust() {
				err = errNoCommonKey
			}
			if !errors.Is(err, ErrUntrusted) {
				chosen.Store(&k.identity.leaf)
				break
			}
		}
		return err
	}
	return c
}
