package nexusd

import (
	"context"
	"sync"
	"time"
)

// broadcast is a condition variable whose wait a context can end. The mutex of its owner guards it.
type broadcast struct{ woken chan struct{} }

func (b *broadcast) wakeAll() {
	if b.woken != nil {
		close(b.woken)
		b.woken = nil
	}
}

// await reports whether the condition holds before the context ends. The caller holds the mutex.
func (b *broadcast) await(ctx context.Context, mu *sync.Mutex, condition func() bool) bool {
	for !condition() {
		if ctx.Err() != nil {
			return false
		}
		if b.woken == nil {
			b.woken = make(chan struct{})
		}
		woken := b.woken
		mu.Unlock()
		awaitClosed(ctx, woken)
		mu.Lock()
	}
	return true
}

// nudge wakes one waiter, now or as soon as there is one.
type nudge chan struct{}

func newNudge() nudge { return make(nudge, 1) }

func (n nudge) wake() {
	select {
	case n <- struct{}{}:
	default:
	}
}

// awaitClosed reports whether the channel is closed before the context ends.
func awaitClosed(ctx context.Context, channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	case <-ctx.Done():
		return isClosed(channel)
	}
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}

// sleep reports whether the time has passed before the context ends.
func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-time.After(duration):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// lastCallTime is left for ending in order when handlers have used up the limit of closing.
const lastCallTime = 200 * time.Millisecond

// forLastCalls returns a context that ends after the limit, or shortly after its parent.
func forLastCalls(parent context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	stop := context.AfterFunc(parent, func() { time.AfterFunc(lastCallTime, cancel) })
	return ctx, func() {
		stop()
		cancel()
	}
}
