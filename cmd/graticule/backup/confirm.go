package backup

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"

	"graticule/cmd/graticule/internal/httpclient"
)

// confirm tells the server that sent a backup that it is stored, which advances graticule_backup_timestamp_seconds.
func confirm(ctx context.Context, server *httpclient.Client, database string) error {
	err := server.Call(ctx, http.MethodPost, "db/"+url.PathEscape(database)+"/backup/stored", []byte("{}"), nil)
	var refusal *httpclient.StatusError
	if errors.As(err, &refusal) && refusal.Code == http.StatusNotFound { // 0.2.0 has recorded it when it was sent
		return nil
	}
	return err
}

// transfer remembers an error of the connection, which the reader of the format would report as a damaged file.
type transfer struct {
	io.ReadCloser
	err error
}

func (t *transfer) Read(p []byte) (int, error) {
	n, err := t.ReadCloser.Read(p)
	if err != nil && err != io.EOF {
		t.err = err
	}
	return n, err
}

// cause returns the error of the connection if there was one, and otherwise err.
func (t *transfer) cause(err error) error {
	if err != nil && t.err != nil {
		return t.err
	}
	return err
}
