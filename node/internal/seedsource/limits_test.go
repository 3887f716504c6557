package seedsource

import (
	"encoding/json"
	"errors"
	"testing"

	"graticule/internal/testing/golden"
)

func TestGoldenBarredSeeds(t *testing.T) {
	data, err := json.Marshal(Limits{Barred: []string{"hr"}})
	if err != nil {
		t.Fatal(err)
	}
	var read Limits
	if err := json.Unmarshal(golden.Check(t, "barred.golden", golden.Bytes{Name: "limits", Data: data})[0].Data, &read); err != nil {
		t.Fatal(err)
	}
	if !errors.Is(read.Admit("HR"), ErrBarred) || read.Admit("sales") != nil {
		t.Errorf("read as %+v", read)
	}
}
