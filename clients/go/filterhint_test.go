package nexusd

import (
	"log/slog"
	"strings"
	"testing"
)

func TestForeignWildcardsGetAHint(t *testing.T) {
	for filter, end := range map[string]string{
		"orders/+": "", "a>b": "", "orders.*": "'orders/+'?\"\n", "orders.>": "'orders/#'?\"\n", "orders/eu*": "the rest\"\n",
	} {
		var log strings.Builder
		warnOfForeignWildcards(slog.New(slog.NewTextHandler(&log, nil)), []string{filter})
		if !strings.HasSuffix(log.String(), end) || (end == "" && log.Len() > 0) {
			t.Errorf("%s: logged %q", filter, log.String())
		}
	}
}
