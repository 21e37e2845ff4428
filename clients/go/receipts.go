package nexusd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const maxDeliveryWait = 10 * time.Minute

// NodeOutcome is what became of a message on one node.
type NodeOutcome int32

// With NodeDropped, at least one subscriber will not get the message. After NodeTimedOut it may still arrive.
const (
	NodeDelivered NodeOutcome = iota
	NodeDropped
	NodeUnreachable
	NodeTimedOut
)

// NodeReceipt is the outcome of a message on one node.
type NodeReceipt struct {
	NodeID, NodeName string
	Outcome          NodeOutcome
	// Subscribers counts the subscriptions that have the message, and Dropped those that will not get it.
	Subscribers, Dropped int
}

// DeliveryReceipt is a [Receipt] with the outcome on each node that has receivers.
type DeliveryReceipt struct {
	Receipt
	Nodes []NodeReceipt
}

// Deliver is like [Client.Publish], and waits for at most the limit until each receiver has the message or will not get
// it. Such a message may overtake others.
func (c *Client) Deliver(ctx context.Context, message Message, limit time.Duration) (DeliveryReceipt, error) {
	return c.deliver(ctx, message, limit, false)
}

func (c *Client) deliver(ctx context.Context, message Message, limit time.Duration, isJob bool) (DeliveryReceipt, error) {
	if limit < time.Millisecond || limit > maxDeliveryWait {
		return DeliveryReceipt{}, invalid("the limit is %s; it must be from 1ms to %s", limit, maxDeliveryWait)
	}
	c.config.addTrace(ctx, &message)
	if err := message.check(); err != nil {
		return DeliveryReceipt{}, err
	}
	response, err := c.callPublish(ctx, limit, &pb.PublishRequest{
		Topic: message.Topic, Payload: message.Payload, ContentType: message.ContentType, CorrelationId: message.CorrelationID,
		Headers: message.Headers, Retain: message.Retain, TtlMs: milliseconds(message.TTL), RequireJob: isJob,
		WaitFor: pb.WaitFor_WAIT_DELIVERED, WaitTimeoutMs: int32(milliseconds(limit)),
	})
	if err != nil {
		c.connector.counters.failed.Add(1)
		return DeliveryReceipt{}, err
	}
	c.connector.counters.confirmed.Add(1)
	receipt := DeliveryReceipt{Receipt: receiptOf(response)}
	c.outbox.missed.note(receipt.Receipt, c.config.Logger)
	for _, node := range response.Receipts {
		receipt.Nodes = append(receipt.Nodes,
			NodeReceipt{node.NodeId, node.NodeName, NodeOutcome(node.Outcome), int(node.Subscribers), int(node.Dropped)})
	}
	return receipt, nil
}

// callPublish makes a call of its own, since the answers of a stream are in order.
func (c *Client) callPublish(ctx context.Context, limit time.Duration, request *pb.PublishRequest) (*pb.PublishResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, max(c.config.Timeout, c.config.Timeout+limit))
	defer cancel()
	defer context.AfterFunc(c.connector.life, cancel)()
	for {
		l := c.connector.acquire(ctx, func() bool { return c.connector.life.Err() == nil })
		if l == nil && c.connector.life.Err() != nil {
			return nil, ErrClosed
		}
		if l == nil {
			return nil, fmt.Errorf("%w: %w before the message was sent; %s", ErrUnavailable, ctx.Err(), c.connector.explain())
		}
		data, err := l.ask(ctx, service+"Publish", request)
		l.release()
		end, response := endingOf(err), new(pb.PublishResponse)
		if end.isPostponed() {
			return nil, refusal(end.code, end.text)
		}
		if end.code == codes.Unavailable {
			c.connector.retire(l, end)
		}
		switch {
		case end.isUnprocessed():
			// The daemon has not accepted it.
		case ctx.Err() != nil && err != nil:
			return nil, fmt.Errorf("%w: %w before the answer", ErrUnconfirmed, ctx.Err())
		case end.isPassing() || proto.Unmarshal(data, response) != nil:
			return nil, fmt.Errorf("%w: no answer from %s: %s", ErrUnconfirmed, l.address, end)
		case err != nil:
			return nil, refusal(end.code, end.text)
		default:
			return response, nil
		}
	}
}

func receiptOf(response *pb.PublishResponse) Receipt {
	return Receipt{
		MessageID: response.MessageId,
		Receivers: int(response.SubscriberCount),
		Waiting:   int(response.SubscribersWaiting),
		Dropped:   int(response.SubscribersDropped),
		Copies:    int(response.Copies),
		Disks:     int(response.Disks),
		Duplicate: response.Duplicate,

		missedGroups: strings.Join(response.MissedGroups, "\n"),
	}
}
