package nexusd

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"
)

const (
	maxWaitingRecords = 1000
	logFlushTime      = time.Second
)

// logQueue runs the application's logger on a goroutine of its own. It may block or call the client, so it must not run
// under a mutex of the client, or on a goroutine that publishes or connects.
type logQueue struct {
	target slog.Handler

	mu        sync.Mutex
	idle      broadcast
	records   []slog.Record
	isWriting bool
}

func (q *logQueue) add(record slog.Record) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.records) == maxWaitingRecords {
		shift(&q.records)
	}
	q.records = append(q.records, record)
	if !q.isWriting {
		q.isWriting = true
		go q.write()
	}
}

func (q *logQueue) write() {
	for record, ok := q.take(); ok; record, ok = q.take() {
		// There is nowhere to report the failure of a logger.
		_ = protected(func() error {
			if !q.target.Enabled(context.Background(), record.Level) {
				return nil
			}
			return q.target.Handle(context.Background(), record)
		})
	}
}

func (q *logQueue) take() (slog.Record, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isWriting = len(q.records) > 0; !q.isWriting {
		q.idle.wakeAll()
		return slog.Record{}, false
	}
	return shift(&q.records), true
}

// flush waits briefly for the records so far.
func (q *logQueue) flush() {
	ctx, cancel := context.WithTimeout(context.Background(), logFlushTime)
	defer cancel()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.idle.await(ctx, &q.mu, func() bool { return !q.isWriting })
}

// queuedHandler is the handler of the client's own logger, which uses no groups.
type queuedHandler struct {
	queue      *logQueue
	attributes []slog.Attr
}

func (queuedHandler) Enabled(context.Context, slog.Level) bool { return true }

func (h queuedHandler) Handle(_ context.Context, record slog.Record) error {
	record = record.Clone()
	record.AddAttrs(h.attributes...)
	h.queue.add(record)
	return nil
}

func (h queuedHandler) WithAttrs(more []slog.Attr) slog.Handler {
	return queuedHandler{h.queue, slices.Concat(h.attributes, more)}
}

func (h queuedHandler) WithGroup(string) slog.Handler { return h }
