package nexusd

import (
	"context"
	"sync/atomic"
	"time"
)

const watchAgainTime = time.Second

// ConnectionState is the state of the connection of a client.
type ConnectionState struct {
	Connected bool
	// Address is the daemon that is connected, or is tried next.
	Address string
	// Reason says why there is no connection. It is empty if there is one.
	Reason string
}

// Statistics has the numbers of messages and connections since the start of a client.
type Statistics struct {
	// Published is the sum of Confirmed, Failed and Pending.
	Published, Confirmed, Failed, Pending int64
	Received                              int64
	// Missed counts the messages in gaps of a known size.
	Missed int64
	// Dropped counts the messages that a daemon has dropped, that have expired, or that closing has discarded.
	Dropped     int64
	Connections int64
}

type counters struct{ confirmed, failed, received, missed, dropped, connections atomic.Int64 }

// Statistics returns the numbers at this moment.
func (c *Client) Statistics() Statistics {
	c.outbox.mu.Lock()
	defer c.outbox.mu.Unlock()
	n := &c.connector.counters
	s := Statistics{
		Confirmed: n.confirmed.Load(), Failed: n.failed.Load(), Pending: int64(c.outbox.messages),
		Received: n.received.Load(), Missed: n.missed.Load(), Dropped: n.dropped.Load(), Connections: n.connections.Load(),
	}
	s.Published = s.Confirmed + s.Failed + s.Pending
	return s
}

// Connection returns the state for a readiness probe. From the first call on, the client stays connected also while it is idle.
func (c *Client) Connection() ConnectionState { return c.connector.state() }

func (c *connector) state() ConnectionState {
	c.watching.Do(func() { go c.watch() })
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.life.Err() != nil:
		return ConnectionState{Address: c.addresses[c.next], Reason: "the client is closed"}
	case c.current != nil:
		return ConnectionState{Connected: true, Address: c.current.address}
	case c.lastFailure == "":
		return ConnectionState{Address: c.addresses[c.next], Reason: "not connected yet"}
	default:
		return ConnectionState{Address: c.addresses[c.next], Reason: c.lastFailure}
	}
}

// watch keeps a call open, whose end shows the loss of an idle connection.
func (c *connector) watch() {
	always := func() bool { return true }
	for l := c.acquire(c.life, always); l != nil; l = c.acquire(c.life, always) {
		if end := endingOf(l.watch(c.life)); end.isPassing() {
			c.retire(l, end)
		}
		l.release()
		sleep(c.life, watchAgainTime)
	}
}

func (l *link) watch(life context.Context) error {
	ctx, cancel := context.WithCancel(life)
	defer cancel()
	stream, _, err := l.openPath(ctx, "/grpc.health.v1.Health/Watch")
	if err == nil {
		// A failure to send shows when receiving.
		_ = stream.SendMsg(encoded(nil))
		_ = stream.CloseSend()
	}
	for err == nil {
		err = stream.RecvMsg(new(encoded))
	}
	return err
}
