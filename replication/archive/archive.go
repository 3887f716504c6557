package archive

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"strings"
	"time"

	"graticule/internal/objectstore"
	"graticule/replication"
)

const (
	ownerFile    = "archive.json"
	probeFile    = "probe"
	ownerVersion = 1
	smallFileMax = 64 << 10
)

var (
	// ErrNoArchive means that a location holds no archive.
	ErrNoArchive = errors.New("there is no archive")
	// ErrNoBase means that nothing can be restored yet.
	ErrNoBase = errors.New("it has no base backup: the first one is still being uploaded, or it was deleted")
	// ErrOtherHistory means that an archive holds the log of another database, or of another copy of this one.
	ErrOtherHistory = errors.New("it holds another history")
)

// Owner says whose archive it is.
type Owner struct {
	Version  int    `json:"version"`
	History  string `json:"history"`
	Database string `json:"database"` // its name
	ID       string `json:"id"`
	Cluster  string `json:"cluster"`
}

// NewOwner describes a database. One that is restored, recreated or in a clone of its cluster has another history.
func NewOwner(cluster, id, name string, incarnation uint64) Owner {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%d", cluster, id, incarnation))
	return Owner{Version: ownerVersion, History: hex.EncodeToString(sum[:8]), Database: name, ID: id, Cluster: cluster}
}

var historyName = regexp.MustCompile(`^[0-9a-f]{16}$`)

// Archive is the archive of one history. All its files are in a folder named after that history, so two cannot mix
// even if a server lets both claim the location.
type Archive struct {
	Owner
	tree objectstore.Tree
}

// Open opens an existing archive.
func Open(ctx context.Context, tree objectstore.Tree) (*Archive, error) {
	a := &Archive{tree: tree}
	text, err := readSmall(ctx, tree, ownerFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%w at %s: it has no file %s", ErrNoArchive, a, ownerFile)
	case err != nil:
		return nil, err
	case json.Unmarshal(text, &a.Owner) == nil && a.Version > ownerVersion:
		return nil, fmt.Errorf("archive of version %d: %w", a.Version, replication.ErrNewer)
	case a.Version != ownerVersion || !historyName.MatchString(a.History):
		return nil, fmt.Errorf("%s: %w", tree.Locate(ownerFile), ErrDamaged)
	}
	return a, nil
}

// OpenAs is Open for an archive that must hold a given history.
func OpenAs(ctx context.Context, tree objectstore.Tree, history string) (*Archive, error) {
	a, err := Open(ctx, tree)
	if err == nil && a.History != history {
		return nil, fmt.Errorf("%s: %w, that of database '%s' with id %s in cluster %s; each history needs a location of its own",
			a, ErrOtherHistory, a.Database, a.ID, a.Cluster)
	}
	return a, err
}

// Verify returns an error unless the location still holds this history.
func (a *Archive) Verify(ctx context.Context) error {
	_, err := OpenAs(ctx, a.tree, a.History)
	return err
}

// Claim opens the archive of an owner, and begins it if the location has none.
func Claim(ctx context.Context, tree objectstore.Tree, owner Owner) (*Archive, error) {
	a, err := OpenAs(ctx, tree, owner.History)
	if !errors.Is(err, ErrNoArchive) {
		return a, err
	}
	text, err := json.Marshal(owner)
	if err != nil {
		return nil, err
	}
	if err := tree.Create(ctx, ownerFile, text); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	return OpenAs(ctx, tree, owner.History)
}

// Check returns why Claim would fail, and leaves the location free.
func Check(ctx context.Context, tree objectstore.Tree, owner Owner) error {
	if _, err := OpenAs(ctx, tree, owner.History); !errors.Is(err, ErrNoArchive) {
		return err
	}
	if err := tree.Create(ctx, probeFile, []byte(owner.History)); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	_ = tree.Delete(ctx, probeFile) // a bucket may forbid deletions
	return nil
}

func (a *Archive) String() string { return strings.TrimSuffix(a.tree.Locate(""), "/") }

func (a *Archive) path(name string) string   { return a.History + "/" + name }
func (a *Archive) locate(name string) string { return a.tree.Locate(a.path(name)) }

func readSmall(ctx context.Context, tree objectstore.Tree, name string) ([]byte, error) {
	text, _, err := readDated(ctx, tree, name)
	return text, err
}

// readDated is readSmall that also tells when the storage received the file, if it knows.
func readDated(ctx context.Context, tree objectstore.Tree, name string) ([]byte, time.Time, error) {
	r, err := tree.Get(ctx, name)
	if err != nil {
		return nil, time.Time{}, err
	}
	defer r.Close()
	text, err := io.ReadAll(io.LimitReader(r, smallFileMax))
	return text, objectstore.Modified(r), err
}

