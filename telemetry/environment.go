package telemetry

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/exporters/stdout/stdouttrace"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

// environment reads the OTEL_* variables that the SDK leaves to its caller. An invalid value counts as unset.
type environment struct{ invalid []error }

func (e *environment) reject(format string, args ...any) {
	e.invalid = append(e.invalid, fmt.Errorf(format, args...))
}

// env returns the first variable that is set, in lower case: enums and booleans are case-insensitive.
func env(names ...string) string {
	for _, name := range names {
		if v := strings.TrimSpace(os.Getenv(name)); v != "" {
			return strings.ToLower(v)
		}
	}
	return ""
}

func envList(name string) []string {
	return strings.FieldsFunc(env(name), func(r rune) bool { return r == ',' || r == ' ' })
}

// choices returns the distinct supported values of a comma-separated variable.
func (e *environment) choices(name string, supported ...string) []string {
	var values []string
	for _, v := range envList(name) {
		if !slices.Contains(supported, v) {
			e.reject("%s: %q is not one of %s", name, v, strings.Join(supported, ", "))
		} else if !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	return values
}

// propagates reports whether clients' W3C trace context is followed. Servers implement no other propagator.
func (e *environment) propagates() bool { return env("OTEL_PROPAGATORS") != "none" }

func (e *environment) namesSpansByStatement() bool {
	return slices.Contains(envList("OTEL_SEMCONV_STABILITY_OPT_IN"), "database")
}

// resource describes the server. Trace viewers label and colour spans by service, so each region is one.
func (e *environment) resource(ctx context.Context, cfg Config) *resource.Resource {
	service := "graticule"
	if cfg.Region != "" {
		service += "-" + cfg.Region
	}
	res, err := resource.New(ctx, resource.WithTelemetrySDK(), resource.WithAttributes(
		attribute.String("service.name", service),
		attribute.String("service.namespace", "graticule"),
		attribute.String("service.version", cfg.Version),
		attribute.String("service.instance.id", cfg.Server),
		attribute.String("cloud.region", cfg.Region),
		attribute.String("cloud.availability_zone", cfg.Zone),
		attribute.String("graticule.server.name", cfg.Name),
		attribute.String("graticule.region", cfg.Region),
		attribute.String("graticule.zone", cfg.Zone),
	), resource.WithFromEnv())
	if err != nil { // res holds everything that could be read
		e.reject("OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	return res
}

func (e *environment) exporters(ctx context.Context) []sdktrace.SpanExporter {
	if env("OTEL_SDK_DISABLED") == "true" {
		return nil
	}
	kinds := e.choices("OTEL_TRACES_EXPORTER", "otlp", "console", "none")
	if len(kinds) == 0 && env("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT") != "" {
		kinds = []string{"otlp"}
	}
	if slices.Contains(kinds, "none") {
		return nil
	}
	var exporters []sdktrace.SpanExporter
	for _, kind := range kinds {
		exporter, err := e.exporter(ctx, kind)
		if err != nil {
			e.reject("OTEL_TRACES_EXPORTER: start %s: %w", kind, err)
			continue
		}
		exporters = append(exporters, exporter)
	}
	return exporters
}

func (e *environment) exporter(ctx context.Context, kind string) (sdktrace.SpanExporter, error) {
	if kind == "console" {
		return stdouttrace.New(stdouttrace.WithWriter(os.Stdout))
	}
	protocols := e.choices("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "grpc", "http/protobuf")
	if len(protocols) == 0 {
		protocols = e.choices("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc", "http/protobuf")
	}
	if slices.Contains(protocols, "grpc") {
		return otlptracegrpc.New(ctx)
	}
	return otlptracehttp.New(ctx)
}

// sampler returns the ratio of traces to sample and whether a client's decision overrides it.
func (e *environment) sampler(exporting bool) (ratio float64, parentBased bool) {
	name := env("OTEL_TRACES_SAMPLER")
	base, parentBased := strings.CutPrefix(name, "parentbased_")
	switch base {
	case "always_on":
		return 1, parentBased
	case "always_off":
		return 0, parentBased
	case "traceidratio":
		return e.ratio(), parentBased
	}
	if name != "" {
		e.reject("OTEL_TRACES_SAMPLER %q is not known", name)
	}
	if exporting {
		return 1, true
	}
	return quietShare, true
}

func (e *environment) ratio() float64 {
	arg := env("OTEL_TRACES_SAMPLER_ARG")
	if ratio, err := strconv.ParseFloat(arg, 64); err == nil && ratio >= 0 && ratio <= 1 {
		return ratio
	}
	if arg != "" {
		e.reject("OTEL_TRACES_SAMPLER_ARG is a number from 0 to 1, not %q", arg)
	}
	return 1
}
