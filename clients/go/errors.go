package nexusd

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// The reasons for which calls fail, for [errors.Is]. If a context has ended the call, the error is also that of the context.
var (
	// ErrInvalid means that an argument is wrong. Other calls are not affected.
	ErrInvalid = errors.New("nexusd: invalid argument")
	// ErrRefused means that the daemon has refused the call. The text names the rule. If it cannot take a message
	// now, such as a job with too few copies, the error is also an ErrUnavailable, and repeating the call is safe.
	ErrRefused = errors.New("nexusd: refused")
	// ErrDenied is an ErrRefused because of the credentials or the access rules.
	ErrDenied = fmt.Errorf("%w access", ErrRefused)
	// ErrUnavailable means that no daemon took the call in time. A message was not sent.
	ErrUnavailable = errors.New("nexusd: unavailable")
	// ErrUnconfirmed means that a message was sent and no answer came, or a node or a disk has failed. It may or may not be published.
	ErrUnconfirmed = errors.New("nexusd: the message may have been published")
	// ErrOutboxFull means that too many messages wait for an answer. This one was not sent.
	ErrOutboxFull = errors.New("nexusd: the outbox is full")
	// ErrClosed means that the client or the subscription is closed. A message was not sent.
	ErrClosed = errors.New("nexusd: closed")
	// ErrNoResponders means that nobody receives requests on the topic.
	ErrNoResponders = errors.New("nexusd: no responders")
	// ErrResponderFailed means that the responder has returned an error, or that its reply was refused.
	ErrResponderFailed = errors.New("nexusd: the responder has failed")
	// ErrUnreadable means that no delivery of a message can succeed. If a handler returns it, the message is given up,
	// unless a [Durable] subscription would lose it.
	// The exception is the error of [Delivery.JSON] for valid JSON that does not fit the type, which is retried.
	ErrUnreadable = errors.New("nexusd: unreadable message")
	// ErrTimeLimit is the [context.Cause] of a handler that has reached its time limit.
	ErrTimeLimit = errors.New("nexusd: the handler has reached its time limit")
	// ErrCancelled is the [context.Cause] of a handler whose tracked job is cancelled.
	ErrCancelled = errors.New("nexusd: the job is cancelled")
	// ErrJobNotFound means that no tracked job of this principal has the id, or that its outcome has expired.
	ErrJobNotFound = errors.New("nexusd: no tracked job has the id")
	// ErrNoReply means that a request was sent and no reply came in time.
	ErrNoReply = errors.New("nexusd: no reply")
)

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, args...))
}

// refusal returns the error for a message that the daemon has refused.
func refusal(code codes.Code, text string) error {
	switch code {
	case codes.PermissionDenied, codes.Unauthenticated:
		return fmt.Errorf("%w: %s", ErrDenied, text)
	case codes.InvalidArgument:
		return refusalAlso{fmt.Errorf("%w: %s", ErrRefused, text), ErrInvalid}
	case codes.Unavailable:
		return refusalAlso{fmt.Errorf("%w: %s", ErrRefused, text), ErrUnavailable}
	default:
		return fmt.Errorf("%w: %s", ErrRefused, text)
	}
}

// refusalAlso is a refusal with a second reason.
type refusalAlso struct {
	error
	reason error
}

func (e refusalAlso) Unwrap() []error { return []error{e.error, e.reason} }

// mismatch is the error for valid JSON that does not fit a type. A newer worker may read it.
type mismatch struct{ error }

func (e mismatch) Unwrap() error { return e.error }

const maxRejectionBytes = 1024

// errorText returns the valid UTF-8 that a rejection carries.
func errorText(err error) string {
	if err == nil {
		return ""
	}
	// Unlike Error, Sprint survives a nil pointer.
	text := strings.ToValidUTF8(fmt.Sprint(err), "?")
	return strings.ToValidUTF8(text[:min(len(text), maxRejectionBytes)], "")
}

// ending is the status with which a call has ended.
type ending struct {
	code codes.Code
	text string
	// The code in the trailers with which a daemon has refused the call, if it has.
	refusalCode string
}

// codedError is the status of a call with its refusal code.
type codedError struct {
	error
	code string
}

func (e codedError) Unwrap() error { return e.error }

func withRefusalCode(err error, trailers metadata.MD) error {
	if stated := trailers.Get("nexusd-refusal"); err != nil && len(stated) > 0 {
		return codedError{err, stated[0]}
	}
	return err
}

// endingOf takes errors without a status, such as an unreadable token file, for a daemon that cannot be reached.
func endingOf(err error) ending {
	if err == nil || errors.Is(err, io.EOF) {
		return ending{code: codes.OK, text: "the call has ended"}
	}
	var coded codedError
	if errors.As(err, &coded) {
		err = coded.error
	}
	if known, ok := status.FromError(err); ok {
		return ending{known.Code(), known.Message(), coded.code}
	}
	return ending{code: codes.Unavailable, text: err.Error()}
}

// isPassing reports whether the cause is the connection or the state of the daemon, not the request.
func (e ending) isPassing() bool {
	switch e.code {
	case codes.Unavailable, codes.DeadlineExceeded, codes.Canceled, codes.Internal, codes.Unknown:
		return true
	default:
		return false
	}
}

func (e ending) isOK() bool { return e.code == codes.OK }

// mayPassAfterAnswer reports whether a call that was answered before may succeed again: after a limit, or with a renewed token.
func (e ending) mayPassAfterAnswer() bool {
	return e.code == codes.ResourceExhausted || e.code == codes.Aborted || e.code == codes.Unauthenticated
}

func (e ending) isDraining() bool { return e.refusalCode == "draining" }

// isPostponed reports whether a daemon that is in order has not published a message, which may be repeated.
func (e ending) isPostponed() bool { return e.refusalCode == "postponed" }

func (e ending) isPositionRefused() bool { return e.refusalCode == "position" }

// isUnprocessed reports whether the daemon states that the unanswered part of a call had no effect.
func (e ending) isUnprocessed() bool { return e.code == codes.Unavailable && e.refusalCode != "" }

func (e ending) err() error {
	if e.code == codes.Unauthenticated || e.code == codes.PermissionDenied {
		return fmt.Errorf("%w: %s", ErrDenied, e)
	}
	return fmt.Errorf("%w: %s", ErrRefused, e)
}

func (e ending) String() string {
	return fmt.Sprintf("%s (%s)", e.text, e.code)
}
