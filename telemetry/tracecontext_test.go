package telemetry

import "testing"

func TestOnlyValidTraceContextsAreFollowed(t *testing.T) {
	const ids = "-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	for text, valid := range map[string]bool{
		"00" + ids: true, "01" + ids + "-future": true, "zz" + ids: false, "ff" + ids: false, "00" + ids + "-extra": false,
	} {
		if _, ok := parseTraceparent(text); ok != valid {
			t.Errorf("%s: followed is %v", text, ok)
		}
	}
	for state, want := range map[string]string{"vendor=a,other=b": "vendor=a,other=b", "no pair": ""} {
		if remote, ok := parseTraceparent(WithTracestate("00"+ids, state)); !ok || remote.TraceState().String() != want {
			t.Errorf("tracestate %q became %q (followed: %v)", state, remote.TraceState(), ok)
		}
	}
}
