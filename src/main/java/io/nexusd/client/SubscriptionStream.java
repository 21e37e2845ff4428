package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.ReceivedMessage.Kind;
import io.nexusd.codec.MessageSlice;
import io.nexusd.proto.sidecar.BackpressureWarning;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A subscription and its stream of events. When the stream ends, it resumes after the last received message, on the same or another daemon,
 * until it is closed. Lives on the event loop of its client.
 */
final class SubscriptionStream implements Subscription, Link.CallHandler, MessageDecoder.Receiver {
    private static final long RETRY_MS = 500;

    private final Subscriptions shared;
    private final ClientLoop loop;
    private final Connections connections;
    private final ClientCounters counters;
    private final SubscriptionRequests requests;
    private final Subscribe options;
    private final Handover handover;
    private final Position position = new Position();
    private final MeshPosition inMesh = new MeshPosition();
    /** Completes with the first event of the first stream. */
    private final CompletableFuture<Subscription> subscribed = new CompletableFuture<>();

    /** Completes when the daemon does not know the subscription any more. */
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    private volatile String id = "";
    private volatile Informed informed = new Informed(0, 0);
    private boolean closed;
    /** The node of the last stream. One address can lead to several. */
    private String nodeId = "";

    private Link link;
    /** Null while there is no stream. */
    private ClientCall call;

    private Acknowledger acknowledger = Acknowledger.NONE;
    /** Whether the application knows that there is no stream. */
    private boolean interrupted;

    /** The messages and events of one read. */
    private List<Object> read = new ArrayList<>();

    SubscriptionStream(Subscriptions shared, Subscribe options, HandoverFactory handovers) {
        this.shared = shared;
        loop = shared.loop();
        connections = shared.connections();
        counters = shared.counters();
        this.options = options;
        requests = new SubscriptionRequests(shared.settings().clientId(), options);
        id = options.durableId();
        handover = handovers.create(() -> loop.run(this::resumeReading));
    }

    /** Creates the queue to the application. */
    interface HandoverFactory {
        Handover create(Handover.SpaceListener listener);
    }

    /** Opens the first stream. */
    void start() {
        shared.add(this);
        connections.whenConnected(this::open);
        long limitMs = (long) shared.settings().timeoutMs() + options.awaitInterestMs();
        loop.runAfter(limitMs, () -> {
            if (!subscribed.isDone()) {
                end(new NexusdException(
                        Reason.UNAVAILABLE,
                        "the subscription did not begin within " + limitMs + " ms; last state: "
                                + connections.state()));
            }
        });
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
        closeAsync();
    }

    @Override
    public CompletionStage<Void> closeAsync() {
        handover.close(null);
        if (!loop.run(() -> end(new NexusdException(Reason.CLOSED, "the subscription was closed")))) {
            removed.complete(null);
        }
        return removed;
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
        ClientCall stream = call;
        if (stream == null) {
            endAcknowledgements(() -> {});
            removed.complete(null);
        } else {
            // The daemon delivers what is not acknowledged at this point to others.
            endAcknowledgements(() -> endStream(stream));
        }
        shared.remove(this);
    }

    /** Lets the daemon end the stream. After a cancellation alone, it would keep the subscription for a while. */
    private void endStream(ClientCall stream) {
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

    private void open(Link connected) {
        if (!closed) {
            link = connected;
            link.open(id.isEmpty() ? "Subscribe" : "ResumeSubscribe", this);
        }
    }

    @Override
    public void onOpen(ClientCall opened) {
        if (closed) {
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
            position.resumeAt(link.daemon());
            call.write(requests.resume(id, position, inMesh));
        }
        call.halfClose();
    }

    @Override
    public void onMessages(List<MessageSlice> messages) {
        for (MessageSlice message : messages) {
            shared.decoder().decode(message, acknowledger, this);
        }
        List<Object> elements = read;
        read = new ArrayList<>(elements.size());
        if (!closed && !elements.isEmpty() && handover.add(elements) && call != null) {
            call.pause();
        }
    }

    @Override
    public void onMessage(ReceivedMessage message) {
        if (message.deliveryId() == 0) {
            inMesh.received(message);
        }
        // A message that has to be acknowledged is delivered again on purpose.
        if (message.kind() != Kind.LIVE && message.deliveryId() == 0 && position.isRepeated(message)) {
            counters.repeated();
            return;
        }
        if (message.kind() == Kind.LIVE) {
            position.endReplay();
        }
        position.received(message);
        counters.received();
        read.add(message);
    }

    @Override
    public void onEvent(MessageEvent event) {
        if (event.hasSubscriptionInfo()) {
            onInfo(event.getSubscriptionInfo());
        } else if (!event.getHeartbeat().getPosition().isEmpty()) {
            inMesh.moveTo(event.getHeartbeat().getPosition());
        } else if (event.hasGap()) {
            read.add(new SubscriptionEvent.Gap(options.filters(), SubscriptionEvent.Gap.UNKNOWN));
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
        if (!nodeId.equals(info.getNodeId())) {
            nodeId = info.getNodeId();
            position.forgetNumbers();
        }
        if (options.isAcknowledged()) {
            acknowledger = new Acknowledgements(loop, link, id, this::changeConnection);
        }
        if (!resumed) {
            position.beginAt(link.daemon());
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
            if (missed < 0) {
                position.forgetNumbers();
            } else {
                counters.missed(missed);
            }
            read.add(new SubscriptionEvent.Gap(options.filters(), missed));
        }
    }

    @Override
    public void onEnd(GrpcStatus status, String text) {
        call = null;
        endAcknowledgements(() -> {});
        if (closed) {
            return;
        }
        if (status == GrpcStatus.INVALID_ARGUMENT
                && text.startsWith("position")
                && !inMesh.token().isEmpty()) {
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
                            : Failures.of(status, text));
            return;
        }
        boolean begun = subscribed.isDone();
        if (begun && !interrupted) {
            interrupted = true;
            handover.add(List.of(new SubscriptionEvent.Interrupted(text)));
        }
        if (status == GrpcStatus.UNAVAILABLE) {
            connections.whenConnected(this::open);
        } else if (begun && Failures.isTemporary(status)) {
            loop.runAfter(RETRY_MS, () -> connections.whenConnected(this::open));
        } else {
            end(Failures.of(status, text));
        }
    }

    /** Resumes over another connection, because this one takes no acknowledgements. */
    private void changeConnection() {
        if (call != null && link.isLeaving() && !link.isClosed()) {
            call.cancel();
        }
    }

    private void endAcknowledgements(Runnable then) {
        Acknowledger ending = acknowledger;
        acknowledger = Acknowledger.NONE;
        if (ending instanceof Acknowledgements acknowledgements) {
            acknowledgements.end(then);
        } else {
            then.run();
        }
    }

    private void resumeReading() {
        if (call != null) {
            call.resume();
        }
    }
}
