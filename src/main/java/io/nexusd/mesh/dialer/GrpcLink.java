package io.nexusd.mesh.dialer;

import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Retention;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.HeartbeatExchange;
import io.nexusd.codec.MemberCodec;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.codec.MeshProtocol;
import io.nexusd.codec.MessageSlice;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.LinkFrame;
import io.nexusd.proto.mesh.LinkHeartbeat;
import io.nexusd.proto.mesh.LinkHello;
import io.nexusd.proto.mesh.Members;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.security.ServerPolicy;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.connect.SilenceLimit;
import io.nexusd.transport.connect.SilenceWatch;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.FrameArrays;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A link to a peer: one Link call, which carries numbered batches and heartbeats. Runs on dialer's event
 * loop.
 */
final class GrpcLink implements Link {
    /** For the batches of all links of an event loop. Those of a busy publisher have the size of its reads. */
    private static final ThreadLocal<FrameArrays> ARRAYS = ThreadLocal.withInitial(() -> new FrameArrays(192 * 1024));

    /** Vert.x would take sixteen batches beyond a full window, each of them a copy of its messages in an array of its own. */
    private static final int MAX_UNWRITTEN_BYTES = 2 * Outbox.BATCH_BYTES;

    private static final int MAX_MEMBERS_REQUESTS = 4;
    /** The gossip that may wait behind a full window. */
    private static final int MAX_GOSSIP_BYTES = 4 * 1024 * 1024;
    /** The time in which the peer answers the idle frame by ending the call. */
    private static final long IDLE_END_MS = 2_000;

    private final MeshClient client;
    private final ClientCall call;
    private final Meters meters;
    private final Context context = Vertx.currentContext();
    private final HeartbeatExchange heartbeats = new HeartbeatExchange();
    private final Promise<LinkHello> helloReceived = Promise.promise();
    private final Deque<Promise<KnownMembers>> membersRequests = new ArrayDeque<>();
    private final HeartbeatPace pace = new HeartbeatPace();
    private NodeIdentity peer;
    private LinkHello hello;
    private Listener listener;
    private Optional<ServerPolicy> policy = Optional.empty();
    private Consumer<ServerPolicy> onPolicy = stated -> {};
    private long messageMonoMs;
    private LinkEnd broken;
    private boolean closed;
    private boolean isIdle;
    private boolean hasCarriedMessages;
    private boolean isBalanced;
    private int waitingGossipBytes;
    private long unwrittenBytes;

    private GrpcLink(MeshClient client, ClientCall call, Meters meters) {
        this.client = client;
        this.call = call;
        this.meters = meters;
        call.onMessages(this::onFrames);
        call.onEnd(this::onEnd);
        call.onWritable(() -> {
            waitingGossipBytes = 0;
            if (listener != null) {
                listener.onWritable();
            }
        });
    }

