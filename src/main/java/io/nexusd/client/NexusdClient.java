package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.proto.sidecar.ListDurablesRequest;
import io.nexusd.proto.sidecar.ListDurablesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client of a NexusD daemon: publishes messages, and subscribes to topics. It has one connection, which it opens again whenever it breaks.
 * Thread-safe; an application needs one client only.
 *
 * <p>Methods that return a result block until there is one. Their asynchronous forms never wait for the daemon, and complete in order on a
 * thread of the client. Their callbacks may block, and may call the client.
 *
 * <pre>{@code
 * try (NexusdClient client = NexusdClient.connect("localhost:5672")) {
 *     client.subscribe("orders/#", message -> System.out.println(message.text()));
 *     client.publish("orders/1", "hello");
 * }
 * }</pre>
 */
public final class NexusdClient implements AutoCloseable {
    private static final int CLOSE_WITHIN_MS = 5_000;

    private final ClientSettings settings;
    private final ClientCounters counters = new ClientCounters();
    private final ClientLoop loop = new ClientLoop();
    private final Connections connections;
    private final Utf8Encoder texts = new Utf8Encoder();
    private final Outbox outbox;
    private final Supplier<String> resendIds;
    private final BatchPublisher publisher;
    private final Requests requests;
    private final HandlerThreads threads = new HandlerThreads();
    private final Executor handlers;
    private final Subscriptions subscriptions;
    private final RetainedCalls retained;
    private final TrackedJobs jobs;
    private final CompletableFuture<Void> connected = new CompletableFuture<>();
    private final CompletableFuture<Void> connectedStage = loop.stages().relay(connected);
    private final Set<RestoreCall> restores = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    NexusdClient(ClientSettings settings) {
        this.settings = settings;
        resendIds = settings.resends() ? new ResendIds()::next : () -> "";
        connections = new Connections(loop, settings, counters);
        outbox = new Outbox(settings.outboxMessages(), settings.outboxBytes(), settings.whenFull(), this::discarded);
        publisher = new BatchPublisher(loop, connections, outbox, counters, settings.resends());
        subscriptions = new Subscriptions(loop, connections, settings, counters, true);
        requests = new Requests(this, new Subscriptions(loop, connections, settings, counters, false));
        handlers = settings.handlers().orElse(threads);
        retained = new RetainedCalls(loop, connections, settings);
        jobs = new TrackedJobs(retained);
        loop.run(() -> connections.start(this::failed));
        loop.run(publisher::start);
        loop.run(() -> connections.whenConnected(link -> connected.complete(null)));
    }

    /**
     * Creates a client with the default options. It connects in the background: calls wait until there is a connection.
     *
     * @param addresses the daemon beside the application as {@code host:port} or {@code unix:/path}, and others for the time that it is not
     *     available, also with commas between them; without any, the variable {@code NEXUSD_ADDRESS}, or else {@code localhost:5672}
     */
    public static NexusdClient connect(String... addresses) {
        return builder(addresses).connect();
    }

    /** Returns the options of a client, to be changed. */
    public static ClientBuilder builder(String... addresses) {
        return new ClientBuilder(addresses);
    }

    /** Publishes a text and waits for the receipt. */
    public Receipt publish(String topic, String text) {
        return publish(Message.of(topic, text));
    }

    /**
     * Publishes a message and waits for the receipt.
     *
     * @throws NexusdException if the message was not published, or it is unknown whether it was
     */
    public Receipt publish(Message message) {
        return loop.await(() -> send(traced(message), settings.timeoutMs(), false));
    }

    /** Publishes a message. Messages of one thread to one topic keep their order. */
    public CompletionStage<Receipt> publishAsync(Message message) {
        return send(traced(message), settings.timeoutMs(), true);
    }

    /** Begins a chain of publishes, of which none overtakes a refused one. */
    public PublishChain newChain() {
        return new PublishChain((message, id) -> send(traced(message), settings.timeoutMs(), true, id));
    }

    private Message traced(Message message) {
        return settings.tracing() == TraceContext.NONE ? message : withTrace(message, settings.tracing());
    }

