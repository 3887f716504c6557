package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"graticule/catalog/export"
	"graticule/cmd/graticule/internal/httpclient"
	"graticule/internal/objectstore"
	"graticule/replication/backup"
)

const systemDatabase = "system"

// run backs up each database. One that fails does not keep the others from being backed up.
func (o *options) run(cmd *cobra.Command, databases []string) error {
	server, err := o.login.Client(o.from)
	if err != nil {
		return err
	}
	server = server.WithIdleTimeout(o.storage.IdleTimeout)
	folder, err := o.storage.OpenFolder(cmd.Context(), o.to)
	if err != nil {
		return err
	}
	if o.all {
		if databases, err = o.allDatabases(cmd, server); err != nil {
			return fmt.Errorf("list databases: %w", err)
		}
	}
	var failures []error
	for _, database := range databases {
		if err := o.backUp(cmd, server, folder, database); err != nil {
			failures = append(failures, fmt.Errorf("back up %s: %w", database, err))
		}
	}
	return errors.Join(failures...)
}

// allDatabases reads the names from a backup of system. SHOW DATABASES would silently leave out those that the
// user may back up but not access.
func (o *options) allDatabases(cmd *cobra.Command, server *httpclient.Client) ([]string, error) {
	body, _, err := o.download(cmd.Context(), server, systemDatabase)
	system, err := readSystem(body, err, backup.Identities{})
	if err != nil {
		return nil, err
	}
	names := []string{systemDatabase}
	for _, d := range system.Databases {
		if d.Offline {
			cmd.PrintErrf("%s: skipped, because it is stopped\n", d.Name)
		} else {
			names = append(names, d.Name)
		}
	}
	return names, nil
}

// readSystem decodes and closes the result of opening a backup of system.
func readSystem(r io.ReadCloser, err error, keys backup.Identities) (*export.System, error) {
	if err != nil {
		return nil, err
	}
	var content []byte
	plain, err := keys.Decrypt(r)
	if err == nil {
		content, err = backup.ReadDocument(plain, export.FileName, export.MaxSize)
	}
	if err = errors.Join(err, r.Close()); err != nil {
		return nil, err
	}
	return export.Decode(content)
}

func (o *options) backUp(cmd *cobra.Command, server *httpclient.Client, folder objectstore.Folder, database string) error {
	ctx := cmd.Context()
	response, sender, err := o.download(ctx, server, database)
	if err != nil {
		return err
	}
	body := &transfer{ReadCloser: response}
	defer func() { _ = body.Close() }()

	// The file is named after the database in the header, since the name asked for may be an alias.
	var header bytes.Buffer
	meta, err := backup.ReadMeta(io.TeeReader(body, &header))
	if err != nil {
		return body.cause(err)
	}
	name := meta.FileName(time.Now())
	written, ok := parseName(name)
	if !ok {
		return fmt.Errorf("the backup names an invalid database, %q", meta.Database)
	}
	source := withProgress(io.MultiReader(&header, body), cmd.ErrOrStderr(), database, o.progress)
	if err := putVerified(ctx, folder, name, source, o.recipients); err != nil {
		return body.cause(err)
	}
	tell(cmd.OutOrStdout(), folder.Locate(name), meta)
	if err := confirm(ctx, sender, meta.Database); err != nil {
		cmd.PrintErrf("%s: the backup is stored, but the server's metric will not show it: %v\n", database, err)
	}
	return o.retention.apply(ctx, folder, written, httpclient.Date(response), cmd.ErrOrStderr())
}

// putVerified withholds the end of the file until its checksum has matched, so a damaged backup never appears.
func putVerified(ctx context.Context, folder objectstore.Folder, name string, source io.Reader, to backup.Recipients) error {
	r, w := io.Pipe()
	stored := make(chan error)
	go func() {
		err := folder.Put(ctx, name, r)
		r.CloseWithError(err)
		stored <- err
	}()
	encrypted, err := to.Encrypt(w)
	if err == nil {
		_, err = backup.Check(io.TeeReader(source, encrypted))
	}
	if err == nil {
		err = encrypted.Close()
	}
	w.CloseWithError(err)
	return <-stored
}

// download asks the given server, and if that has no replica, the servers that do. It returns the one that sends.
func (o *options) download(ctx context.Context, server *httpclient.Client, database string) (io.ReadCloser, *httpclient.Client, error) {
	target := "db/" + url.PathEscape(database) + "/backup?confirm=true"
	if o.stale {
		target += "&stale=true"
	}
	body, err := server.Do(ctx, http.MethodGet, target, nil)
	var refusal *httpclient.StatusError
	if !errors.As(err, &refusal) || refusal.Code != http.StatusMisdirectedRequest {
		return body, server, err
	}
	name := strings.ToLower(database)
	aliased, _ := server.System(ctx, "SHOW DATABASES YIELD name, aliases WHERE $name IN aliases RETURN name", map[string]any{"name": name})
	if len(aliased) > 0 { // if the server does not answer, the next question reports that
		name = aliased[0].Text("name")
	}
	hosts, lookup := server.System(ctx,
		"SHOW SERVERS YIELD httpAddress, httpsAddress, hosting, modeConstraint WHERE $name IN hosting "+
			"RETURN httpAddress, httpsAddress ORDER BY modeConstraint <> 'SECONDARY'",
		map[string]any{"name": name})
	failures := []error{err, lookup}
	for _, host := range hosts {
		other := server.At(server.Address(host))
		if body, err = other.Do(ctx, http.MethodGet, target, nil); err == nil {
			return body, other, nil
		}
		failures = append(failures, err)
	}
	return nil, nil, errors.Join(failures...)
}
