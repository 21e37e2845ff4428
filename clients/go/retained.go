package nexusd

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const maxCleared = 10_000

// GetRetained returns the retained message of a topic, and whether the mesh has one.
func (c *Client) GetRetained(ctx context.Context, topic string) (*Delivery, bool, error) {
	var response pb.GetRetainedResponse
	if err := c.ask(ctx, "GetRetained", &pb.GetRetainedRequest{Topic: topic}, &response); err != nil || response.Message == nil {
		return nil, false, err
	}
	return deliveryOf(response.Message), true, nil
}

// ListRetained returns the retained messages of a filter that follow a topic, in the order of their topics. For all of
// them, after is empty and the limit is 0. A page with fewer messages than the limit is the last.
func (c *Client) ListRetained(ctx context.Context, filter, after string, limit int) ([]*Delivery, error) {
	if limit < 0 {
		return nil, invalid("the limit is %d; it must be 1 or more, or 0 for all", limit)
	}
	left := int32(min(cmp.Or(limit, math.MaxInt32), math.MaxInt32))
	var found []*Delivery
	for {
		var page pb.ListRetainedResponse
		if err := c.ask(ctx, "ListRetained", &pb.ListRetainedRequest{Filter: filter, After: after, Limit: left}, &page); err != nil {
			return nil, err
		}
		for _, message := range page.Messages {
			found = append(found, deliveryOf(message))
			after = message.Topic
			left--
		}
		if !page.More || left == 0 {
			return found, nil
		}
	}
}

func deliveryOf(m *pb.Message) *Delivery {
	return &Delivery{
		Message: Message{
			Topic: m.Topic, Payload: m.Payload, ContentType: m.ContentType, CorrelationID: m.CorrelationId,
			Headers: m.Headers, Retain: true, TTL: time.Duration(m.TtlMs) * time.Millisecond,
		},
		ID: m.MessageId, timestampMs: m.TimestampMs,
	}
}

// ChangeKind is what has happened to a [RetainedMap].
type ChangeKind string

// The kinds of changes.
const (
	// Current is a value that existed when the map was first loaded.
	Current ChangeKind = "current"
	// CaughtUp says that the map has all values: after the first load, and again after each reconnect.
	CaughtUp ChangeKind = "caught_up"
	Set      ChangeKind = "set"
	// Cleared also stands for a value that has ended while the map had no connection.
	Cleared ChangeKind = "cleared"
	Expired ChangeKind = "expired"
	Evicted ChangeKind = "evicted"
	// Left says that the holder of a present value has withdrawn it, or is gone.
	Left ChangeKind = "left"
)

// Change is one change of a [RetainedMap]. Value is nil for a removal, and Previous for a new topic.
type Change struct {
	Kind            ChangeKind
	Topic           string
	Value, Previous *Delivery
}

type retainedVersion struct {
	timestampMs int64
	source, id  string
}

func (v retainedVersion) compare(other retainedVersion) int {
	return cmp.Or(cmp.Compare(v.timestampMs, other.timestampMs), cmp.Compare(v.source, other.source), cmp.Compare(v.id, other.id))
}

type retainedValue struct {
	delivery *Delivery
	version  retainedVersion
}

// RetainedMap has the retained messages of a filter by topic, and follows their changes. Without a connection it keeps
// its values, and afterwards it loads them again. All goroutines may use it, and none may change its values.
type RetainedMap struct {
	call     *standingCall
	onChange func(Change)
	loaded   chan struct{}

	// Only the goroutine of the call uses these two.
	// The last removals, which a node that lags may not know yet.
	cleared map[string]retainedVersion
	// The topics that the present watch has not named yet.
	unconfirmed map[string]retainedValue
	// changedMs is when the last load ended, or the last change arrived.
	changedMs int64
	// outdatedMs is what that time was when the present watch began. Its node may lag, and send older values as changes too.
	outdatedMs int64

	// Only the goroutine of the call changes the values, so it reads them without the mutex.
	mu               sync.RWMutex
	values           map[string]retainedValue
	isLive, isClosed bool
}

// WatchRetained loads the retained messages of a filter into a map. The context limits only this call. Unless onChange
// is nil, it gets the current values, [CaughtUp], and then each change. It runs on one goroutine, and the map waits for it.
func (c *Client) WatchRetained(ctx context.Context, filter string, onChange func(Change)) (*RetainedMap, error) {
	m := &RetainedMap{loaded: make(chan struct{}), cleared: map[string]retainedVersion{}, values: map[string]retainedValue{}}
	m.onChange = func(change Change) {
		if onChange == nil || m.wasClosed() {
			return
		}
		if err := protected(func() error { onChange(change); return nil }); err != nil {
			c.config.Logger.Error("nexusd: the listener of a map has failed", "filter", filter, "error", err)
		}
	}
	request := &pb.WatchRetainedRequest{Filter: filter}
	m.call = &standingCall{
		connector: c.connector, method: "WatchRetained", request: request, onResponse: m.apply,
		onBreak: func() {
			m.setLive(false)
			m.call.request = &pb.WatchRetainedRequest{Filter: filter, ExpectsPresence: m.hasPresentValues()}
		},
	}
	if err := m.call.start(ctx, c.connector.life); err != nil {
		return nil, err
	}
	select {
	case <-m.loaded:
	case <-m.call.ended:
		return nil, cmp.Or(m.call.failure, ErrClosed)
	case <-ctx.Done():
		m.Close()
		return nil, ctx.Err()
	}
	go func() {
		if err := m.Wait(context.Background()); err != nil {
			c.config.Logger.Warn("nexusd: a map follows no more changes", "filter", filter, "error", err)
		}
	}()
	return m, nil
}

