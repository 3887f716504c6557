package httpapi

import (
	"net/http/httptest"
	"testing"
)

func TestTheConnectionClosesIfTheServerWasTakenOutDuringTheRequest(t *testing.T) {
	for _, during := range []bool{false, true} {
		recorder, takenOut := httptest.NewRecorder(), false
		w := &closingWriter{ResponseWriter: recorder, takenOut: func() bool { return takenOut }}
		w.WriteHeader(202)
		takenOut = during
		_, _ = w.Write([]byte("no leader"))
		if closes := recorder.Result().Header.Get("Connection") == "close"; closes != during || recorder.Code != 202 {
			t.Errorf("taken out: %v, closes: %v", during, closes)
		}
	}
}
