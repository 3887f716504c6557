package backup

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"filippo.io/age"

	"graticule/internal/bom"
)

// ageMagic begins an encrypted file.
const ageMagic = "age-encryption.org/"

const (
	// RecipientsMax bounds the keys that one file is encrypted to.
	RecipientsMax = 16
	keyFileMax    = 1 << 20 // bytes
)

var (
	// ErrEncrypted means that a file is encrypted and that no key was given.
	ErrEncrypted = errors.New("it is encrypted, and no key was given: " +
		"commands take --identity-file, and servers the setting dbms.backup.identity_file")
	// ErrWrongKey means that a file is encrypted to other keys than those given.
	ErrWrongKey = errors.New("wrong key: it is encrypted to none of the keys in the identity file")
)

// Recipients are the public keys that a file is encrypted to. Without any it is not encrypted.
type Recipients struct{ keys []age.Recipient }

// ParseRecipients reads public keys of age. Its errors do not repeat them: one may be a secret key, given by mistake.
func ParseRecipients(keys []string) (r Recipients, _ error) {
	if len(keys) > RecipientsMax {
		return r, fmt.Errorf("%d recipients are more than the limit of %d", len(keys), RecipientsMax)
	}
	for i, key := range keys {
		parsed, err := age.ParseRecipients(strings.NewReader(key))
		if err != nil || len(parsed) != 1 {
			return r, fmt.Errorf("recipient %d is not a public key of age, which begins with age1", i+1)
		}
		r.keys = append(r.keys, parsed[0])
	}
	if _, err := r.Encrypt(io.Discard); err != nil { // post-quantum keys do not mix with others
		return Recipients{}, err
	}
	return r, nil
}

// Any reports whether files are encrypted.
func (r Recipients) Any() bool { return len(r.keys) > 0 }

// Encrypt returns a writer to w. Close ends the file, and does not close w.
func (r Recipients) Encrypt(w io.Writer) (io.WriteCloser, error) {
	if !r.Any() {
		return nopCloser{w}, nil
	}
	return age.Encrypt(w, r.keys...)
}

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }

// Identities are secret keys. The zero value has none.
type Identities struct{ keys []age.Identity }

// ReadIdentities reads a file of age with one secret key a line. The empty path gives none.
func ReadIdentities(path string) (Identities, error) {
	if path == "" {
		return Identities{}, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return Identities{}, fmt.Errorf("read the identity file: %w", err)
	}
	defer f.Close()
	text, err := io.ReadAll(bom.NewReader(io.LimitReader(f, keyFileMax))) // PowerShell writes UTF-16
	if err != nil {
		return Identities{}, fmt.Errorf("read the identity file: %w", err)
	}
	lines := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	keys, err := age.ParseIdentities(strings.NewReader(strings.Join(lines, "\n")))
	if err != nil { // which may quote a key
		return Identities{}, fmt.Errorf("%s is not an identity file of age: expected lines that begin with AGE-SECRET-KEY-", path)
	}
	return Identities{keys}, nil
}

// Decrypt returns the content of a file, which need not be encrypted. Reading fails where the file was changed or cut.
func (i Identities) Decrypt(r io.Reader) (io.Reader, error) {
	in := bufio.NewReader(r)
	head, err := in.Peek(len(ageMagic))
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case string(head) != ageMagic:
		return in, nil
	case len(i.keys) == 0:
		return nil, ErrEncrypted
	}
	plain, err := age.Decrypt(in, i.keys...)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return nil, ErrWrongKey
	} else if err != nil {
		return nil, fmt.Errorf("%w: its encryption is damaged: %w", ErrNoBackup, err)
	}
	return plain, nil
}

// GenerateKey returns a new secret key and its public key.
func GenerateKey() (identity, recipient string, _ error) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		return "", "", err
	}
	return key.String(), key.Recipient().String(), nil
}

// Recipients returns the public keys, of one kind: post-quantum ones do not mix with others.
func (i Identities) Recipients() []string {
	var classic, hybrid []string
	for _, key := range i.keys {
		switch key := key.(type) {
		case *age.X25519Identity:
			classic = append(classic, key.Recipient().String())
		case *age.HybridIdentity:
			hybrid = append(hybrid, key.Recipient().String())
		}
	}
	if len(hybrid) > 0 {
		classic = hybrid
	}
	return classic[:min(len(classic), RecipientsMax)]
}

// Encrypted reports whether a file is encrypted. It reads nothing away.
func Encrypted(file *bufio.Reader) bool {
	head, _ := file.Peek(len(ageMagic)) // whoever reads the file meets the error
	return string(head) == ageMagic
}
