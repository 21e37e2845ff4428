package nexusd

import (
	"math"
	"slices"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const defaultInterestMs = 1000

// An Option is a setting of a subscription.
type Option func(*subscribeOptions) error

type subscribeOptions struct {
	request     *pb.SubscribeRequest
	concurrency int32
	onEvent     func(Event)
	timeLimit   time.Duration
	autoExtend  time.Duration
	omitsErrors bool
	// The name of an option that has no effect without acknowledgements.
	needsAck string
	// A name without Acknowledged: the next call of Next acknowledges a message.
	isImplicit bool
}

// Policy says what the daemon does with a message for a full queue.
type Policy int32

// With Block, publishers wait for a limited time, and then the oldest message is dropped.
const (
	DaemonDefault Policy = iota
	DropOldest
	DropNewest
	Block
)

// Also adds further filters.
func Also(filters ...string) Option {
	return func(o *subscribeOptions) error {
		o.request.Topics = append(o.request.Topics, filters...)
		return nil
	}
}

// Group has each message go to one of the subscriptions with the same group and filter.
func Group(name string) Option {
	return func(o *subscribeOptions) error {
		o.request.Group = name
		return nil
	}
}

// Durable gives the subscription a name by which a later process continues, on any node, after the last message that
// this one has processed.
func Durable(name string) Option {
	return func(o *subscribeOptions) error {
		if name == "" {
			return invalid("the name of Durable is empty; pass one, or leave the option out")
		}
		o.request.Durable = name
		return nil
	}
}

// Retained has the retained message of each topic come first.
func Retained() Option {
	return func(o *subscribeOptions) error {
		o.request.ReceiveRetained = true
		return nil
	}
}

// Concurrency sets the number of messages that are processed at a time. The default of 1 keeps their order.
func Concurrency(messages int) Option {
	return func(o *subscribeOptions) error { return setCount(&o.concurrency, "Concurrency", messages, 1, 10_000) }
}

// AwaitInterest waits for at most this time until all nodes know the subscription. The default is a second.
func AwaitInterest(limit time.Duration) Option {
	return func(o *subscribeOptions) error {
		if limit > time.Minute {
			return invalid("AwaitInterest is %s; it must be at most 1m", limit)
		}
		o.request.AwaitInterestMs = int32(milliseconds(limit))
		return checkDuration("AwaitInterest", limit)
	}
}

// Queue sets the limit of the queue in the daemon, 0 for its default, and what happens when it is full.
func Queue(messages int, whenFull Policy) Option {
	return func(o *subscribeOptions) error {
		if whenFull < DaemonDefault || whenFull > Block {
			return invalid("the policy is %d; it must be DaemonDefault, DropOldest, DropNewest or Block", whenFull)
		}
		o.request.Backpressure = pb.Backpressure(whenFull)
		return setCount(&o.request.MaxBufferSize, "Queue", messages, 0, math.MaxInt32)
	}
}

// OnEvent passes events to the function, in order with the messages. Without it, losses are logged.
func OnEvent(receiver func(Event)) Option {
	return func(o *subscribeOptions) error {
		o.onEvent = receiver
		return nil
	}
}

// Acknowledged has each message delivered until it is acknowledged.
func Acknowledged() Option {
	return func(o *subscribeOptions) error {
		o.request.AckMode = pb.AckMode_ACK_EXPLICIT
		return nil
	}
}

// AckTimeout sets the lease, which the client renews, 0 for none. The default is 30 s. If it is set, it is also the
// default of [TimeLimit].
func AckTimeout(limit time.Duration) Option {
	return func(o *subscribeOptions) error {
		o.needsAck = "AckTimeout"
		o.request.AckTimeoutMs = proto.Int64(milliseconds(limit))
		return checkDuration("AckTimeout", limit)
	}
}

// TimeLimit sets the time after which the context of a handler ends and its attempt fails, 0 for none. By default it is
// an hour, after which the job is kept as failed.
func TimeLimit(limit time.Duration) Option {
	return func(o *subscribeOptions) error {
		o.needsAck = "TimeLimit"
		o.timeLimit = orNever(limit)
		return checkDuration("TimeLimit", limit)
	}
}

// AutoExtend makes the [TimeLimit] at least this time and one lease.
func AutoExtend(total time.Duration) Option {
	return func(o *subscribeOptions) error {
		o.needsAck = "AutoExtend"
		o.autoExtend = total
		return checkDuration("AutoExtend", total)
	}
}

// DeadLetters names the topic for messages that are given up, without limiting their deliveries.
func DeadLetters(topic string) Option {
	return func(o *subscribeOptions) error {
		o.needsAck = "DeadLetters"
		o.request.DeadLetterTopic = topic
		return nil
	}
}

// SendErrors says whether the error of a handler is sent with its rejection, as by default. Operators and readers of
// dead letters see it.
func SendErrors(sends bool) Option {
	return func(o *subscribeOptions) error {
		o.needsAck = "SendErrors"
		o.omitsErrors = !sends
		return nil
	}
}

// MaxInFlight limits the messages that are delivered and not acknowledged.
func MaxInFlight(messages int) Option {
	return func(o *subscribeOptions) error {
		o.needsAck = "MaxInFlight"
		return setCount(&o.request.MaxInFlight, "MaxInFlight", messages, 1, 10_000)
	}
}

// GiveUpAfter limits the deliveries of a message. It is then published on the topic, unless that is empty.
func GiveUpAfter(deliveries int, deadLetterTopic string) Option {
	return func(o *subscribeOptions) error {
		o.needsAck = "GiveUpAfter"
		o.request.DeadLetterTopic = deadLetterTopic
		return setCount(&o.request.MaxDeliveries, "GiveUpAfter", deliveries, 1, math.MaxInt32)
	}
}

func setCount(field *int32, name string, value, low, high int) error {
	if value < low || value > high {
		return invalid("%s is %d; it must be from %d to %d", name, value, low, high)
	}
	*field = int32(value)
	return nil
}

func applyOptions(filter, clientID string, options []Option) (*subscribeOptions, error) {
	request := &pb.SubscribeRequest{Topics: []string{filter}, ClientId: clientID, AcceptBatches: true, AcceptPositions: true}
	request.AwaitInterestMs = defaultInterestMs
	o := &subscribeOptions{request: request, concurrency: 1}
	for _, option := range options {
		if option == nil {
			return nil, invalid("an option is nil; leave it out")
		}
		if err := option(o); err != nil {
			return nil, err
		}
	}
	for _, text := range slices.Concat(request.Topics, []string{request.Group, request.Durable, request.DeadLetterTopic}) {
		if !utf8.ValidString(text) {
			return nil, invalid("%q is not UTF-8, which filters, groups, names and topics must be", text)
		}
	}
	if o.isAcknowledged() {
		request.Concurrency, request.ClaimsJobs = o.concurrency, request.Group != ""
	} else if o.needsAck != "" {
		return nil, invalid("%s has no effect without acknowledgements; add Acknowledged()", o.needsAck)
	} else if request.Durable != "" {
		// The client acknowledges what the application has processed, however long that takes.
		o.isImplicit = true
		request.AckMode, request.Concurrency, request.AckTimeoutMs = pb.AckMode_ACK_EXPLICIT, o.concurrency, proto.Int64(0)
	}
	return o, nil
}

func (o *subscribeOptions) isAcknowledged() bool { return o.request.AckMode == pb.AckMode_ACK_EXPLICIT }
