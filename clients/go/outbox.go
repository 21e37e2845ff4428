package nexusd

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// The number of unanswered batches at which messages wait, and so form larger batches.
	window = 4
	// The number of unanswered batches at which full ones wait too.
	fullWindow = 32
	// Of larger frames, only a window is kept for later batches.
	smallFrameBytes = 128 << 10
)

// The two parts of the id by which a daemon recognizes a publish that is sent again.
var (
	resendPrefix = sync.OnceValue(rand.Text)
	resendCount  atomic.Uint64
)

// outbox has the messages of a client from their publishing to their outcome, of which each gets exactly one.
type outbox struct {
	config   *Config
	counters *counters
	missed   missedLog
	// explain returns why nothing is sent.
	explain func() string

	mu              sync.Mutex
	sendable, room  broadcast
	waiting, sent   []*batch
	spareFrames     [][]byte
	messages, bytes int
	unreported      error
	isRefusing      bool
}

// add encodes a message into the last batch as soon as there is room.
func (o *outbox) add(ctx context.Context, m *Message, isAwaited, isJob bool) (Pending, error) {
	if o.config.InjectTrace != nil {
		o.config.addTrace(ctx, m)
	}
	if err := m.check(); err != nil {
		return Pending{}, err
	}
	if err := ctx.Err(); err != nil {
		return Pending{}, fmt.Errorf("%w: %w before the message was sent", ErrUnavailable, err)
	}
	var resendID string
	if o.config.ResendUnconfirmed {
		resendID = resendPrefix() + strconv.FormatUint(resendCount.Add(1), 36)
	}
	size := requestSize(m) + fieldSize(len(resendID))
	if isJob {
		size += len(requireJobField)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.isFullFor(size) && !o.config.FailWhenOutboxFull {
		o.awaitRoom(ctx, size)
	}
	if o.isRefusing {
		return Pending{}, ErrClosed
	}
	if o.isFullFor(size) {
		return Pending{}, o.fullError(ctx)
	}
	b := o.openBatch(size)
	b.frame = appendField(appendRequest(b.frame, m, size), resendIDField, resendID)
	if isAwaited {
		b.awaited = append(b.awaited, b.messages)
	}
	if isJob {
		b.frame = append(b.frame, requireJobField...)
	}
	b.messages++
	b.bytes += size
	o.messages++
	o.bytes += size
	return Pending{o, b, b.messages - 1}, nil
}

// publish waits for the outcome. If the context ends first, a message that was not sent is withdrawn.
func (o *outbox) publish(ctx context.Context, m *Message) (Receipt, error) {
	return o.publishAs(ctx, m, false)
}

func (o *outbox) publishAs(ctx context.Context, m *Message, isJob bool) (Receipt, error) {
	p, err := o.add(ctx, m, true, isJob)
	if err != nil {
		return Receipt{}, err
	}
	return o.awaitOutcome(ctx, p)
}

func (o *outbox) awaitOutcome(ctx context.Context, p Pending) (Receipt, error) {
	awaitClosed(ctx, p.batch.done)
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case isClosed(p.batch.done):
		return p.batch.receipt(p.index)
	case p.batch.withdraw(p.index):
		return Receipt{}, fmt.Errorf("%w: %w before the message was sent; %s", ErrUnavailable, ctx.Err(), o.explain())
	default:
		return Receipt{}, fmt.Errorf("%w: %w before the answer", ErrUnconfirmed, ctx.Err())
	}
}

// awaitAnswers reports whether the messages so far have their outcomes before the context ends.
func (o *outbox) awaitAnswers(ctx context.Context) bool {
	o.mu.Lock()
	batches := slices.Concat(o.sent, o.waiting)
	o.mu.Unlock()
	return !slices.ContainsFunc(batches, func(b *batch) bool { return !awaitClosed(ctx, b.done) })
}

// takeFailure returns the first failure of an enqueued message since the last call.
func (o *outbox) takeFailure() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	err := o.unreported
	o.unreported = nil
	return err
}

func (o *outbox) hasWaiting() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.waiting) > 0
}

// awaitSendable reports whether a batch can be taken before the context ends.
func (o *outbox) awaitSendable(ctx context.Context) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.sendable.await(ctx, &o.mu, o.maySend) && ctx.Err() == nil
}

// maySend has a large message travel alone, so that it fails alone if the daemon ends the stream because of it.
func (o *outbox) maySend() bool {
	if len(o.waiting) == 0 || len(o.sent) == 0 {
		return len(o.waiting) > 0
	}
	isFull := o.waiting[0].messages == maxBatchMessages
	hasRoom := len(o.sent) < window || (isFull && len(o.sent) < fullWindow)
	return hasRoom && max(o.sent[0].bytes, o.waiting[0].bytes) <= largeBytes
}

// take returns the next batch, which counts as sent.
func (o *outbox) take() (encoded, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.maySend() {
		return nil, false
	}
	b := shift(&o.waiting)
	b.isSent = true
	o.sent = append(o.sent, b)
	return b.frame, true
}

