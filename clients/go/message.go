package nexusd

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"
)

// Message is what an application publishes.
type Message struct {
	// Topic has levels with slashes between them, and no wildcards.
	Topic         string
	Payload       []byte
	ContentType   string
	CorrelationID string
	Headers       map[string]string
	// Retain keeps the message for later subscriptions. An empty payload removes the kept one.
	Retain bool
	// TTL is the time after which the message is not delivered any more. 0 stands for the default of the daemon.
	TTL time.Duration
}

// check refuses what would make the daemon refuse a whole batch.
func (m *Message) check() error {
	if !utf8.ValidString(m.Topic) || !utf8.ValidString(m.ContentType) || !utf8.ValidString(m.CorrelationID) {
		return invalid("Topic %q, ContentType %q and CorrelationID %q must be UTF-8", m.Topic, m.ContentType, m.CorrelationID)
	}
	if len(m.Headers) > 0 {
		for name, value := range m.Headers {
			if !utf8.ValidString(name) || !utf8.ValidString(value) {
				return invalid("the header %q is not UTF-8; encode other bytes, for example in Base64", name)
			}
		}
	}
	return checkDuration("TTL", m.TTL)
}

// Receipt is the answer of a daemon that has accepted a message.
type Receipt struct {
	MessageID string
	// Receivers counts the connected subscribers on this node, and the other nodes with subscribers.
	Receivers int
	// Waiting counts the subscribers on this node that get the message when they resume.
	Waiting int
	// Dropped counts the receivers whose full queue lost a message.
	Dropped int
	// Copies counts the nodes that had the job when it was confirmed: 1 or 2. It is 0 for other messages.
	Copies int
	// Disks counts the data directories that had the job when it was confirmed, from 0 to 2.
	Disks int
	// Duplicate says that an earlier publish has made this job already. MessageID is then the id of that one.
	Duplicate bool

	// One in each line. A slice would keep receipts from being compared.
	missedGroups string
}

// MissedGroups returns the groups, as name/filter, that did not get the message because they are full.
func (r Receipt) MissedGroups() []string {
	if r.missedGroups == "" {
		return nil
	}
	return strings.Split(r.missedGroups, "\n")
}

// Delivery is a message that was received. It shares memory with those that came with it, so an application that keeps
// few of many messages for long should copy them.
type Delivery struct {
	Message
	ID string
	// Count says how often an acknowledged subscription has had the message, this time included. Otherwise it is 0.
	Count int

	timestampMs int64
	// lease is nil without acknowledgements.
	lease   *lease
	outcome uint32
}

// Outcome is what the application has reported about a [Delivery].
type Outcome uint32

// Only the first outcome of a delivery counts.
const (
	Unreported Outcome = iota
	Acked
	Rejected
	GivenUp
	Postponed
)

// Outcome returns what was reported, also for a Delivery that a test has written as a literal.
func (d *Delivery) Outcome() Outcome { return Outcome(atomic.LoadUint32(&d.outcome)) }

// JSON decodes the payload into a value. Its error is an [ErrUnreadable], unless the value is no pointer.
// A handler that returns it gives malformed JSON up, and has JSON that does not fit the type retried.
func (d *Delivery) JSON(value any) error {
	err := json.Unmarshal(d.Payload, value)
	if misuse := (*json.InvalidUnmarshalError)(nil); err == nil || errors.As(err, &misuse) {
		return err
	}
	if json.Valid(d.Payload) {
		err = mismatch{err}
	}
	return fmt.Errorf("%w: %w", ErrUnreadable, err)
}

// Time returns when the message was published.
func (d *Delivery) Time() time.Time { return time.UnixMilli(d.timestampMs) }

// Deadline returns when the sender of a request stops waiting, by its own clock, and whether it has stated that.
func (d *Delivery) Deadline() (time.Time, bool) {
	text := d.Headers[replyDeadlineHeader]
	ms, err := strconv.ParseUint(text, 10, 63)
	if err != nil || len(text) > deadlineDigits {
		return time.Time{}, false
	}
	return time.UnixMilli(int64(ms)), true
}

// IsAbandoned reports whether the [Delivery.Deadline] has passed, so that nobody waits for the reply.
func (d *Delivery) IsAbandoned() bool {
	deadline, ok := d.Deadline()
	return ok && deadline.Before(time.Now())
}

// Ack acknowledges the message. Only the first outcome counts, and only in an [Acknowledged] subscription.
//
// Like the other reports, it waits for up to a second until the daemon has it, so the process may end afterwards.
// Ack alone returns at once while jobs are short and the next one has arrived; closing waits for those.
func (d *Delivery) Ack() { d.settle(Acked, 0, nil) }

// Reject has the message delivered again, after a random time that doubles with each delivery.
func (d *Delivery) Reject() { d.RejectAfter(retryDelay(d.Count)) }

// RejectAfter has the message delivered again after the delay.
func (d *Delivery) RejectAfter(delay time.Duration) { d.settle(Rejected, delay, nil) }

// Fail is like [Delivery.Reject], with a reason that the job and its dead letter keep. It is cut to 1,024 bytes.
func (d *Delivery) Fail(cause error) { d.settle(Rejected, retryDelay(d.Count), cause) }

// Postpone has the message delivered again after the delay, without using an attempt.
func (d *Delivery) Postpone(delay time.Duration) { d.settle(Postponed, delay, nil) }

// GiveUp makes the message a dead letter at once, because no further delivery could succeed.
func (d *Delivery) GiveUp() { d.settle(GivenUp, retryDelay(d.Count), nil) }

func (d *Delivery) settle(outcome Outcome, delay time.Duration, cause error) {
	d.report(outcome, delay, cause)
	if d.lease != nil {
		d.lease.owner.awaitTaken(d.lease, outcome == Acked)
	}
}

// report does not wait. It is for outcomes after which the client itself goes on.
func (d *Delivery) report(outcome Outcome, delay time.Duration, cause error) {
	atomic.CompareAndSwapUint32(&d.outcome, uint32(Unreported), uint32(outcome))
	if d.lease != nil {
		d.lease.owner.report(d.lease, d.Outcome(), delay, errorText(cause))
	}
}

// Extend gives the handler at least the limit from now. 0 stands for the [TimeLimit] if that is set, or else the [AckTimeout].
func (d *Delivery) Extend(limit time.Duration) {
	if d.lease != nil {
		d.lease.owner.extend(d.lease, limit)
		d.lease.owner.awaitTaken(d.lease, false)
	}
}

// Event is what happens to a subscription besides messages: a [Gap], [Dropped], [Resumed] or [Ended].
type Event interface{ isEvent() }

// Gap reports messages that are missing and will not come.
type Gap struct {
	// Missed is their number, or -1 if no daemon can know it.
	Missed int
	Reason string
	// SourceNode is the node on which they were published. It is empty if that is unknown, or there are several.
	SourceNode string
	// They were published between From and Until. An unknown time is zero.
	From, Until time.Time
}

// Dropped reports messages that the daemon has dropped, because its queue was full or they had expired.
type Dropped struct {
	Dropped, Expired uint64
	Reason           string
}

// Resumed reports that the subscription continues after an interruption.
type Resumed struct{ Address string }

// Ended reports that the subscription cannot continue.
type Ended struct{ Err error }

func (Gap) isEvent()     {}
func (Dropped) isEvent() {}
func (Resumed) isEvent() {}
func (Ended) isEvent()   {}

func milliseconds(duration time.Duration) int64 {
	ms := max(0, duration).Milliseconds()
	if duration%time.Millisecond > 0 {
		ms++
	}
	return ms
}
