package nexusd

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const missedLogInterval = 10 * time.Second

// PublishJob is like [Client.Publish], and fails with [ErrRefused] unless the message becomes a job: if its topic has no
// group of workers, or if one of them is full.
func (c *Client) PublishJob(ctx context.Context, message Message) (Receipt, error) {
	return c.outbox.publishAs(ctx, &message, true)
}

// EnqueueJob is [Client.Enqueue] with the condition of [Client.PublishJob].
func (c *Client) EnqueueJob(ctx context.Context, message Message) (Pending, error) {
	return c.outbox.add(ctx, &message, false, true)
}

// DeliverJob is [Client.Deliver] with the condition of [Client.PublishJob].
func (c *Client) DeliverJob(ctx context.Context, message Message, limit time.Duration) (DeliveryReceipt, error) {
	return c.deliver(ctx, message, limit, true)
}

// missedLog warns of messages that full groups have missed.
type missedLog struct {
	mu       sync.Mutex
	logged   time.Time
	unlogged int
}

func (m *missedLog) note(receipt Receipt, logger *slog.Logger) {
	if receipt.missedGroups == "" {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.unlogged++; time.Since(m.logged) >= missedLogInterval {
		logger.Warn("nexusd: full groups have missed messages; start their workers, or use PublishJob",
			"groups", receipt.MissedGroups(), "messages", m.unlogged)
		m.logged, m.unlogged = time.Now(), 0
	}
}