func (o *outbox) answer(responses encoded) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.sent) > 0 {
		b := shift(&o.sent)
		if b.frame != nil && !b.isRepeated && o.mayKeep(b.frame) {
			o.spareFrames = append(o.spareFrames, b.frame[:0])
		}
		o.settle(b, responses, nil)
		if len(o.waiting) > 0 {
			o.sendable.wakeAll()
		}
	}
}

func (o *outbox) mayKeep(frame []byte) bool {
	if cap(frame) <= smallFrameBytes {
		return len(o.spareFrames) < fullWindow
	}
	return len(o.spareFrames) < window && cap(frame) <= largeBytes
}

func (o *outbox) isLargeSent() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.sent) > 0 && o.sent[0].bytes > largeBytes
}

// putBack has the sent batches sent again, before the others.
func (o *outbox) putBack(mayBePublished bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	again := slices.DeleteFunc(o.sent, func(b *batch) bool { return isClosed(b.done) })
	for _, b := range again {
		b.isInDoubt = b.isInDoubt || mayBePublished
		b.isSent, b.isRepeated = b.isInDoubt, true
	}
	o.sent, o.waiting = nil, append(again, o.waiting...)
}

func (o *outbox) failSent(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.sent) > 0 {
		o.settle(shift(&o.sent), nil, err)
	}
}

// failWaiting gives up the batches that have waited for at least this time.
func (o *outbox) failWaiting(age time.Duration, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.waiting) > 0 && time.Since(o.waiting[0].created) >= age {
		o.settle(shift(&o.waiting), nil, err)
	}
}

// expire gives up what is overdue, and returns the time until the next message can be.
func (o *outbox) expire(unsent error) time.Duration {
	limit := o.config.Timeout
	o.failWaiting(limit, unsent)
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, b := range slices.Concat(o.sent, o.waiting) {
		left := limit - time.Since(b.created)
		if left <= 0 && slices.Contains(o.sent, b) {
			// It stays in line for its answer, since answers come in order.
			o.settle(b, nil, fmt.Errorf("%w: no answer within %s", ErrUnconfirmed, limit))
		} else if !isClosed(b.done) {
			return left
		}
	}
	return limit
}

// refuse takes no further messages.
func (o *outbox) refuse() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.isRefusing = true
	o.room.wakeAll()
}

// isFullFor accepts a message that is larger than the limit alone.
func (o *outbox) isFullFor(size int) bool {
	return o.messages >= o.config.MaxOutboxMessages || (o.messages > 0 && o.bytes+size > o.config.MaxOutboxBytes)
}

func (o *outbox) awaitRoom(ctx context.Context, size int) {
	ctx, cancel := context.WithTimeout(ctx, o.config.Timeout)
	defer cancel()
	o.room.await(ctx, &o.mu, func() bool { return o.isRefusing || !o.isFullFor(size) })
}

func (o *outbox) fullError(ctx context.Context) error {
	err := fmt.Errorf("%w: %d messages with %d bytes wait for an answer; publish more slowly, or raise MaxOutboxMessages"+
		" (%d) or MaxOutboxBytes (%d)", ErrOutboxFull, o.messages, o.bytes, o.config.MaxOutboxMessages, o.config.MaxOutboxBytes)
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %w", err, ctx.Err())
	}
	return err
}

func (o *outbox) openBatch(size int) *batch {
	if len(o.waiting) > 0 {
		b := o.waiting[len(o.waiting)-1]
		if b.messages < maxBatchMessages && b.bytes+size <= maxBatchBytes && !b.isRepeated &&
			time.Since(b.created) < o.config.Timeout/openTimesPerTimeout {
			return b
		}
	}
	b := &batch{created: time.Now(), done: make(chan struct{})}
	if len(o.spareFrames) > 0 {
		b.frame = shift(&o.spareFrames)
	}
	o.waiting = append(o.waiting, b)
	o.sendable.wakeAll()
	return b
}

func (o *outbox) settle(b *batch, responses []byte, err error) {
	if isClosed(b.done) {
		return
	}
	b.frame, b.responses, b.err = nil, responses, err
	close(b.done)
	o.messages -= b.messages
	o.bytes -= b.bytes
	o.room.wakeAll()
	// Each missed group has a slash, which spares most batches the decoding.
	if bytes.IndexByte(responses, '/') >= 0 {
		for index := range b.messages {
			if receipt, err := b.receipt(index); err == nil && !slices.Contains(b.withdrawn, index) {
				o.missed.note(receipt, o.config.Logger)
			}
		}
	}
	failed, count, first := b.failures()
	o.counters.failed.Add(int64(failed))
	o.counters.confirmed.Add(int64(b.messages - failed))
	if count > 0 {
		if o.unreported == nil {
			o.unreported = first
		}
		o.config.Logger.Warn("nexusd: enqueued messages have failed", "count", count, "error", first)
	}
}

// shift removes the first element of a queue.
func shift[T any](queue *[]T) T {
	var zero T
	first := (*queue)[0]
	(*queue)[0] = zero
	if len(*queue) == 1 {
		// The place is kept, or a queue that is mostly empty would allocate for each element.
		*queue = (*queue)[:0]
	} else {
		*queue = (*queue)[1:]
	}
	return first
}
