// Package nexusd is the client for NexusD, a publish/subscribe daemon without a broker.
//
// An application needs one [Client], which all goroutines may use.
package nexusd

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"
)

const flushTime = 5 * time.Second

// Client is the connection of an application to its daemon. It connects when it is first used, and again whenever the
// connection is lost.
type Client struct {
	config    Config
	connector *connector
	outbox    *outbox
	requests  *requests
	watches   *jobWatches
	log       *logQueue
	endLife   context.CancelFunc
	// The parent of the calls that hold present values.
	presences   context.Context
	withdrawAll context.CancelFunc
	// Closed when every message has its outcome after the end of life.
	published chan struct{}

	mu            sync.Mutex
	subscriptions map[*Subscription]bool
	isClosing     bool
}

// New checks the configuration and returns a client, which has to be closed.
func New(config Config) (*Client, error) {
	config, err := config.withDefaults()
	if err != nil {
		return nil, err
	}
	addresses, err := parseAddresses(config.Address)
	if err != nil {
		return nil, err
	}
	tokens := tokenSource{config.Token, config.TokenFile}
	if _, err := tokens.read(); err != nil {
		return nil, err
	}
	life, endLife := context.WithCancel(context.Background())
	c := &Client{config: config, endLife: endLife, published: make(chan struct{}), subscriptions: map[*Subscription]bool{}}
	c.presences, c.withdrawAll = context.WithCancel(life)
	c.log = &logQueue{target: config.Logger.Handler()}
	c.config.Logger = slog.New(queuedHandler{queue: c.log})
	c.connector = &connector{life: life, config: &c.config, addresses: addresses, tokens: tokens}
	c.outbox = &outbox{config: &c.config, counters: &c.connector.counters, explain: c.connector.explain}
	c.requests = &requests{client: c, topic: config.ReplyTopic + "/" + rand.Text(), calls: map[string]chan *Delivery{}}
	c.watches = &jobWatches{connector: c.connector, watchers: map[string]map[*watcher]bool{}}
	p := &publisher{outbox: c.outbox, connector: c.connector}
	go p.expire(life)
	go func() {
		defer close(c.published)
		p.run(life)
	}()
	return c, nil
}

// Publish publishes a message, and returns when the daemon has accepted it. If the context ends before the message was
// sent, it is withdrawn.
func (c *Client) Publish(ctx context.Context, message Message) (Receipt, error) {
	return c.outbox.publish(ctx, &message)
}

// Enqueue is like [Client.Publish], but waits only for room in the outbox. This is the fast way. The message is copied.
func (c *Client) Enqueue(ctx context.Context, message Message) (Pending, error) {
	return c.outbox.add(ctx, &message, false, false)
}

// Flush waits for the enqueued messages, and returns the first failure among them since the last call.
func (c *Client) Flush(ctx context.Context) error {
	if !c.outbox.awaitAnswers(ctx) {
		return ctx.Err()
	}
	return c.outbox.takeFailure()
}

// Subscribe returns a subscription for [Subscription.Next] when the daemon knows it. In a filter, + stands for one level
// and a final # for the rest. The context limits only this call.
func (c *Client) Subscribe(ctx context.Context, filter string, options ...Option) (*Subscription, error) {
	return c.subscribe(ctx, filter, nil, nil, options)
}

// Handle is like [Client.Subscribe], and calls the handler for each message in [Concurrency] goroutines.
func (c *Client) Handle(ctx context.Context, filter string, handler Handler, options ...Option) (*Subscription, error) {
	if handler == nil {
		return nil, invalid("the handler is nil; pass a function, or use Subscribe")
	}
	return c.subscribe(ctx, filter, handler, nil, options)
}

// Request publishes a request, and returns the first reply.
func (c *Client) Request(ctx context.Context, request Message) (*Delivery, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.config.Timeout)
		defer cancel()
	}
	return c.requests.send(ctx, request)
}

// Respond is like [Client.Handle], and answers requests. With [Group], each request is answered by one member.
func (c *Client) Respond(ctx context.Context, filter string, responder Responder, options ...Option) (*Subscription, error) {
	if responder == nil {
		return nil, invalid("the responder is nil; pass a function")
	}
	answers := &replies{client: c, responder: responder}
	return c.subscribe(ctx, filter, answers.handle, answers, options)
}

// Close is [Client.Shutdown] within [Config.CloseTimeout].
func (c *Client) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), c.config.CloseTimeout)
	defer cancel()
	return c.Shutdown(ctx)
}

// Shutdown ends all subscriptions as [Subscription.Shutdown] does, sends the outbox, and disconnects. Running handlers may
// still publish. It returns an error if work was cut off, or if an enqueued message has failed since the last Flush.
// Called by a handler, it returns at once and completes after that.
func (c *Client) Shutdown(ctx context.Context) error { return c.end(ctx, discarding) }

// Drain is like [Client.Shutdown], and ends the subscriptions as [Subscription.Drain] does.
func (c *Client) Drain(ctx context.Context) error { return c.end(ctx, draining) }

func (c *Client) end(ctx context.Context, mode closeMode) error {
	// Watchers should stop sending work to this client before its handlers end.
	c.withdrawAll()
	c.mu.Lock()
	c.isClosing = true
	subscriptions := slices.Collect(maps.Keys(c.subscriptions))
	c.mu.Unlock()
	for _, s := range subscriptions {
		s.beginClosing(mode)
	}
	if slices.ContainsFunc(subscriptions, (*Subscription).isCalledByHandler) {
		inBackground(ctx, &c.config, c.Shutdown)
		return nil
	}
	for _, s := range subscriptions {
		defer context.AfterFunc(ctx, s.stopWork)()
	}
	var failures []error
	for _, s := range subscriptions {
		failures = append(failures, s.awaitEnd(ctx))
	}
	c.outbox.refuse()
	last, cancel := forLastCalls(ctx, flushTime)
	defer cancel()
	c.requests.close(ctx)
	c.outbox.awaitAnswers(last)
	c.endLife()
	c.connector.close()
	<-c.published
	c.log.flush()
	return errors.Join(append(failures, c.outbox.takeFailure())...)
}

func (c *Client) subscribe(ctx context.Context, filter string, handler Handler, answers *replies, given []Option) (*Subscription, error) {
	options, err := applyOptions(filter, c.config.ClientID, given)
	if err != nil {
		return nil, err
	}
	warnOfForeignWildcards(c.config.Logger, options.request.Topics)
	if options.concurrency > 1 && handler == nil && (options.isImplicit || !options.isAcknowledged()) {
		return nil, invalid("Concurrency has no effect on Next without acknowledgements; use Handle")
	}
	c.mu.Lock()
	if c.isClosing {
		c.mu.Unlock()
		return nil, ErrClosed
	}
	s := newSubscription(c, options, handler, answers)
	c.subscriptions[s] = true
	c.mu.Unlock()

	interest := time.Duration(options.request.AwaitInterestMs) * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, max(c.config.Timeout, c.config.Timeout+interest))
	defer cancel()
	if err := s.awaitBegin(ctx); err != nil {
		s.beginClosing(discarding)
		return nil, err
	}
	return s, nil
}

func (c *Client) forget(s *Subscription) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.subscriptions, s)
}