    /**
     * Opens the call and exchanges hellos.
     *
     * @return the link once the peer has answered; fails with a {@link GrpcStatusException}, or because the peer is too old
     */
    static Future<GrpcLink> open(MeshClient client, LocalHeartbeat own, Meters meters) {
        return client.open("Link").compose(call -> {
            GrpcLink link = new GrpcLink(client, call, meters);
            link.write(LinkFrames.hello(own));
            return link.helloReceived.future().map(hello -> {
                PeerConnector.refuseIfOlder(MeshProtocol.problemWith(hello));
                link.hello = hello;
                link.peer = MemberCodec.identity(hello);
                return link;
            });
        });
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

    /** Notes which instance has answered another call on the connection, and returns whether that is the peer. */
    boolean answeredByPeer(String instance) {
        boolean isPeer = instance.equals(peer.id().value());
        isBalanced |= !isPeer;
        return isPeer;
    }

    @Override
    public boolean isBalanced() {
        return isBalanced;
    }

    @Override
    public long topicHash() {
        return hello.getTopicStateHash();
    }

    @Override
    public long lastReceivedSequence() {
        return hello.getLastSequence();
    }

    @Override
    public void listen(Listener newListener) {
        listener = newListener;
        if (broken != null) {
            newListener.onBroken(broken);
        }
    }

    @Override
    public void onPolicy(Consumer<ServerPolicy> handler) {
        onPolicy = handler;
        policy.ifPresent(handler);
    }

    @Override
    public boolean writable() {
        return call.writable() && unwrittenBytes < MAX_UNWRITTEN_BYTES;
    }

    @Override
    public boolean hasCarriedMessages() {
        return hasCarriedMessages;
    }

    @Override
    public void send(Outbox.Batch batch) {
        hasCarriedMessages = true;
        FrameArrays arrays = ARRAYS.get();
        Buffer frames = LinkFrames.batch(batch, System.currentTimeMillis(), System.nanoTime(), arrays);
        Future<Void> written = write(frames);
        arrays.onWrite(frames, written);
        if (!written.isComplete()) {
            int bytes = frames.length();
            unwrittenBytes += bytes;
            written.onComplete(result -> onWritten(bytes));
        }
    }

    private void onWritten(int bytes) {
        boolean wasFull = unwrittenBytes >= MAX_UNWRITTEN_BYTES;
        unwrittenBytes -= bytes;
        if (wasFull && unwrittenBytes < MAX_UNWRITTEN_BYTES) {
            // A write may complete within another one, which the next batch must not overtake.
            context.runOnContext(v -> {
                if (listener != null && !closed && writable()) {
                    listener.onWritable();
                }
            });
        }
    }

    @Override
    public long unwrittenBytes() {
        return unwrittenBytes;
    }

    @Override
    public void send(NoteQueue.Numbered note) {
        write(LinkFrames.note(note));
    }

    @Override
    public void sendGossip(Bytes frame) {
        if (call.writable() || waitingGossipBytes < MAX_GOSSIP_BYTES) {
            waitingGossipBytes += call.writable() ? 0 : frame.size();
            write(LinkFrames.gossip(frame));
        }
    }

    @Override
    public void announceIdle() {
        isIdle = true;
        listener = null;
        write(LinkFrames.idle());
    }

    @Override
    public void sendHeartbeat(LocalHeartbeat heartbeat) {
        beat(heartbeat, false);
    }

    @Override
    public void rest(LocalHeartbeat heartbeat) {
        beat(heartbeat, true);
    }

    @Override
    public boolean expectsSilence() {
        return pace.expectsSilence(messageMonoMs);
    }

    private void beat(LocalHeartbeat heartbeat, boolean rests) {
        // Behind a full window it would arrive late and distort the measured times. The peer's own link to this node
        // carries heartbeats too.
        if (call.writable() && pace.takeDue(rests, heartbeat.beaconIntervalMs(), MonotonicClock.nowMs())) {
            LinkHeartbeat frame = heartbeats.outgoing(heartbeat, System.currentTimeMillis(), System.nanoTime());
            write(LinkFrames.heartbeat(
                    rests ? frame.toBuilder().setResting(true).build() : frame));
        }
    }

    @Override
    public void sendIdentity(LocalHeartbeat own) {
        write(LinkFrames.hello(own));
    }

    @Override
    public void confirmInterest(long revision) {
        write(LinkFrames.interestApplied(revision));
    }

    @Override
    public Future<NodeInterest> fetchInterest() {
        NodeId id = peer.id();
        return client.nodeState().map(state -> {
            messageReceived();
            if (!answeredByPeer(state.getInstanceUuid())) {
                throw new IllegalStateException("another instance answered: " + state.getInstanceUuid());
            }
            return client.interest(id, state);
        });
    }

    @Override
    public Future<KnownMembers> fetchMembers() {
        if (!call.writable()) {
            // A long message blocks the link; a separate call has a stream of its own.
            return client.view(peer)
                    .map(view -> new KnownMembers(view.peers().stream()
                            .map(member -> new KnownMember(
                                    member.peer().id(),
                                    member.peer().name(),
                                    member.peer().mesh()))
                            .toList()));
        }
        if (membersRequests.size() >= MAX_MEMBERS_REQUESTS) {
            return Future.failedFuture("the link is busy");
        }
        Promise<KnownMembers> request = Promise.promise();
        membersRequests.add(request);
        write(LinkFrames.membersRequest());
        SilenceLimit limit = new SilenceLimit(MonotonicClock.nowMs(), MeshClient.SILENCE_MS, 0);
        return SilenceWatch.over(
                Vertx.currentContext().owner(), request, limit, client::activity, "members of " + peer.id());
    }

    @Override
    public Future<Peers> fetchView() {
        return client.view(peer);
    }

    @Override
    public Future<Config> fetchConfig() {
        return client.sharedConfig();
    }

    @Override
    public Future<Retention.Digest> fetchRetainedDigest(List<Long> bucketHashes, int fromBucket) {
        return client.retainedDigest(bucketHashes, fromBucket);
    }

    @Override
    public Future<Retention.Messages> fetchRetained(List<String> topics) {
        return client.retainedMessages(topics);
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
    public void close() {
        closed = true;
        call.halfClose();
        if (isIdle) {
            Vertx.currentContext().owner().setTimer(IDLE_END_MS, timer -> client.close());
        } else {
            client.close();
        }
        membersRequests.forEach(request -> request.tryFail("the link was closed"));
        membersRequests.clear();
    }

    private Future<Void> write(Buffer frames) {
        meters.meshBytesSent(frames.length());
        return call.write(frames);
    }

    private void messageReceived() {
        messageMonoMs = MonotonicClock.nowMs();
    }

    private void onFrames(List<MessageSlice> frames) {
        messageReceived();
        long throughSequence = -1;
        for (MessageSlice bytes : frames) {
            meters.meshBytesReceived(bytes.size());
            LinkFrame frame = bytes.parsedFromNode(LinkFrame.parser());
            switch (frame.getKindCase()) {
                case HELLO -> helloReceived.tryComplete(frame.getHello());
                case ACK -> {
                    throughSequence = Math.max(throughSequence, frame.getAck().getThroughSequence());
                    if (frame.getAck().getReceiptsCount() > 0 && listener != null) {
                        listener.onReceipts(frame.getAck().getReceiptsList());
                    }
                    if (frame.getAck().getNotesThroughSequence() > 0 && listener != null) {
                        listener.onNotesAcknowledged(frame.getAck().getNotesThroughSequence());
                    }
                }
                case HEARTBEAT -> onHeartbeat(frame);
                case POLICY -> {
                    policy = Optional.of(MeshProtoMapper.fromProto(frame.getPolicy()));
                    policy.ifPresent(onPolicy);
                }
                case MEMBERS -> onMembers(frame.getMembers());
                // Other frames are those of a later version, which must not break the link.
                default -> {}
            }
        }
        if (throughSequence >= 0 && listener != null) {
            listener.onAcknowledged(throughSequence);
        }
    }

    private void onHeartbeat(LinkFrame frame) {
        if (listener == null
                || !frame.getHeartbeat()
                        .getBeacon()
                        .getInstanceUuid()
                        .equals(peer.id().value())) {
            return;
        }
        HeartbeatReceived received =
                heartbeats.incoming(frame.getHeartbeat(), System.currentTimeMillis(), System.nanoTime());
        listener.onHeartbeat(received);
    }

    private void onMembers(Members members) {
        Promise<KnownMembers> request = membersRequests.poll();
        if (request == null) {
            return;
        }
        request.tryComplete(MemberCodec.fromProto(members));
    }

    private void onEnd(GrpcStatus status, String text) {
        LinkEnd end = LinkEnd.of(status, text);
        helloReceived.tryFail(new GrpcStatusException(status, end.reason()));
        membersRequests.forEach(request -> request.tryFail("the link broke"));
        membersRequests.clear();
        if (isIdle) {
            client.close();
        } else if (!closed && broken == null) {
            broken = end;
            client.close();
            if (listener != null) {
                listener.onBroken(end);
            }
        }
    }
}