    private static Message withTrace(Message message, TraceContext tracing) {
        Message traced = message.headers(tracing.current());
        // Applications that have set these headers themselves did not ask for those of OpenTelemetry.
        return traced != message && tracing instanceof OpenTelemetryContext
                ? traced.headers(message.headers())
                : traced;
    }

    /**
     * Publishes a message that may wait in the outbox for this time.
     *
     * @param isStage whether the application gets the result; otherwise it completes on the event loop
     */
    CompletionStage<Receipt> send(Message message, int timeoutMs, boolean isStage) {
        return send(message, timeoutMs, isStage, resendIds.get());
    }

    private CompletionStage<Receipt> send(Message message, int timeoutMs, boolean isStage, String resendId) {
        PublishEncoder request = new PublishEncoder(message, texts, resendId);
        PendingPublish publish =
                new PendingPublish(request, message.waitMs() > 0 || settings.failsFast(), outbox.lastCheck(timeoutMs));
        if (isStage) {
            publish.markAsStage();
        }
        try {
            if (outbox.add(publish, request, !loop.isCurrent())) {
                publisher.wake();
            }
        } catch (NexusdException e) {
            publish.completeExceptionally(e);
        }
        return publish;
    }

    /**
     * Publishes all messages of a publisher, at the speed at which they are confirmed.
     *
     * @return the number of messages, when all are confirmed; fails with the first failure, after which no further message is taken
     */
    public CompletionStage<Long> publishAll(Flow.Publisher<Message> messages) {
        FlowPublishing publishing = new FlowPublishing(this);
        messages.subscribe(publishing);
        return publishing.result();
    }

    /** Subscribes to topics and waits until the subscription has begun. */
    public Subscription subscribe(String filter, MessageHandler handler) {
        return subscribe(Subscribe.to(filter), handler);
    }

    /**
     * Subscribes to topics and waits until the subscription has begun. All later messages are delivered.
     *
     * @throws NexusdException if the daemon refuses the subscription, or cannot be reached in time
     */
    public Subscription subscribe(Subscribe options, MessageHandler handler) {
        return loop.await(() -> subscriptions.subscribe(options, handler, handlers, settings.tracing()));
    }

    /** Subscribes to topics. */
    public CompletionStage<Subscription> subscribeAsync(Subscribe options, MessageHandler handler) {
        return subscriptions.subscribeAsStage(options, handler, handlers, settings.tracing());
    }

    /**
     * Returns a publisher of the messages on topics. Each subscriber has a subscription of its own. What it does not request stays in the
     * daemon, whose queue is limited.
     */
    public Flow.Publisher<ReceivedMessage> messages(Subscribe options) {
        return subscriber -> {
            FlowSubscription subscription = new FlowSubscription(subscriber, options, settings.tracing());
            subscription.start(new SubscriptionStream(subscriptions, options, subscription, handlers), loop);
        };
    }

    /**
     * Publishes a request and waits for the first reply.
     *
     * @throws NoRespondersException at once if nobody receives requests on the topic
     * @throws NexusdException if there is no reply in time, or the responder has failed
     */
    public ReceivedMessage request(Message request, Duration timeout) {
        return loop.await(() -> requests.send(traced(request), timeout));
    }

    /** Publishes a request. The result is the first reply. */
    public CompletionStage<ReceivedMessage> requestAsync(Message request, Duration timeout) {
        return loop.stages().relay(requests.send(traced(request), timeout));
    }

    /** Answers requests. With {@link Subscribe#group}, each request is answered by one member. */
    public Subscription respond(Subscribe options, Responder responder) {
        return subscribe(options, new Replies(this, loop, responder, options.isAcknowledged()));
    }

    /** Submits a text as a tracked job, whose outcome is kept for a day. */
    public SubmittedJob submit(String topic, String text) {
        return submit(Message.of(topic, text));
    }

