package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.ReceivedMessage.Kind;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.sidecar.BackpressureWarning;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription and its stream of events. When the stream ends, it resumes after the last received message, on the same or another daemon,
 * until it is closed. Lives on the event loop of its client.
 */
final class SubscriptionStream implements Subscription, Link.CallHandler, MessageDecoder.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionStream.class);
    private static final long RETRY_MS = 500;
    /** The time for the running handler when a drain has used up its limit. */
    private static final long LAST_HANDLER_MS = 200;

    private final Subscriptions shared;
    private final ClientLoop loop;
    private final Connections connections;
    private final ClientCounters counters;
    private final SubscriptionRequests requests;
    private final Subscribe options;
    private final Handover handover;
    private final Dispatcher dispatcher;
    private final Worker worker;
    private final Backlog backlog;
    private final SeenMessages seen = new SeenMessages();
    private final MeshPosition inMesh = new MeshPosition();
    /** Completes with the first event of the first stream. */
    private final CompletableFuture<Subscription> subscribed = new CompletableFuture<>();

    /** Completes when the daemon does not know the subscription any more. */
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    /** Completes on the event loop when the handlers of the closed subscription have finished, or their time has passed. */
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private volatile String id = "";
    private volatile Informed informed = new Informed(0, 0);
    private boolean closed;
    /** The time at which a drain is over; empty without one. */
    private OptionalLong drainEndMs = OptionalLong.empty();

    private Link link;
    /** Null while there is no stream. */
    private ClientCall call;

    /** Whether the application knows that there is no stream. */
    private boolean interrupted;

    /** The messages and events of one read. */
    private List<Object> read = new ArrayList<>();

    SubscriptionStream(Subscriptions shared, Subscribe options, Handover.Receiver application, Executor executor) {
        this.shared = shared;
        loop = shared.loop();
        connections = shared.connections();
        counters = shared.counters();
        this.options = options;
        id = options.isNamed() ? "" : options.durableId();
        dispatcher =
                new Dispatcher(options, loop, application, executor, counters, () -> loop.run(this::resumeReading));
        handover = dispatcher.handover();
        worker = new Worker(loop, dispatcher.deliveries(), dispatcher.limits());
        backlog = new Backlog(shared, options, dispatcher);
        requests = new SubscriptionRequests(
                shared.settings().clientId(), options, dispatcher.deliveries().concurrency());
    }

    /** Opens the first stream. */
    void start() {
        if (closed) {
            return;
        }
        shared.add(this);
        finished.thenRun(dispatcher.limits()::end);
        // The application may cancel the stage, or limit its time. Nobody else could close the subscription then.
        subscribed.whenComplete((subscription, failure) -> {
            if (failure != null) {
                close();
            }
        });
        connections.whenConnected(subscribed, this::open);
        long limitMs = (long) shared.settings().timeoutMs() + options.awaitInterestMs();
        loop.runUnlessDone(
                subscribed,
                limitMs,
                () -> end(new NexusdException(
                        Reason.UNAVAILABLE,
                        "the subscription did not begin within " + limitMs + " ms; last state: "
                                + connections.state())));
    }

    CompletableFuture<Void> finished() {
        return finished;
    }

    /** Whether the caller is a handler of this subscription. */
    boolean isHandling() {
        return dispatcher.tasks().isCurrent() && !loop.isCurrent();
    }

    CompletionStage<Subscription> subscribed() {
        return subscribed;
    }

    Handover handover() {
        return handover;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public List<String> filters() {
        return options.filters();
    }

    @Override
    public Informed informed() {
        return informed;
    }

    @Override
    public void close() {
        dispatcher.stop();
        loop.run(this::endByApplication);
    }

    @Override
    public CompletionStage<Void> closeAsync() {
        dispatcher.stop();
        return ending(this::endByApplication);
    }

    @Override
    public CompletionStage<Void> drainAsync() {
        return options.isAcknowledged() ? closeAsync() : ending(this::drain);
    }

    private CompletionStage<Void> ending(Runnable action) {
        if (!loop.run(action)) {
            removed.complete(null);
            finished.complete(null);
        }
        return isHandling()
                ? CompletableFuture.completedFuture(null)
                : loop.stages().relay(CompletableFuture.allOf(finished, removed));
    }

    private void endByApplication() {
        end(new NexusdException(Reason.CLOSED, "the subscription was closed"));
    }

    private void drain() {
        if (!subscribed.isDone()) {
            endByApplication();
        } else if (!closed && drainEndMs.isEmpty()) {
            int limitMs = shared.settings().closeTimeoutMs();
            drainEndMs = OptionalLong.of(MonotonicClock.nowMs() + limitMs);
            loop.runUnlessDone(finished, limitMs, this::endByApplication);
            if (call == null) {
                backlog.whenEmpty(this::endByApplication);
            }
            backlog.askForRest(id, () -> call == null || closed ? null : link);
        }
    }

    /** Ends the subscription on the event loop; the daemon forgets it. */
    void end(NexusdException failure) {
        if (closed) {
            return;
        }
        closed = true;
        if (!subscribed.completeExceptionally(failure)) {
            SubscriptionEvent.Ended event = new SubscriptionEvent.Ended(failure);
            if (failure.reason() == Reason.CLOSED) {
                handover.close(event);
            } else {
                handover.add(List.of(event));
            }
        }
        finished.thenRun(() -> shared.remove(this));
        if (options.isAcknowledged()) {
            // The daemon delivers what is not acknowledged at this point to others.
            finished.thenRun(() -> worker.end(this::endStream));
        } else {
            endStream();
        }
        if (failure.reason() == Reason.CLOSED) {
            finished.thenRun(this::reportDiscarded);
            awaitHandlers();
        } else {
            finished.complete(null);
        }
    }

    private void awaitHandlers() {
        dispatcher.stop();
        // Deliveries that are on their way have to be released too.
        resumeReading();
        dispatcher.tasks().finished().thenRun(() -> loop.run(() -> finished.complete(null)));
        int limitMs = shared.settings().closeTimeoutMs();
        long leftMs = drainEndMs.isEmpty()
                ? limitMs
                : Math.max(LAST_HANDLER_MS, drainEndMs.getAsLong() - MonotonicClock.nowMs());
        loop.runUnlessDone(finished, leftMs, () -> {
            loop.callbacks()
                    .run(() -> LOG.warn(
                            "closing without waiting longer for a handler filters={} closeTimeoutMs={}",
                            filters(),
                            limitMs));
            finished.complete(null);
        });
    }

    private void reportDiscarded() {
        if (call == null && finished.isDone() && dispatcher.tasks().isStopped() && shared.reportsDiscards()) {
            backlog.reportDiscarded();
        }
    }

    /** Lets the daemon end the stream. After a cancellation alone, it would keep the subscription for a while. */
    private void endStream() {
        ClientCall stream = call;
        if (stream == null) {
            removed.complete(null);
            return;
        }
        if (id.isEmpty()) {
            stream.cancel();
            removed.complete(null);
            return;
        }
        stream.resume();
        link.call(
                "Unsubscribe",
                GrpcFrames.frame(UnsubscribeRequest.newBuilder()
                        .setSubscriptionId(id)
                        .setPause(!options.durableId().isEmpty())
                        .build()),
                response -> removed.complete(null),
                (status, text) -> {
                    stream.cancel();
                    removed.complete(null);
                });
    }

    /** A worker that is closing still resumes, so that its running handlers keep their jobs. */
    private boolean needsStream() {
        return !closed
                || (!finished.isDone()
                        && !id.isEmpty()
                        && options.isAcknowledged()
                        && !options.group().isEmpty());
    }

    private void open(Link connected) {
        if (needsStream() && drainEndMs.isEmpty()) {
            link = connected;
            link.open(id.isEmpty() ? "Subscribe" : "ResumeSubscribe", this);
        }
    }

    @Override
    public void onOpen(ClientCall opened) {
        if (!needsStream() || drainEndMs.isPresent()) {
            opened.cancel();
            return;
        }
        call = opened;
        call.reuseMemory();
        if (id.isEmpty()) {
            call.write(requests.subscribe());
        } else if (!subscribed.isDone()) {
            call.write(requests.claim(id));
        } else {
            seen.beginReplay();
            call.write(requests.resume(id, inMesh));
        }
        call.halfClose();
    }

    @Override
    public void onMessages(List<MessageSlice> messages) {
        for (MessageSlice message : messages) {
            shared.decoder().decode(message, worker.acknowledger(), this);
        }
        List<Object> elements = read;
        read = new ArrayList<>(elements.size());
        if (!closed && !elements.isEmpty() && handover.add(elements) && call != null && !worker.awaitsCancellations()) {
            call.pause();
        }
    }

    @Override
    public void onMessage(ReceivedMessage message) {
        if (message.deliveryId() == 0) {
            inMesh.received(message);
        }
        // A message that has to be acknowledged is delivered again on purpose.
        if (message.kind() != Kind.LIVE && message.deliveryId() == 0 && seen.isRepeated(message.id())) {
            counters.repeated();
            return;
        }
        if (message.kind() == Kind.LIVE) {
            seen.endReplay();
        }
        seen.add(message.id());
        if (options.isAcknowledged()) {
            if (dispatcher.deliveries().continues(message)) {
                return;
            }
            worker.arrived(message);
        } else {
            counters.received();
            backlog.received();
        }
        read.add(message);
    }

    @Override
    public void onEvent(MessageEvent event) {
        if (event.hasSubscriptionInfo()) {
            onInfo(event.getSubscriptionInfo());
        } else if (!event.getHeartbeat().getPosition().isEmpty()) {
            inMesh.moveTo(event.getHeartbeat().getPosition());
        } else if (event.hasCancelledJobs()) {
            dispatcher.deliveries().cancel(Set.copyOf(event.getCancelledJobs().getDeliveryIdsList()));
        } else if (event.hasGap()) {
            read.add(Gaps.of(options.filters(), SubscriptionEvent.Gap.UNKNOWN, List.of(event.getGap())));
        } else if (event.hasBackpressureWarning()) {
            BackpressureWarning warning = event.getBackpressureWarning();
            counters.dropped(warning.getMessagesDropped() + warning.getMessagesExpired());
            read.add(new SubscriptionEvent.Dropped(
                    warning.getMessagesDropped(), warning.getMessagesExpired(), warning.getReason()));
        }
    }

    private void onInfo(SubscriptionInfo info) {
        boolean resumed = subscribed.isDone();
        id = info.getSubscriptionId();
        inMesh.moveTo(info.getPosition());
        if (options.isAcknowledged() && needsStream()) {
            worker.begin(link, call, info);
        }
        if (!resumed) {
            if (shared.settings().resumes()) {
                connections.stopFailingFast();
            }
            informed = new Informed(info.getMembersTotal(), info.getMembersInformed());
            subscribed.complete(this);
            if (options.durableId().isEmpty()) {
                return;
            }
        } else {
            interrupted = false;
            read.add(new SubscriptionEvent.Resumed(link.daemon().toString()));
        }
        if (info.getGapDetected()) {
            int missed = info.getMissedMessageCount();
            if (missed >= 0) {
                counters.missed(missed);
            }
            read.add(Gaps.of(options.filters(), missed, info.getGapsList()));
        }
    }

    @Override
    public void onEnd(GrpcStatus status, String text, Optional<RefusalCode> code) {
        call = null;
        worker.interrupted(code.equals(Optional.of(RefusalCode.DRAINING)));
        if (closed) {
            reportDiscarded();
            if (needsStream() && Failures.reasonOf(status) == Reason.UNAVAILABLE) {
                loop.runAfter(RETRY_MS, () -> connections.whenConnected(this::open));
            }
            return;
        }
        if (drainEndMs.isPresent()) {
            backlog.whenEmpty(this::endByApplication);
            return;
        }
        if (code.equals(Optional.of(RefusalCode.POSITION)) && !inMesh.token().isEmpty()) {
            // It belongs to another mesh. Without it, the daemon reports a gap.
            inMesh.moveTo("");
            connections.whenConnected(this::open);
            return;
        }
        boolean isBroken = Failures.reasonOf(status) == Reason.UNAVAILABLE;
        if (shared.settings().failsFast() && !(isBroken && shared.settings().resumes() && subscribed.isDone())) {
            end(
                    status == GrpcStatus.OK
                            ? new NexusdException(Reason.REMOVED, "the subscription was removed at the daemon")
                            : Failures.of(status, text, code));
            return;
        }
        boolean begun = subscribed.isDone();
        if (begun && !interrupted) {
            interrupted = true;
            handover.add(List.of(new SubscriptionEvent.Interrupted(text)));
        }
        if (status == GrpcStatus.UNAVAILABLE || (status == GrpcStatus.CANCELLED && link.isLeaving())) {
            connections.whenConnected(this::open);
        } else if (begun && Failures.isTemporary(status)) {
            loop.runAfter(RETRY_MS, () -> connections.whenConnected(this::open));
        } else {
            end(Failures.of(status, text, code));
        }
    }

    private void resumeReading() {
        if (call != null) {
            call.resume();
        }
    }
}
