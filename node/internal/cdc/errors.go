package cdc

import (
	"errors"
	"syscall"

	"graticule/graphstore"
	"graticule/status"
)

const (
	disabled          = "Neo.DatabaseError.ChangeDataCapture.Disabled"
	scanFailure       = "Neo.DatabaseError.ChangeDataCapture.ScanFailure"
	invalidIdentifier = "Neo.ClientError.ChangeDataCapture.InvalidIdentifier"
	futureIdentifier  = "Neo.TransientError.ChangeDataCapture.FutureIdentifier"
)

// explain gives an error of reading the change log behind an identifier its status code.
func (d Database) explain(err error, from string) error {
	invalid := func(gql, why string) error {
		return status.New(invalidIdentifier, gql, "The change identifier '%s' is not valid for database '%s': %s.", from, d.Name, why)
	}
	switch {
	case errors.Is(err, graphstore.ErrCaptureOff):
		return status.New(disabled, "51N68", "Change Data Capture is not currently enabled for database '%s'. "+
			"Enable it with ALTER DATABASE ... SET OPTION txLogEnrichment 'FULL' or 'DIFF'.", d.Name)
	case errors.Is(err, graphstore.ErrChangesExpired):
		return status.New(scanFailure, "52N38", "The changes after identifier '%s' are no longer retained by this server's "+
			"replica of database '%s'. Load a snapshot, or accept the gap and go on from db.cdc.earliest(). "+
			"See db.cdc.retention.time and db.cdc.retention.size, and the options cdcRetentionTime and cdcRetentionSize.", from, d.Name)
	case errors.Is(err, graphstore.ErrOtherCommit):
		return invalid("52N27", "its transaction was committed at another time")
	case errors.Is(err, graphstore.ErrUnknownCommit):
		return invalid("52N28", "there is no such transaction")
	case errors.Is(err, graphstore.ErrBeforeCapture):
		return invalid("52N29", "it is from before Change Data Capture was last enabled")
	case errors.Is(err, graphstore.ErrUnknownSeq):
		return invalid("52N32", "its transaction has no change with that sequence number")
	case errors.Is(err, graphstore.ErrClosed), errors.Is(err, syscall.ENOSPC):
		return status.New(status.DatabaseUnavailable, "08N09",
			"The changes of database '%s' cannot be read on this server now: %v. Try again, or ask another server.", d.Name, err)
	}
	return err
}