// Get returns the value of a topic, and whether there is one.
func (m *RetainedMap) Get(topic string) (*Delivery, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	value, ok := m.values[topic]
	return value.delivery, ok
}

// Len returns the number of values.
func (m *RetainedMap) Len() int {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return len(m.values)
}

// All iterates over the values of one moment, in the order of their topics.
func (m *RetainedMap) All() iter.Seq2[string, *Delivery] {
	return func(yield func(string, *Delivery) bool) {
		m.mu.RLock()
		values := maps.Clone(m.values)
		m.mu.RUnlock()
		for _, topic := range slices.Sorted(maps.Keys(values)) {
			if !yield(topic, values[topic].delivery) {
				return
			}
		}
	}
}

// IsLive reports whether the map follows the changes at this moment. Otherwise it has the values from before.
func (m *RetainedMap) IsLive() bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.isLive && !m.isClosed
}

// Wait returns nil when the map or its client is closed, and the reason if the daemon ends the watch for good.
func (m *RetainedMap) Wait(ctx context.Context) error {
	if !awaitClosed(ctx, m.call.ended) {
		return ctx.Err()
	}
	return m.call.failure
}

// Close stops following the changes. The map keeps its values.
func (m *RetainedMap) Close() {
	m.mu.Lock()
	m.isClosed = true
	m.mu.Unlock()
	m.call.cancel()
}

func (m *RetainedMap) wasClosed() bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.isClosed
}

func (m *RetainedMap) hasPresentValues() bool {
	for _, value := range m.values {
		if value.delivery.Holder() != "" {
			return true
		}
	}
	return false
}

func (m *RetainedMap) setLive(isLive bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.isLive = isLive
}

func (m *RetainedMap) apply(data encoded, isFirst bool) error {
	var response pb.WatchRetainedResponse
	if err := proto.Unmarshal(data, &response); err != nil {
		return err
	}
	if isFirst {
		m.unconfirmed, m.outdatedMs = maps.Clone(m.values), m.changedMs
	}
	for _, change := range response.Changes {
		m.applyChange(change.Kind, change.Message)
	}
	if !response.CaughtUp {
		return nil
	}
	for topic, value := range m.unconfirmed {
		if value.delivery.Holder() == "" {
			m.remove(Cleared, topic)
		} else {
			m.remove(Left, topic)
		}
	}
	m.unconfirmed, m.changedMs = nil, time.Now().UnixMilli()
	m.setLive(true)
	m.onChange(Change{Kind: CaughtUp})
	if !isClosed(m.loaded) {
		close(m.loaded)
	}
	return nil
}

func (m *RetainedMap) applyChange(kind pb.ChangeKind, message *pb.Message) {
	topic := message.GetTopic()
	version := retainedVersion{message.GetTimestampMs(), message.GetSourceNodeId(), message.GetMessageId()}
	delete(m.unconfirmed, topic)
	known, isKnown := m.values[topic]
	floor := m.cleared[topic]
	// A present value can end with its node, and no newer version follows then.
	if isKnown && known.delivery.Holder() == "" {
		floor = known.version
	}
	order, isCurrent := version.compare(floor), kind == pb.ChangeKind_CHANGE_CURRENT
	// Timestamps of a hot topic run ahead of the clock, so only a value from before this watch is outdated.
	if order < 0 && message.GetTimestampMs() > m.outdatedMs {
		order = 1
	}
	if !isCurrent {
		m.changedMs = time.Now().UnixMilli()
	}
	switch {
	case len(message.GetPayload()) == 0 && order >= 0:
		m.end(kind, topic, version)
	case order > 0:
		value := deliveryOf(message)
		delete(m.cleared, topic)
		m.mu.Lock()
		m.values[topic] = retainedValue{value, version}
		m.mu.Unlock()
		change := Change{Kind: Set, Topic: topic, Value: value, Previous: known.delivery}
		if isCurrent && !isClosed(m.loaded) {
			change.Kind = Current
		}
		if !isKnown || !repeatsPresent(value, known.delivery) {
			m.onChange(change)
		}
	}
}

// repeatsPresent reports whether a present value is only announced again.
func repeatsPresent(value, known *Delivery) bool {
	return known.Holder() != "" && bytes.Equal(value.Payload, known.Payload) &&
		value.ContentType == known.ContentType && maps.Equal(value.Headers, known.Headers)
}

func (m *RetainedMap) end(kind pb.ChangeKind, topic string, version retainedVersion) {
	switch kind {
	case pb.ChangeKind_CHANGE_LEFT:
		m.remove(Left, topic)
	case pb.ChangeKind_CHANGE_EVICTED:
		m.remove(Evicted, topic)
	case pb.ChangeKind_CHANGE_EXPIRED:
		m.remember(topic, version)
		m.remove(Expired, topic)
	default:
		m.remember(topic, version)
		m.remove(Cleared, topic)
	}
}

// remember notes a removal. At twice the limit it forgets the older half, so that no list has to keep their order.
func (m *RetainedMap) remember(topic string, version retainedVersion) {
	if m.cleared[topic] = version; len(m.cleared) > 2*maxCleared {
		middle := slices.SortedFunc(maps.Values(m.cleared), retainedVersion.compare)[maxCleared]
		maps.DeleteFunc(m.cleared, func(_ string, other retainedVersion) bool { return other.compare(middle) <= 0 })
	}
}

func (m *RetainedMap) remove(kind ChangeKind, topic string) {
	if previous, ok := m.values[topic]; ok {
		m.mu.Lock()
		delete(m.values, topic)
		m.mu.Unlock()
		m.onChange(Change{Kind: kind, Topic: topic, Previous: previous.delivery})
	}
}