    /**
     * Publishes a tracked job and waits for the confirmation. Its outcome is kept for the time of {@link Message#keep}, by default a day.
     *
     * @throws NexusdException as {@link #publish(Message)}; also if the topic has no group, or several and no {@link Message#keepGroup}
     */
    public SubmittedJob submit(Message job) {
        return new SubmittedJob(this, publish(job.tracked()));
    }

    /** As {@link #submit(Message)}. */
    public CompletionStage<SubmittedJob> submitAsync(Message job) {
        return publishAsync(job.tracked()).thenApply(receipt -> new SubmittedJob(this, receipt));
    }

    /**
     * Returns the state of a tracked job; empty if the mesh has no such job of this principal.
     *
     * @throws NexusdException if a server that may have the job does not answer in time
     */
    public Optional<JobState> job(String id) {
        return loop.await(() -> jobs.get(id));
    }

    /** As {@link #job}. */
    public CompletionStage<Optional<JobState>> jobAsync(String id) {
        return loop.stages().relay(jobs.get(id));
    }

    /**
     * Waits for the result of a tracked job, also while the client reconnects.
     *
     * @throws JobException if the job has ended without being done, or is not found
     * @throws NexusdException with NO_REPLY after the timeout, or with UNAVAILABLE if no daemon answers by then. The job continues
     */
    public JobOutput result(String id, Duration timeout) {
        return loop.await(() -> jobs.result(id, timeout));
    }

    /** As {@link #result}. Cancelling the stage ends the wait, and not the job. */
    public CompletionStage<JobOutput> resultAsync(String id, Duration timeout) {
        return loop.stages().relay(jobs.result(id, timeout));
    }

    /**
     * Passes the present state of a tracked job to a listener, and then its changes until the job {@linkplain JobState#hasEnded has ended}.
     * Does not wait. The listener runs like the callback of a stage, so a watch needs no thread. The watch fails with UNAVAILABLE unless
     * its first state comes within the {@linkplain ClientBuilder#timeout timeout} of the client.
     */
    public JobWatch watchJob(String id, Consumer<JobState> listener) {
        return watchJob(id, Duration.ofMillis(settings.timeoutMs()), listener);
    }

    /** As {@link #watchJob(String, Consumer)}, with another time limit for the first state. */
    public JobWatch watchJob(String id, Duration timeout, Consumer<JobState> listener) {
        return jobs.watch(id, timeout, listener);
    }

    /**
     * Cancels a tracked job. Repeating the call is harmless.
     *
     * @return {@code CANCELLED}, a state that {@linkplain JobState#isStopping is stopping}, or the state in which the job had ended
     * @throws JobException if the job is not found
     */
    public JobState cancel(String id) {
        return loop.await(() -> jobs.cancel(id));
    }

    /** As {@link #cancel}. */
    public CompletionStage<JobState> cancelAsync(String id) {
        return loop.stages().relay(jobs.cancel(id));
    }

    /**
     * Runs the jobs of a group with a handler that returns their results. The subscription is {@link Subscribe#acknowledged}.
     *
     * @throws IllegalArgumentException if the options have no {@link Subscribe#group}
     */
    public Subscription work(Subscribe options, JobHandler handler) {
        if (options.group().isEmpty()) {
            throw new IllegalArgumentException("the options have no group; name the group of the workers with group()");
        }
        return subscribe(options.acknowledged(), job -> {
            JobOutput result = handler.run(job);
            if (result != null) {
                job.setResult(result);
            }
        });
    }

    /**
     * Returns the retained message of a topic; empty if the mesh has none.
     *
     * @throws NexusdException if no daemon that has caught up with its mesh answers in time
     */
    public Optional<ReceivedMessage> getRetained(String topic) {
        return loop.await(() -> retained.get(topic));
    }

    /** As {@link #getRetained}. */
    public CompletionStage<Optional<ReceivedMessage>> getRetainedAsync(String topic) {
        return loop.stages().relay(retained.get(topic));
    }

    /** Returns all retained messages of a filter, in the order of their topics. */
    public List<ReceivedMessage> listRetained(String filter) {
        return listRetained(filter, "", Integer.MAX_VALUE);
    }

