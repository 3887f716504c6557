package provider

import (
	"context"
	"errors"
	"maps"
	"net/url"
	pathpkg "path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-validators/int64validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const (
	defaultRetentionDays = 7 // the server's
	retentionDaysMax     = 36500
)

var archiveURI = stringvalidator.RegexMatches(regexp.MustCompile(`^(s3://|gs://|file:///)[^/]`),
	"must be s3://bucket/path, gs://bucket/path or file:///path")

// archive is where a database is archived.
type archive struct {
	ArchiveURI    *string  `tfsdk:"archive_uri"`
	RetentionDays *int64   `tfsdk:"archive_retention_days"`
	Recipients    []string `tfsdk:"archive_recipients"`
}

func archiveAttributes() map[string]schema.Attribute {
	location := path.MatchRoot("archive_uri")
	return map[string]schema.Attribute{
		"archive_uri": schema.StringAttribute{
			Optional: true, Description: "Where it is archived. Without it, an archive that was set by hand stays.",
			Validators: []validator.String{archiveURI},
		},
		"archive_retention_days": schema.Int64Attribute{
			Optional: true, Description: "How far back restores reach; 7 days by default.",
			Validators: []validator.Int64{int64validator.Between(1, retentionDaysMax), int64validator.AlsoRequires(location)},
		},
		"archive_recipients": schema.SetAttribute{
			ElementType: types.StringType, Optional: true, Description: "Public keys of age to encrypt the archive to.",
			Validators: []validator.Set{
				setvalidator.SizeAtLeast(1), setvalidator.AlsoRequires(location),
				setvalidator.ValueStringsAre(stringvalidator.RegexMatches(regexp.MustCompile(`^age1[a-z0-9]+$`),
					"must be a public key of age; chomp() removes a line end")),
			},
		},
	}
}

// options returns those that are set.
func (a *archive) options() parameters {
	options := parameters{}
	if a.ArchiveURI != nil {
		options["archiveURI"] = *a.ArchiveURI
	}
	if a.RetentionDays != nil {
		options["archiveRetention"] = neo4j.DurationOf(0, *a.RetentionDays, 0, 0)
	}
	if len(a.Recipients) > 0 {
		options["archiveRecipients"] = a.Recipients
	}
	return options
}

// read takes the options column of SHOW DATABASES. It ignores an archive that Terraform has not set, which the next
// apply would otherwise end. It likewise ignores a retention and recipients that Terraform has not set: a standby or a
// restored database inherits them, and the next apply would shorten its archive or continue it in plain text.
func (a *archive) read(options row) {
	if a.ArchiveURI == nil {
		return
	}
	uri := options.text("archiveURI")
	if uri == "" {
		*a = archive{}
		return
	}
	imported := *a.ArchiveURI == ""
	if !sameLocation(*a.ArchiveURI, uri) {
		a.ArchiveURI = &uri
	}
	retention := column[neo4j.Duration](options, "archiveRetention")
	if retention.Seconds != 0 { // no number of days, so it differs from any configuration
		retention.Days = 0
	}
	if a.RetentionDays != nil || imported && retention.Days != defaultRetentionDays {
		a.RetentionDays = &retention.Days
	}
	if a.Recipients == nil && !imported {
		return
	}
	if a.Recipients = options.texts("archiveRecipients"); len(a.Recipients) == 0 {
		a.Recipients = nil
	}
}

// changes returns the clauses of ALTER DATABASE that lead from old to a, and adds their parameters.
func (a *archive) changes(old *archive, params parameters) (removals, settings []string) {
	want, have := a.options(), old.options()
	if reflect.DeepEqual(want, have) {
		return nil, nil
	}
	if a.ArchiveURI == nil {
		return []string{"REMOVE OPTION archiveURI"}, nil // the others stay, for an archive that begins anew
	}
	for _, option := range slices.Sorted(maps.Keys(have)) {
		if want[option] == nil {
			removals = append(removals, "REMOVE OPTION "+option)
		}
	}
	for _, option := range slices.Sorted(maps.Keys(want)) {
		settings, params[option] = append(settings, "SET OPTION "+option+" $"+option), want[option]
	}
	return removals, settings
}

// sameLocation ignores what the server normalizes: escapes and spare slashes.
func sameLocation(a, b string) bool {
	x, errX := url.Parse(a)
	y, errY := url.Parse(b)
	return a == b || errors.Join(errX, errY) == nil &&
		x.Scheme == y.Scheme && x.Host == y.Host && pathpkg.Clean("/"+x.Path) == pathpkg.Clean("/"+y.Path)
}

// restorePoint is a transaction id, or else a time, which the server parses.
func restorePoint(text string) any {
	if id, err := strconv.ParseInt(text, 10, 64); err == nil {
		return id
	}
	return text
}

// systemArchive is the archive of users, roles and aliases.
type systemArchive struct{ archive }

func (*systemArchive) schema() schema.Schema {
	attributes := archiveAttributes()
	attributes["archive_uri"] = schema.StringAttribute{
		Required: true, Description: "Where it is archived.", Validators: []validator.String{archiveURI},
	}
	return schema.Schema{Description: "The archive of system. A cluster has one.", Attributes: attributes}
}

func (s *systemArchive) identify(id string) error {
	if id != systemDatabase {
		return errors.New("the import ID is system")
	}
	s.ArchiveURI = new("")
	return nil
}

func (s *systemArchive) create(ctx context.Context, c *client) error {
	return s.update(ctx, c, &systemArchive{})
}

func (s *systemArchive) read(ctx context.Context, c *client) error {
	r, err := c.find(ctx, systemDatabase, "SHOW DATABASES YIELD name, options WHERE name = $name", systemDatabase)
	if err != nil {
		return err
	}
	if s.archive.read(r.nested("options")); s.ArchiveURI == nil {
		return errNotFound
	}
	return nil
}

func (s *systemArchive) update(ctx context.Context, c *client, old *systemArchive) error {
	params := parameters{}
	clauses, settings := s.changes(&old.archive, params)
	if len(settings) > 0 { // together, so that nothing is uploaded before the recipients are set
		clauses = append(clauses, strings.Join(settings, " "))
	}
	for i, clause := range clauses {
		clauses[i] = "ALTER DATABASE system " + clause
	}
	return c.exec(ctx, systemDatabase, params, clauses...)
}

func (s *systemArchive) drop(ctx context.Context, c *client) error {
	return new(systemArchive).update(ctx, c, s)
}
