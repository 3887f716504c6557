package admin

import (
	"context"
	"errors"

	"graticule/catalog"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/status"
)

// reseal makes the access mode of d one that its log enforces. Seals exist from format level 3.
func (a *administration) reseal(d *catalog.Database) {
	if a.state.Level() >= replication.Level3 {
		d.Reseal()
	}
}

// enforceReadOnly waits until the databases that a committed draft has made read-only can take no further commit, not
// even from a transaction that began earlier or on a server whose catalog is behind.
func (d *Draft) enforceReadOnly(ctx context.Context, n *Service) error {
	for _, s := range d.steps {
		if !s.out.fences {
			continue
		}
		def := d.state.ByID(s.out.database.ID)
		if !def.ReadOnly || def.IsStandby() {
			continue
		}
		switch err := n.Replicas.AwaitSeal(ctx, def); {
		case errors.Is(err, replica.ErrCannotConfirm):
			s.out.notes = append(s.out.notes, unconfirmedReadOnly(def.Name))
		case err != nil:
			return status.New(status.DatabaseUnavailable, "08N09", "The access mode of database '%s' is stored, but "+
				"READ ONLY is not confirmed, so open transactions may still commit: %v. Run the command again.", def.Name, err)
		}
	}
	return nil
}

func unconfirmedReadOnly(database string) status.Notification {
	text := "Transactions that are open on database '" + database + "' may still commit, because the cluster is not at " +
		"format level 4. Run the command again after the upgrade."
	return status.Notification{
		Code: "Neo.ClientNotification.Database.ReadOnlyNotConfirmed", GQLStatus: "01000", Severity: "WARNING",
		Category: "GENERIC", Title: "READ ONLY is not confirmed.", Description: text, StatusDescription: "warn: " + text,
	}
}
