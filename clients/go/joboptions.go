package nexusd

import (
	"maps"
	"strconv"
	"time"
)

const (
	delayHeader     = "nexusd-delay-ms"
	deliverAtHeader = "nexusd-deliver-at"
	dedupIDHeader   = "nexusd-dedup-id"
	orderKeyHeader  = "nexusd-order-key"
	keepHeader      = "nexusd-keep-ms"
	keepGroupHeader = "nexusd-keep-group"
	trackedByHeader = "nexusd-tracked-by"
)

// A received message repeats each of its options in a marker. An option that equals its marker is a copy, and does not apply.
var jobMarkers = map[string]string{
	delayHeader:     "nexusd-applied-delay-ms",
	deliverAtHeader: "nexusd-applied-deliver-at",
	dedupIDHeader:   "nexusd-applied-dedup-id",
	orderKeyHeader:  "nexusd-applied-order-key",
	keepHeader:      "nexusd-applied-keep-ms",
	keepGroupHeader: "nexusd-applied-keep-group",
}

// WithDelay returns a message whose job starts no earlier than this long after the daemon has accepted it. The publish
// fails unless the delay is from 0 to 366 days and the topic has a consumer group.
func (m Message) WithDelay(delay time.Duration) Message {
	ms := milliseconds(delay)
	if delay < 0 {
		ms = min(-1, delay.Milliseconds())
	}
	return m.withHeader(delayHeader, strconv.FormatInt(ms, 10))
}

// WithDeliverAt is like [Message.WithDelay], with a time on the clock of the daemon.
func (m Message) WithDeliverAt(due time.Time) Message {
	return m.withHeader(deliverAtHeader, due.UTC().Format(time.RFC3339Nano))
}

// WithDedupID returns a message with an id of 1 to 256 bytes. All publishes with this id, topic and principal within the
// daemon's window, by default five minutes, are one job. See [Receipt.Duplicate].
func (m Message) WithDedupID(id string) Message { return m.withHeader(dedupIDHeader, id) }

// WithOrderKey returns a message with a key of 1 to 256 bytes. The jobs with this key run one at a time, in order.
// It cannot be combined with a delay.
func (m Message) WithOrderKey(key string) Message { return m.withHeader(orderKeyHeader, key) }

// WithKeep returns a message whose job is tracked, and whose outcome is kept for this long after its end. The publish
// fails unless that is from 1 ms to 14 days. See [Client.Submit].
func (m Message) WithKeep(keep time.Duration) Message {
	return m.withHeader(keepHeader, strconv.FormatInt(milliseconds(keep), 10))
}

// WithKeepGroup returns a message that names the group whose job is tracked, for a topic that has several.
func (m Message) WithKeepGroup(group string) Message { return m.withHeader(keepGroupHeader, group) }

func (m Message) withHeader(name, value string) Message {
	headers := make(map[string]string, len(m.Headers)+1)
	maps.Copy(headers, m.Headers)
	for option, marker := range jobMarkers {
		if !m.setsOption(option) {
			delete(headers, option)
		}
		delete(headers, marker)
	}
	headers[name] = value
	m.Headers = headers
	return m
}

func (m *Message) setsOption(name string) bool {
	value, ok := m.Headers[name]
	return ok && (value == "" || value != m.Headers[jobMarkers[name]])
}