// list returns the files of a folder that parse accepts. Others, such as unfinished uploads, do not count.
func list[T any](ctx context.Context, a *Archive, dir, after, last string, parse func(objectstore.File) (T, bool)) (all []T, _ error) {
	if after != "" {
		after = a.path(after)
	}
	if last != "" {
		last = a.path(last)
	}
	files, err := a.tree.WalkTo(ctx, a.path(dir), after, last)
	for _, f := range files {
		f.Name = strings.TrimPrefix(f.Name, a.path(""))
		if v, ok := parse(f); ok {
			all = append(all, v)
		}
	}
	return all, err
}

// Segments lists the segments that reach past an index.
func (a *Archive) Segments(ctx context.Context, after uint64) ([]Segment, error) {
	return list(ctx, a, logDir, segmentPrefix(after+1), "", parseSegment)
}

// Bases lists the bases.
func (a *Archive) Bases(ctx context.Context) ([]Base, error) {
	return list(ctx, a, baseDir, "", "", parseBase)
}

// Gaps lists the gaps.
func (a *Archive) Gaps(ctx context.Context) ([]Span, error) {
	return list(ctx, a, gapDir, "", "", parseGap)
}

// Hashes lists the content hashes.
func (a *Archive) Hashes(ctx context.Context) ([]Hash, error) {
	return list(ctx, a, hashDir, "", "", parseHash)
}

// Head returns Contents.Head.
func (a *Archive) Head(ctx context.Context) (Span, error) {
	status, err := a.Status(ctx)
	if err != nil {
		return Span{}, err
	}
	return a.headOf(ctx, status)
}

func (a *Archive) headOf(ctx context.Context, status Status) (Span, error) {
	if status.Head != (Span{}) {
		return status.Head, nil
	}
	text, err := readSmall(ctx, a.tree, a.path(headFile))
	if errors.Is(err, fs.ErrNotExist) {
		return Span{}, nil
	} else if err != nil {
		return Span{}, err
	}
	s, ok := parseSegment(objectstore.File{Name: strings.TrimSpace(string(text))})
	if !ok {
		return Span{}, fmt.Errorf("%s: %w; it only names the newest segment, and may be deleted", a.locate(headFile), ErrDamaged)
	}
	return s.Span, nil
}

// List returns the contents, without hashes and without the segments up to an index. Whatever says how far the log must
// reach is read before the log, so that an upload in between does not look like a loss.
func (a *Archive) List(ctx context.Context, after uint64) (c *Contents, err error) {
	c = &Contents{}
	if c.Ending, err = a.Ending(ctx); err != nil {
		return nil, err
	}
	if c.Status, c.statusStored, err = a.datedStatus(ctx); err != nil {
		return nil, err
	}
	if c.Head, err = a.headOf(ctx, c.Status); err != nil {
		return nil, err
	}
	if c.Gaps, err = a.Gaps(ctx); err != nil {
		return nil, err
	}
	if c.Bases, err = a.Bases(ctx); err != nil {
		return nil, err
	}
	if c.Segments, err = a.Segments(ctx, after); err != nil {
		return nil, err
	}
	return c, nil
}

// Plan returns the contents that a restore needs, and Contents.BasesFor. It lists only the log after the newest of those
// bases: a week of commits has 600,000 segments.
func (a *Archive) Plan(ctx context.Context, until Until) (*Contents, []Base, error) {
	bases, err := a.Bases(ctx)
	if err != nil {
		return nil, nil, err
	}
	var after uint64
	for _, b := range bases {
		if until.Allows(b) {
			after = b.Index
		}
	}
	c, err := a.List(ctx, after)
	if err != nil {
		return nil, nil, err
	}
	if bases, err = c.BasesFor(until); err != nil {
		return nil, nil, fmt.Errorf("archive %s: %w", a, err)
	}
	return c, bases, nil
}

// Fenced reports whether a promoted standby has asked the source to stop taking commits.
func (a *Archive) Fenced(ctx context.Context) (bool, error) {
	_, err := readSmall(ctx, a.tree, a.path(fenceFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// Fence makes Fenced true. The reason is for people.
func (a *Archive) Fence(ctx context.Context, reason string) error {
	return a.tree.Write(ctx, a.path(fenceFile), []byte(reason+"\n"))
}

// FenceFile returns where the fence is.
func (a *Archive) FenceFile() string { return a.locate(fenceFile) }
