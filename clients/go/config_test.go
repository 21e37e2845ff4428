package nexusd

import (
	"slices"
	"testing"
)

func TestTakesItsAddressFromTheEnvironmentOrElseLocalhost(t *testing.T) {
	for variable, want := range map[string]string{"node-2:1": "node-2:1", "": "localhost:5672"} {
		t.Setenv("NEXUSD_ADDRESS", variable)
		if got, err := parseAddresses(""); err != nil || !slices.Equal(got, []string{want}) {
			t.Fatalf("got %v (%v), want %s", got, err, want)
		}
	}
}
