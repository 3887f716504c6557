package bolt

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestHTTPAnswersAreSentBeforeTheConnectionCloses(t *testing.T) {
	for header, want := range map[string]int{
		"Accept: */*":        http.StatusOK,
		"Content-Length: 10": http.StatusOK, // the body never comes
		"Upgrade: other":     http.StatusUpgradeRequired,
	} {
		synctest.Test(t, func(t *testing.T) {
			client, server := net.Pipe() // unbuffered, so the answer waits for its reader
			defer client.Close()
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				NewServer(Config{Backend: echo{}}).open(server)
			}()
			if _, err := io.WriteString(client, "GET / HTTP/1.1\r\nHost: graph\r\n"+header+"\r\n\r\n"); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			answer, err := http.ReadResponse(bufio.NewReader(client), nil)
			if err != nil {
				t.Fatalf("%s: %v", header, err)
			}
			defer answer.Body.Close()
			if _, err := io.ReadAll(answer.Body); err != nil || answer.StatusCode != want {
				t.Errorf("%s: status %d, %v; want %d", header, answer.StatusCode, err, want)
			}
			select {
			case <-ended:
			case <-time.After(time.Minute):
				t.Errorf("%s: the connection stays open", header)
			}
		})
	}
}
