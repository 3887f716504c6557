package oidc

import (
	"encoding/json"
	"errors"

	"github.com/go-jose/go-jose/v4"
)

// source is the settings that say where keys come from.
type source struct {
	Discovery string `json:"well_known_discovery_uri"`
	endpoints
}

func (c Config) source() source { return source{c.DiscoveryURI, c.endpoints(endpoints{})} }

// savedKeys is the file that docs/format/signing-keys.md describes.
type savedKeys struct {
	Configured source            `json:"configured"`
	Found      endpoints         `json:"found"`
	Keys       []jose.JSONWebKey `json:"keys"`
}

// Restore takes what Unsaved returned before a restart. It is used only if the provider does not answer, so that a key
// that was withdrawn meanwhile is not. Keys from another source are ignored.
func (p *Provider) Restore(content []byte) error {
	var saved savedKeys
	if err := json.Unmarshal(content, &saved); err != nil {
		return err
	}
	if saved.Configured != p.cfg.source() {
		return nil
	}
	if saved.Found.Issuer == "" || saved.Found.JWKS == "" {
		return errors.New("the issuer or the address of its keys is missing")
	}
	if err := saved.Found.validate(); err != nil {
		return err
	}
	m := &metadata{endpoints: saved.Found, published: true}
	for _, key := range saved.Keys {
		m.add(key)
	}
	p.restored.Store(m)
	return nil
}

// Unsaved returns the keys for Restore, once after each fetch, and otherwise nil.
func (p *Provider) Unsaved() []byte {
	if !p.unsaved.Load() || !p.unsaved.Swap(false) {
		return nil
	}
	known := p.known.Load()
	content, _ := json.Marshal(savedKeys{p.cfg.source(), known.endpoints, known.keys}) // they were read from JSON
	return content
}
