package io.nexusd.mesh.dialer.compat;

import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Retention;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.codec.MessageSlice;
import io.nexusd.mesh.dialer.Link;
import io.nexusd.mesh.dialer.LinkEnd;
import io.nexusd.mesh.dialer.MeshClient;
import io.nexusd.mesh.dialer.Outbox;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Envelope;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Topic;
import io.nexusd.proto.mesh.Ack;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntSupplier;

/**
 * A link to a peer of protocol version 1. Messages are sent over a PushMessageStream with an Ack for each, or in consecutive
 * PushMessage calls if the peer does not know the stream. The peer shows by beacons that it is alive; when none are received, its
 * state is polled. Runs on dialer's event loop.
 */
public final class V1Link implements Link {
    /** The most messages without an Ack. Further ones remain in the outbox. */
    private static final int WINDOW = 4096;

    private static final int WRITE_BYTES = 256 * 1024;

    private final MeshClient client;
    private final NodeIdentity peer;
    private final long topicHash;
    private final List<Envelope> retained;
    private final IntSupplier beaconIntervalMs;
    private final Meters meters;
    /** Sequence numbers of the messages without an Ack, oldest first. */
    private final Deque<Long> unacknowledged = new ArrayDeque<>();

    private final Deque<Outbox.Entry> singleCalls = new ArrayDeque<>();
    private ClientCall stream;
    private boolean streamUnsupported;
    private boolean calling;
    private Listener listener;
    private Buffer unwritten = Buffer.buffer();
    private long messageMonoMs;
    private long beaconMonoMs;
    private boolean polling;
    private LinkEnd broken;
    private boolean closed;

    private V1Link(
            MeshClient client,
            NodeIdentity peer,
            long topicHash,
            List<Envelope> retained,
            IntSupplier beaconIntervalMs,
            Meters meters) {
        this.retained = retained;
        this.client = client;
        this.peer = peer;
        this.topicHash = topicHash;
        this.beaconIntervalMs = beaconIntervalMs;
        this.meters = meters;
        messageMonoMs = MonotonicClock.nowMs();
        client.onClosed(() -> breakLink("connection closed"));
    }

    /**
     * Opens the stream to a peer.
     *
     * @param state the state that the peer has sent, with its identity
     */
    public static Future<V1Link> open(
            MeshClient client, NodeState state, String ownCluster, IntSupplier beaconIntervalMs, Meters meters) {
        NodeIdentity peer = new NodeIdentity(
                new NodeId(state.getInstanceUuid()),
                state.getClusterId().isEmpty() ? ownCluster : state.getClusterId(),
                "",
                client.peer(),
                0,
                1,
                "",
                0);
        long hash = client.interest(peer.id(), state).topicHash();
        List<Envelope> retained = retainedOf(state);
        V1Link link = new V1Link(client, peer, hash, retained, beaconIntervalMs, meters);
        return client.open("PushMessageStream").map(call -> {
            link.stream = call.onMessages(link::onAcks).onEnd(link::onStreamEnd);
            call.onWritable(link::onWritable);
            return link;
        });
    }

    /** Extracts the retained messages from a state, without those on invalid topics. */
    private static List<Envelope> retainedOf(NodeState state) {
        long nowNs = System.nanoTime();
        return state.getRetainedMessagesMap().values().stream()
                .filter(envelope -> Topic.problemWithTopic(envelope.getTopic()).isEmpty())
                .map(envelope -> MeshProtoMapper.fromV1Peer(envelope, nowNs))
                .toList();
    }

    @Override
    public NodeIdentity peer() {
        return peer;
    }

    @Override
    public Endpoint dialed() {
        return client.peer();
    }

    @Override
    public String localIp() {
        return client.localIp();
    }

    @Override
    public Optional<MeshClient> client() {
        return Optional.of(client);
    }

    @Override
    public long topicHash() {
        return topicHash;
    }

    @Override
    public long lastReceivedSequence() {
        return 0;
    }

    @Override
    public void listen(Listener newListener) {
        listener = newListener;
        if (broken != null) {
            newListener.onBroken(broken);
        }
    }

    @Override
    public boolean writable() {
        return broken == null
                && unacknowledged.size() < WINDOW
                && (streamUnsupported ? singleCalls.isEmpty() : stream.writable());
    }

    @Override
    public void send(Outbox.Batch batch) {
        long sequence = batch.firstSequence();
        for (Outbox.Entry entry : batch.entries()) {
            unacknowledged.add(sequence++);
            if (streamUnsupported) {
                singleCalls.add(entry);
            } else {
                byte[] prefix = new byte[GrpcFrames.PREFIX_BYTES];
                GrpcFrames.writePrefix(prefix, 0, entry.encoded.size());
                unwritten.appendBytes(prefix).appendBytes(entry.encoded.toByteArray());
            }
        }
        if (unwritten.length() >= WRITE_BYTES) {
            flush();
        }
    }

