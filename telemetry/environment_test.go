package telemetry

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestInvalidVariablesWarnAndFallBack(t *testing.T) {
	for _, x := range []struct {
		set, warning string
		ratio        float64
	}{
		{"OTEL_TRACES_SAMPLER ALWAYS_ON", "", 1},
		{"OTEL_TRACES_SAMPLER sometimes", "OTEL_TRACES_SAMPLER", quietShare},
		{"OTEL_TRACES_SAMPLER traceidratio OTEL_TRACES_SAMPLER_ARG NaN", "OTEL_TRACES_SAMPLER_ARG", 1},
		{"OTEL_TRACES_EXPORTER zipkin", "zipkin", quietShare},
		{"OTEL_TRACES_EXPORTER zipkin,Console", "zipkin", 1},
		{"OTEL_TRACES_EXPORTER console OTEL_SDK_DISABLED TRUE", "", quietShare},
		{"OTEL_RESOURCE_ATTRIBUTES a=b,", "OTEL_RESOURCE_ATTRIBUTES", quietShare},
	} {
		t.Run(x.set, func(t *testing.T) {
			quiet(t, strings.Fields(x.set)...)
			var log bytes.Buffer
			tel, err := New(t.Context(), Config{IgnoreInvalid: true, Logger: slog.New(slog.NewTextHandler(&log, nil))})
			if err != nil {
				t.Fatal(err)
			}
			if tel.share != x.ratio || !strings.Contains(log.String(), x.warning) || x.warning == "" && log.Len() > 0 {
				t.Errorf("ratio %v, log %q", tel.share, log.String())
			}
			if err := tel.Close(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestSamplersKeepTheClientsTraceID(t *testing.T) {
	for _, sampler := range []string{"always_on", "traceidratio"} {
		_, span := open(t, "OTEL_TRACES_SAMPLER", sampler).Root(t.Context(), "bolt.run", unsampled)
		if span.TraceID() != unsampled[3:35] {
			t.Errorf("%s: trace id %q", sampler, span.TraceID())
		}
	}
	_, span := open(t, "OTEL_TRACES_SAMPLER", "always_on", "OTEL_PROPAGATORS", "none").Root(t.Context(), "x", sampled)
	if span.TraceID() == sampled[3:35] {
		t.Error("the client's trace was joined without a propagator")
	}
}

func TestExportedSpansNameRegionAndStatement(t *testing.T) {
	out, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	if err != nil {
		t.Fatal(err)
	}
	stdout := os.Stdout
	os.Stdout = out
	tel := open(t, "OTEL_TRACES_EXPORTER", "console", "OTEL_SEMCONV_STABILITY_OPT_IN", "http,database")
	os.Stdout = stdout

	for _, name := range []string{"bolt.run", "http.run"} {
		_, span := tel.Root(t.Context(), name, "")
		span.Text(KeySummary, "CREATE Order")
		span.End(nil)
	}
	tel.Retain("unsampled", "", time.Now(), true).End(os.ErrClosed)
	if err := errors.Join(tel.Close(t.Context()), out.Close()); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(out.Name())
	if err != nil {
		t.Fatal(err)
	}
	for part, want := range map[string]bool{
		`"Name":"CREATE Order"`: true, `"Name":"HTTP CREATE Order"`: true,
		"graticule-north": true, "telemetry.sdk.language": true, "unsampled": false,
	} {
		if strings.Contains(string(text), part) != want {
			t.Errorf("contains %s: want %v in %s", part, want, text)
		}
	}
}
