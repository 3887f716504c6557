package catalog

import (
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"graticule/replication"
)

// ErrServerOutdated means that a server does not support the format level of the cluster it wants to join.
var ErrServerOutdated = errors.New("the server does not support the cluster's format level")

// Level returns the cluster's format level. A lagging copy of the catalog can only understate it.
func (s *State) Level() replication.FormatLevel { return max(s.FormatLevel, replication.Level1) }

// Require returns replication.ErrFormatLevel, naming the feature, unless the cluster has reached the level.
func (s *State) Require(level replication.FormatLevel, feature string) error {
	if s.Level() >= level {
		return nil
	}
	return fmt.Errorf("%w: %s needs level %d and the cluster is at level %d; finish upgrading all servers first",
		replication.ErrFormatLevel, feature, level, s.Level())
}

// Permits returns replication.ErrFormatLevel if some server might be unable to decode the command: it sets a field,
// at any depth, whose `level` tag is above the cluster's level.
func (s *State) Permits(c Command) error { return s.permits(reflect.ValueOf(c)) }

func (s *State) permits(v reflect.Value) error {
	switch v.Kind() {
	case reflect.Pointer:
		return s.permits(v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, element := range v.Seq2() {
			if err := s.permits(element); err != nil {
				return err
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Field(i).IsZero() {
				continue
			}
			field := v.Type().Field(i)
			if err := s.Require(levelOf(field), field.Name); err != nil {
				return err
			}
			if err := s.permits(v.Field(i)); err != nil {
				return err
			}
		}
	}
	return nil
}

func levelOf(field reflect.StructField) replication.FormatLevel {
	level, err := strconv.Atoi(field.Tag.Get("level"))
	if err != nil {
		return replication.Level1
	}
	return replication.FormatLevel(level)
}

// DecodeCommand decodes the output of Command.Encode. An unknown field gives replication.ErrNewer.
func DecodeCommand(payload []byte) (Command, error) { return decodeCommand(payload) }

// checkSupported refuses a level whose formats this build cannot read.
func checkSupported(level replication.FormatLevel) error {
	if level > replication.SupportedLevel() {
		return fmt.Errorf("format level %d: %w", level, replication.ErrNewer)
	}
	return nil
}

// fileVersionAt returns the version of the catalog file at a level. The first release ignores unknown fields in the
// file, so only the version keeps it from starting in a cluster that has moved on.
func fileVersionAt(level replication.FormatLevel) int {
	if level == replication.Level1 {
		return 2
	}
	return fileVersion
}
