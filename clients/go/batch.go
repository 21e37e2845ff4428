package nexusd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	// Such a batch stays in the caches of the processor, and the daemon works on it while the next one is filled.
	// A larger message has a batch of its own.
	maxBatchMessages = 200
	maxBatchBytes    = 256 << 10
	// Every daemon takes a batch of this size with its framing.
	largeBytes = 1000 << 10
	// The messages of a batch share its deadline, so it takes them only for this part of the time limit.
	// With a much shorter time, batches would stay too small to keep up with a daemon that answers slowly.
	openTimesPerTimeout = 10
)

// batch has messages that are sent and answered together. The mutex of its outbox guards it until done is closed.
type batch struct {
	frame []byte
	// What it counts for in the outbox, withdrawn messages included.
	messages, bytes int
	created         time.Time
	// Whether a daemon may have it.
	isSent bool
	// Whether an earlier attempt got no answer, so that no failure proves that its messages are not published.
	isInDoubt bool
	// Whether it was put back, so that an earlier stream may still read its frame.
	isRepeated bool
	// Indexes, in ascending order.
	awaited, withdrawn []int

	done      chan struct{}
	responses []byte
	err       error
	// Where each response begins; built by the first caller that wants one.
	offsets []int32
}

// withdraw takes a message out if it was not sent, and reports whether that is so.
func (b *batch) withdraw(index int) bool {
	if !b.isSent && !isClosed(b.done) {
		f := fields{data: b.frame}
		for range b.placeOf(index) {
			f.next()
		}
		before := b.frame[:f.end]
		f.next()
		b.frame = slices.Concat(before, b.frame[f.end:])
		b.withdrawn = slices.Insert(b.withdrawn, index-b.placeOf(index), index)
	}
	return !b.isSent
}

// placeOf returns the position of a message among those that were not withdrawn.
func (b *batch) placeOf(index int) int {
	before, _ := slices.BinarySearch(b.withdrawn, index)
	return index - before
}

// failures returns the number of all failures, that of those for which no caller waits, and the first of these.
func (b *batch) failures() (all, unawaited int, first error) {
	all = len(b.withdrawn)
	if b.err == nil && areAllAccepted(b.responses) {
		return all, 0, nil
	}
	for index := range b.messages {
		if _, err := b.receipt(index); err != nil && !slices.Contains(b.withdrawn, index) {
			all++
			if _, isAwaited := slices.BinarySearch(b.awaited, index); !isAwaited {
				if unawaited++; first == nil {
					first = err
				}
			}
		}
	}
	return all, unawaited, first
}

// areAllAccepted relies on the field success coming first. If it does not, each response is decoded.
func areAllAccepted(responses []byte) bool {
	f := fields{data: responses}
	for f.next() {
		if response := f.bytes(); len(response) < 2 || response[0] != 1<<3 || response[1] != 1 {
			return false
		}
	}
	return !f.isMalformed
}

func (b *batch) receipt(index int) (Receipt, error) {
	receipt, err := b.lastOutcome(index)
	if err != nil && b.isInDoubt && !errors.Is(err, ErrUnconfirmed) {
		err = fmt.Errorf("%w by an earlier attempt, and sending it again has failed: %s", ErrUnconfirmed, err.Error())
	}
	return receipt, err
}

func (b *batch) lastOutcome(index int) (Receipt, error) {
	if b.err != nil {
		return Receipt{}, b.err
	}
	if b.offsets == nil {
		for f, start := (fields{data: b.responses}), 0; f.next(); start = f.end {
			if f.number == 1 {
				b.offsets = append(b.offsets, int32(start))
			}
		}
	}
	var response pb.PublishResponse
	var f fields
	if place := b.placeOf(index); place < len(b.offsets) {
		f.data = b.responses[b.offsets[place]:]
	}
	if !f.next() || proto.Unmarshal(f.bytes(), &response) != nil {
		return Receipt{}, fmt.Errorf("%w: %w", ErrUnconfirmed, errMalformed)
	}
	if response.Unconfirmed {
		return Receipt{}, fmt.Errorf("%w: %s", ErrUnconfirmed, response.ErrorMessage)
	}
	if !response.Success {
		return Receipt{}, refusal(codes.Code(response.ErrorCode), response.ErrorMessage)
	}
	return receiptOf(&response), nil
}

// Pending is a message that [Client.Enqueue] has accepted.
type Pending struct {
	outbox *outbox
	batch  *batch
	index  int
}

// Wait returns the outcome, which comes within [Config.Timeout]. The context ends only the wait.
func (p Pending) Wait(ctx context.Context) (Receipt, error) {
	if p.batch == nil {
		return Receipt{}, invalid("the message was not enqueued; check the error of Enqueue")
	}
	if !awaitClosed(ctx, p.batch.done) {
		return Receipt{}, ctx.Err()
	}
	p.outbox.mu.Lock()
	defer p.outbox.mu.Unlock()
	return p.batch.receipt(p.index)
}
