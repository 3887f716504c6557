package simhost

import (
	"context"
	"errors"
	"net"
	"net/http"
	"reflect"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/config"
)

// Driver returns the official driver, connecting from this process.
//
// The driver has a field for its dialer but no option that sets it, so it is reached by reflection. A version without
// that field gives an error here, never a real socket.
func (p *Process) Driver(uri string, auth neo4j.AuthToken, options ...func(*config.Config)) (neo4j.DriverWithContext, error) {
	d, err := neo4j.NewDriverWithContext(uri, auth, options...)
	if err != nil {
		return nil, err
	}
	field := reflect.ValueOf(d).Elem().FieldByName("connector")
	if field.IsValid() {
		field = field.FieldByName("SupplyConnection")
	}
	if !field.IsValid() || field.Type() != reflect.TypeOf(p.Dial) {
		return nil, errors.New("this version of the driver has no connector.SupplyConnection")
	}
	*(*func(context.Context, string) (net.Conn, error))(field.Addr().UnsafePointer()) = p.Dial
	return d, nil
}

// HTTPClient returns a client that connects from this process.
func (p *Process) HTTPClient() *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: p.Host().Dialer(nil)}}
}
