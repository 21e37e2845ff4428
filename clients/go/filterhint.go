package nexusd

import (
	"log/slog"
	"regexp"
	"strings"
)

var (
	foreignWildcard = regexp.MustCompile(`\*|(^|[./])>$`)
	foreignRest     = regexp.MustCompile(`(>|\*\*)$`)
	partialWildcard = regexp.MustCompile(`[^/][+#]|[+#][^/]`)
)

// warnOfForeignWildcards logs advice for valid filters that were probably written with the wildcards of NATS, Redis or a shell.
func warnOfForeignWildcards(logger *slog.Logger, filters []string) {
	for _, filter := range filters {
		if !foreignWildcard.MatchString(filter) {
			continue
		}
		meant := filter
		if !strings.Contains(filter, "/") {
			meant = strings.ReplaceAll(filter, ".", "/")
		}
		meant = strings.ReplaceAll(foreignRest.ReplaceAllString(meant, "#"), "*", "+")
		hint := "'*' and '>' are not wildcards in '" + filter + "': levels are separated by '/', '+' matches one, and a final '#' the rest"
		if !partialWildcard.MatchString(meant) {
			hint += "; did you mean '" + meant + "'?"
		}
		logger.Warn("nexusd: the subscription may get no messages", "hint", hint)
	}
}