    @Override
    public void flush() {
        if (unwritten.length() > 0) {
            meters.meshBytesSent(unwritten.length());
            stream.write(unwritten);
            unwritten = Buffer.buffer();
        }
        callNext();
    }

    @Override
    public void sendHeartbeat(LocalHeartbeat heartbeat) {
        if (!polling && MonotonicClock.nowMs() - beaconMonoMs > 2L * beaconIntervalMs.getAsInt()) {
            polling = true;
            client.nodeState().onComplete(result -> {
                polling = false;
                if (result.succeeded() && broken == null) {
                    onState(result.result());
                }
            });
        }
    }

    @Override
    public void sendIdentity(LocalHeartbeat own) {
        // Protocol version 1 has no message for this; beacons carry the address.
    }

    @Override
    public Future<NodeInterest> fetchInterest() {
        return client.nodeState().map(state -> {
            messageMonoMs = MonotonicClock.nowMs();
            return client.interest(peer.id(), state);
        });
    }

    @Override
    public Future<KnownMembers> fetchMembers() {
        return Future.failedFuture("a peer of protocol version 1 does not state its members");
    }

    @Override
    public Future<Peers> fetchView() {
        return Future.failedFuture("the peer speaks protocol version 1, which has no membership view");
    }

    @Override
    public Future<Retention.Digest> fetchRetainedDigest(List<Long> bucketHashes, int fromBucket) {
        return Future.failedFuture("a peer of protocol version 1 sends retained messages only with its state");
    }

    @Override
    public Future<Retention.Messages> fetchRetained(List<String> topics) {
        return Future.failedFuture("a peer of protocol version 1 sends retained messages only with its state");
    }

    @Override
    public List<Envelope> retained() {
        return retained;
    }

    @Override
    public long lastMessageMonoMs() {
        return messageMonoMs;
    }

    @Override
    public long lastReadMonoMs() {
        return Math.max(messageMonoMs, client.activity().lastReadMonoMs());
    }

    @Override
    public void beaconReceived() {
        beaconMonoMs = MonotonicClock.nowMs();
        messageMonoMs = beaconMonoMs;
    }

    @Override
    public void close() {
        closed = true;
        if (stream != null) {
            stream.halfClose();
        }
        client.close();
    }

    private void onState(NodeState state) {
        if (!state.getInstanceUuid().equals(peer.id().value())) {
            breakLink("another instance answered: " + state.getInstanceUuid());
            return;
        }
        messageMonoMs = MonotonicClock.nowMs();
        long hash = client.interest(peer.id(), state).topicHash();
        Heartbeat heartbeat = new Heartbeat(
                peer.id(), peer.clusterId(), peer.mesh(), 0, hash, 0, System.currentTimeMillis(), 1, false);
        if (listener != null) {
            listener.onHeartbeat(
                    new HeartbeatReceived(heartbeat, 0, OptionalLong.empty(), OptionalLong.empty(), 0, 0, 0));
        }
    }

    private void onAcks(List<MessageSlice> acks) {
        messageMonoMs = MonotonicClock.nowMs();
        int refused = 0;
        long through = 0;
        for (MessageSlice bytes : acks) {
            meters.meshBytesReceived(bytes.size());
            Long sequence = unacknowledged.poll();
            if (sequence == null) {
                breakLink("unexpected Ack");
                return;
            }
            refused += succeeded(bytes) ? 0 : 1;
            through = sequence;
        }
        if (listener != null) {
            listener.onAcknowledged(through, refused);
            onWritable();
        }
    }

    private static boolean succeeded(MessageSlice ack) {
        try {
            return ack.parsed(Ack.parser()).getSuccess();
        } catch (GrpcStatusException e) {
            return false;
        }
    }

    private void onStreamEnd(GrpcStatus status, String text) {
        if (status == GrpcStatus.UNIMPLEMENTED && !closed) {
            streamUnsupported = true;
            unacknowledged.clear();
            unwritten = Buffer.buffer();
            if (listener != null) {
                listener.onResendRequired();
            }
        } else {
            breakLink(LinkEnd.of(status, text));
        }
    }

    private void callNext() {
        Outbox.Entry entry = calling || broken != null ? null : singleCalls.poll();
        if (entry == null) {
            return;
        }
        calling = true;
        client.unary("PushMessage", MeshProtoMapper.toProto(entry.envelope)).onComplete(result -> {
            calling = false;
            if (result.succeeded()) {
                onAcks(List.of(result.result()));
                callNext();
            } else {
                breakLink(String.valueOf(result.cause().getMessage()));
            }
        });
    }

    private void onWritable() {
        if (listener != null && writable()) {
            listener.onWritable();
        }
    }

    private void breakLink(String reason) {
        breakLink(LinkEnd.failure(reason));
    }

    private void breakLink(LinkEnd end) {
        if (!closed && broken == null) {
            broken = end;
            client.close();
            if (listener != null) {
                listener.onBroken(end);
            }
        }
    }
}