    /**
     * Returns a page of the retained messages of a filter. A page with fewer messages than the limit is the last.
     *
     * @param after the last topic of the previous page; empty for the first page
     */
    public List<ReceivedMessage> listRetained(String filter, String after, int limit) {
        return loop.await(() -> retained.list(filter, after, limit));
    }

    /** As {@link #listRetained(String, String, int)}. */
    public CompletionStage<List<ReceivedMessage>> listRetainedAsync(String filter, String after, int limit) {
        return loop.stages().relay(retained.list(filter, after, limit));
    }

    /** Loads the retained messages of a filter into a map, which follows their changes until it is closed. */
    public RetainedMap watchRetained(String filter) {
        return loop.await(() -> retained.watch(filter, change -> {}, Runnable::run));
    }

    /**
     * As {@link #watchRetained(String)}, with a listener that gets the current values, {@link RetainedChange.Kind#CAUGHT_UP}, and then each
     * change. The listener runs like a handler, and the map waits for it.
     */
    public RetainedMap watchRetained(String filter, Consumer<RetainedChange> listener) {
        return loop.await(() -> retained.watch(filter, listener, handlers));
    }

    /** As {@link #watchRetained(String, Consumer)}. */
    public CompletionStage<RetainedMap> watchRetainedAsync(String filter, Consumer<RetainedChange> listener) {
        return loop.stages().relay(retained.watch(filter, listener, handlers));
    }

    /** Sets a text as a present value, and waits for the confirmation. */
    public Presence announce(String topic, String text) {
        return announce(Message.of(topic, text));
    }

    /** Sets a retained message that lasts as long as this client is connected, and waits for the confirmation. */
    public Presence announce(Message value) {
        return loop.await(() -> retained.announce(value));
    }

    /** As {@link #announce(Message)}. */
    public CompletionStage<Presence> announceAsync(Message value) {
        return loop.stages().relay(retained.announce(value));
    }

    /** Ends all present values of this client, as a service does before it stops taking requests. Does not wait. */
    public void withdrawAll() {
        loop.run(retained::withdrawAll);
    }

    /** The maps that are not live, and the maps and present values that have ended for good, with the reasons. Empty if all is well. */
    public Map<String, String> sharedStateProblems() {
        return retained.problems();
    }

    /** Lists the durable subscriptions of this principal whose names begin with a prefix, on the nodes that answer. */
    public CompletionStage<DurableNames> listDurablesAsync(String prefix) {
        ListDurablesRequest request =
                ListDurablesRequest.newBuilder().setPrefix(prefix).build();
        return loop.stages()
                .relay(retained.run(() -> retained.ask("ListDurables", request, ListDurablesResponse.parser())
                        .thenApply(response -> new DurableNames(response.getAwayList(), response.getConnectedList()))));
    }

    /**
     * Adds retained messages of the past, unless their topics have newer ones. Does not try again when the connection breaks.
     *
     * @param messages at most 1000; together at most as large as a single message may be
     * @return the versions that the topics have now, in the order of the messages
     */
    public CompletionStage<List<RetainedVersion>> restoreAsync(List<RetainedMessage> messages) {
        RestoreCall call = new RestoreCall(messages);
        restores.add(call);
        call.whenComplete((versions, failure) -> restores.remove(call));
        if (closed.isDone() || !loop.run(() -> restore(call))) {
            call.completeExceptionally(new NexusdException(Reason.CLOSED, "the client is closed"));
        }
        return loop.stages().relay(call, new RestoreCall.Stage());
    }

    private void restore(RestoreCall call) {
        if (connection().phase() == ConnectionState.Phase.CLOSED) {
            call.completeExceptionally(new NexusdException(Reason.CLOSED, "the client is closed"));
        } else {
            connections.whenConnected(call, call::send);
            loop.runUnlessDone(
                    call,
                    settings.timeoutMs(),
                    () -> call.completeExceptionally(new NexusdException(
                            Reason.UNAVAILABLE,
                            "no answer within " + settings.timeoutMs() + " ms; last state: " + connection())));
        }
    }

