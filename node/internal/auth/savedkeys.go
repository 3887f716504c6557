package auth

import (
	"bytes"
	"errors"
	"io/fs"
	"os"

	"graticule/internal/durable"
	"graticule/replication"
)

const keysFolder = "signing-keys"

func (n *Authenticator) keysFile(provider string) string { return n.Path(keysFolder, provider+".json") }

// RestoreKeys reads the providers' keys that an earlier run has saved, for use while they do not answer.
func (n *Authenticator) RestoreKeys() {
	for _, i := range n.providers.Load().issuers {
		content, err := os.ReadFile(n.keysFile(i.name))
		if err == nil {
			err = i.Restore(content)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			n.Log.Warn("saved signing keys cannot be read; they are fetched again", "file", n.keysFile(i.name), "error", err)
		}
	}
}

// saveKeys writes a provider's keys if a fetch has changed them. After a failure the next fetch tries again.
func (n *Authenticator) saveKeys(i issuer) {
	if n.FormatLevel() < replication.Level3 || !n.savingKeys.TryLock() { // no login waits for another's disk
		return
	}
	defer n.savingKeys.Unlock()
	content := i.Unsaved()
	if content == nil {
		return
	}
	file := n.keysFile(i.name)
	if old, _ := os.ReadFile(file); bytes.Equal(old, content) {
		return
	}
	err := durable.Folder(n.Path(keysFolder))
	if err == nil {
		err = durable.Replace(file, content, 0o600)
	}
	if err != nil {
		_ = os.Remove(file) // it may have a key that was withdrawn
		n.Log.Warn("signing keys cannot be saved; a restart will need the provider", "file", file, "error", err)
	}
}
