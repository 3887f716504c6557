package admin

import (
	"cmp"
	"math"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/graph"
	"graticule/graph/temporal"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

// The options of a database that are about archives. The last three are given only when it is created.
const (
	optionArchive    = "archiveURI"
	optionRetention  = "archiveRetention"
	optionRecipients = "archiveRecipients"
	optionUntil      = "seedRestoreUntil"
	optionReplica    = "replicaConfig"
	optionAcceptLoss = "acceptDataLoss"
)

const (
	uriMax       = 1024 // bytes
	retentionMin = time.Second
	retentionMax = 100 * 366 * 24 * time.Hour
)

// archiveOption returns the proper spelling of such an option; "" for any other key.
func archiveOption(key string) string {
	for _, name := range []string{optionArchive, optionRetention, optionRecipients, optionUntil, optionReplica, optionAcceptLoss} {
		if strings.EqualFold(key, name) {
			return name
		}
	}
	return ""
}

// withArchiveOptions applies the options that are given to a configuration.
func withArchiveOptions(c catalog.Archive, given map[string]graph.Value) (_ catalog.Archive, err error) {
	if v, ok := given[optionArchive]; ok {
		uri, err := archiveURI(optionArchive, v)
		if err != nil {
			return c, err
		}
		c.URI, c.Begun = uri, c.Begun && uri == c.URI
	}
	if v, ok := given[optionRetention]; ok {
		if c.Retention, err = retentionOption(v); err != nil {
			return c, err
		}
	}
	if v, ok := given[optionRecipients]; ok {
		if c.Recipients, err = recipientsOption(v); err != nil {
			return c, err
		}
	}
	_, retains := given[optionRetention]
	if _, encrypts := given[optionRecipients]; c.URI == "" && (retains || encrypts && c.Recipients != nil) {
		return c, invalidArgument("'%s' and '%s' need '%s'.", optionRetention, optionRecipients, optionArchive)
	}
	return c, nil
}

// archiveURI does not repeat a URI that it refuses, which may hold credentials.
func archiveURI(option string, v graph.Value) (string, error) {
	if v.Kind() != graph.KindString || len(v.AsString()) > uriMax {
		return "", invalidArgument("'%s' must be a URI string of at most %d bytes.", option, uriMax)
	}
	uri, err := objectstore.CleanURI(v.AsString())
	if err != nil {
		return "", invalidArgument("'%s' is invalid: %v.", option, err)
	}
	return uri, nil
}

// retentionOption reads a duration, or its text. A month counts as 31 days, so that no less is kept than was meant.
func retentionOption(given graph.Value) (time.Duration, error) {
	v := given
	if v.Kind() == graph.KindString {
		v, _ = temporal.Parse(graph.KindDuration, v.AsString(), time.UTC, false) // refused below
	}
	if v.Kind() == graph.KindDuration {
		d := v.AsDuration()
		seconds := (float64(d.Months)*31+float64(d.Days))*86400 + float64(d.Seconds)
		if seconds >= retentionMin.Seconds() && seconds <= retentionMax.Seconds() {
			return time.Duration(seconds) * time.Second, nil
		}
	}
	return 0, invalidArgument("'%s' must be a duration from a second to 100 years, such as duration({days: 14}) or 'P14D', not %s.",
		optionRetention, textOf(given))
}

// recipientsOption reads public keys. The empty list asks for no encryption.
func recipientsOption(v graph.Value) (keys []string, _ error) {
	list := v.AsListOrNil()
	if v.Kind() == graph.KindList && len(list) == 0 {
		return nil, nil
	}
	if v.Kind() == graph.KindString {
		list = []graph.Value{v}
	}
	for _, key := range list {
		if key.Kind() != graph.KindString {
			keys = nil
			break
		}
		keys = append(keys, strings.TrimSpace(key.AsString()))
	}
	if len(keys) == 0 {
		return nil, invalidArgument("'%s' must be a list of public keys of age, such as ['age1…'].", optionRecipients)
	}
	if _, err := backup.ParseRecipients(keys); err != nil {
		return nil, invalidArgument("'%s' is invalid: %v.", optionRecipients, err)
	}
	return keys, nil
}

// untilOption reads a transaction id or a zoned time. Text is taken too, for clients that send only JSON.
func untilOption(given graph.Value) (archive.Until, error) {
	v := given
	if v.Kind() == graph.KindString {
		v, _ = temporal.Parse(graph.KindDateTime, v.AsString(), time.UTC, false) // refused below
	}
	const secondsMax = math.MaxInt64 / int64(time.Second)
	switch {
	case v.Kind() == graph.KindInt && v.AsInt() > 0:
		return archive.Until{Txn: uint64(v.AsInt())}, nil
	case v.Kind() == graph.KindDateTime && v.EpochSeconds() >= 0 && v.EpochSeconds() < secondsMax:
		return archive.Until{Time: time.Unix(v.EpochSeconds(), int64(v.NanosOfSecond())).UTC()}, nil
	}
	return archive.Until{}, invalidArgument("'%s' must be a positive transaction id or a zoned datetime between 1970 and 2262, not %s.",
		optionUntil, textOf(given))
}

func replicaOption(v graph.Value) (s catalog.Standby, err error) {
	if v.Kind() != graph.KindMap {
		return s, invalidArgument("A replica database needs OPTIONS {%s: {pullURI: '…'}}, with the archiveURI of its source.", optionReplica)
	}
	for i := range v.AsMap().Len() {
		switch key, value := v.AsMap().At(i); {
		case strings.EqualFold(key, "pullURI"):
			if s.PullURI, err = archiveURI("pullURI", value); err != nil {
				return s, err
			}
		case strings.EqualFold(key, "remote") && value.Kind() == graph.KindString:
			s.Remote = value.AsString()
		default:
			return s, invalidArgument("'%s' takes the strings 'pullURI' and 'remote', not '%s'. A replica database follows an archive, "+
				"never the servers of another cluster.", optionReplica, key)
		}
	}
	if s.PullURI == "" {
		return s, invalidArgument("'%s' needs a 'pullURI', which is the archiveURI of the source.", optionReplica)
	}
	return s, nil
}

// showArchiveOptions adds to the options column of SHOW DATABASES.
func showArchiveOptions(options *graph.Map, c catalog.Archive, s catalog.Standby) {
	if c.URI != "" {
		options.Put(optionArchive, graph.String(c.URI))
	}
	if c.URI != "" || c.Retention != 0 {
		seconds := int64(cmp.Or(c.Retention, catalog.DefaultRetention) / time.Second)
		options.Put(optionRetention, graph.DurationOf(graph.Duration{Days: seconds / 86400, Seconds: seconds % 86400}))
	}
	if len(c.Recipients) > 0 {
		options.Put(optionRecipients, graph.Strings(c.Recipients))
	}
	if s.PullURI != "" {
		config := graph.NewMap(2)
		if config.Put("pullURI", graph.String(s.PullURI)); s.Remote != "" {
			config.Put("remote", graph.String(s.Remote))
		}
		options.Put(optionReplica, graph.MapOf(config))
	}
}