    /** Returns a topic, or a filter, whose messages are objects. */
    public <T> TypedTopic<T> topic(String topic, Codec<T> codec) {
        return new TypedTopic<>(this, topic, codec);
    }

    /** Completes when there is a connection for the first time. Fails if the client is closed before, or with {@link ClientBuilder#failFast}. */
    public CompletionStage<Void> connected() {
        return connectedStage.minimalCompletionStage();
    }

    /** The state of the connection at this moment. */
    public ConnectionState connection() {
        return connections.state();
    }

    public ClientStatistics statistics() {
        return counters.snapshot(outbox::accepted);
    }

    /** Closes the client as {@link #closeAsync}, and waits for it, except on threads that the client itself needs. */
    @Override
    public void close() {
        awaitEnd(end(false));
    }

    /**
     * Ends all subscriptions, lets running handlers finish within {@link ClientBuilder#closeTimeout}, sends the messages that are in the outbox, for
     * up to 5 seconds, and closes the connection. For a handler, which cannot wait for itself, it completes when the outbox is sent; the rest
     * follows when the handler returns.
     */
    public CompletionStage<Void> closeAsync() {
        return loop.stages().relay(end(false));
    }

    /** Closes the client as {@link #drainAsync}, and waits for it as {@link #close} does. */
    public void drain() {
        awaitEnd(end(true));
    }

    /** As {@link #closeAsync}, with {@link Subscription#drainAsync} for each subscription. */
    public CompletionStage<Void> drainAsync() {
        return loop.stages().relay(end(true));
    }

    private void awaitEnd(CompletionStage<Void> ending) {
        if (!loop.isCurrent()) {
            loop.await(() -> ending);
        }
    }

    private CompletionStage<Void> end(boolean drains) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        closed.thenRun(() -> result.complete(null));
        if (subscriptions.isHandling()) {
            loop.run(() -> publisher.flush(CLOSE_WITHIN_MS, () -> result.complete(null)));
        }
        if (!closing.compareAndSet(false, true)) {
            return result;
        }
        // Watchers should stop sending work to this client before its handlers end.
        loop.run(retained::withdrawAll);
        if (drains) {
            loop.run(() -> subscriptions.drain(this::disconnect));
        } else {
            subscriptions.stopHandlers();
            loop.run(() -> subscriptions.close(this::disconnect));
        }
        return result;
    }

    private void disconnect() {
        retained.end(new NexusdException(Reason.CLOSED, "the client is closed"));
        jobs.end(new NexusdException(Reason.CLOSED, "the client is closed"));
        outbox.close();
        requests.end(new NexusdException(Reason.CLOSED, "the client was closed before the reply"));
        publisher.flush(CLOSE_WITHIN_MS, () -> {
            publisher.finish();
            connections.close(this::closed);
        });
    }

    private void discarded(PendingPublish old) {
        counters.failed();
        old.completeExceptionally(
                new NexusdException(Reason.DISCARDED, "the message was discarded from the full outbox"));
    }

    /** Ends everything for which a connection is needed. */
    private void failed(String reason) {
        NexusdException failure = new NexusdException(Reason.UNAVAILABLE, reason);
        connected.completeExceptionally(failure);
        outbox.close();
        subscriptions.end(failure);
        publisher.close(Reason.UNAVAILABLE, reason);
        requests.end(failure);
        retained.end(failure);
        jobs.end(failure);
        restores.forEach(call -> call.completeExceptionally(failure));
    }

    private void closed() {
        publisher.close(Reason.CLOSED, "the client was closed before the message was sent");
        restores.forEach(
                call -> call.completeExceptionally(new NexusdException(Reason.CLOSED, "the client was closed")));
        connected.completeExceptionally(new NexusdException(Reason.CLOSED, "the client was closed"));
        threads.close();
        loop.close()
                .onComplete(done ->
                        loop.callbacks().close().runAfterBoth(loop.stages().close(), () -> closed.complete(null)));
    }

    Callbacks callbacks() {
        return loop.callbacks();
    }

    /** The failure itself, without the exception that a stage adds. */
    static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
