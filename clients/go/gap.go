package nexusd

import (
	"slices"
	"strings"
	"time"

	pb "nexusd.io/nexusd/internal/generated"
)

// gapOf returns one event that covers all parts, since their number of messages is known only as a whole.
func gapOf(missed int, parts ...*pb.Gap) Gap {
	if len(parts) == 0 {
		return Gap{Missed: missed}
	}
	var reasons []string
	source, fromMs, untilMs := parts[0].SourceNodeId, parts[0].FromMs, parts[0].UntilMs
	for _, part := range parts {
		if !slices.Contains(reasons, part.Reason) {
			reasons = append(reasons, part.Reason)
		}
		if part.SourceNodeId != source {
			source = ""
		}
		fromMs = min(fromMs, part.FromMs)
		if untilMs != 0 && (part.UntilMs == 0 || part.UntilMs > untilMs) {
			untilMs = part.UntilMs
		}
	}
	return Gap{Missed: missed, Reason: strings.Join(reasons, ","), SourceNode: source, From: knownTime(fromMs), Until: knownTime(untilMs)}
}

// knownTime returns the zero time for 0.
func knownTime(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}
