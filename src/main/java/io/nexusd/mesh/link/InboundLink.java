package io.nexusd.mesh.link;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.PeerConnected;
import io.nexusd.bus.Notes;
import io.nexusd.bus.Routing.Incoming;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.codec.ElementCount;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.HeartbeatExchange;
import io.nexusd.codec.MemberCodec;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.codec.MeshProtocol;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.TransitTime;
import io.nexusd.model.Bytes;
import io.nexusd.model.IpAddress;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.EnvelopeBatch;
import io.nexusd.proto.mesh.InterestApplied;
import io.nexusd.proto.mesh.LinkAck;
import io.nexusd.proto.mesh.LinkFrame;
import io.nexusd.proto.mesh.LinkHeartbeat;
import io.nexusd.proto.mesh.LinkHello;
import io.nexusd.proto.mesh.LinkNote;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.DeclaredSidecars;
import io.nexusd.security.InstanceOwners;
import io.nexusd.security.ServerPolicy;
import io.nexusd.security.SidecarCertificates;
import io.nexusd.security.SidecarRights;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.connect.ConnectionActivity;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.tls.PeerCertificates;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.grpc.common.GrpcStatus;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A link that a peer has opened. Receives its hello, numbered batches and heartbeats; sends the hello of this node, cumulative
 * acknowledgements and heartbeats. Runs on meshapi's event loop.
 */
final class InboundLink {
    private static final Logger LOG = LoggerFactory.getLogger(InboundLink.class);

    private static final long ACTIVITY_REPORT_MS = 500;

    /** Below this round trip, the usual window carries more than 25 MiB in a second. */
    private static final long NEAR_US = 20_000;

    /** The limit for frames other than batches: hellos, heartbeats and queries. */
    private static final int MAX_CONTROL_BYTES = 64 * 1024;

    /** The dependencies shared by all inbound links. {@code holding} has the link of each peer in which messages wait. */
    record Shared(
            Bus bus,
            Meters meters,
            RpcMeters rpcs,
            NodeId self,
            ReceivedSequences sequences,
            InstanceOwners owners,
            Introductions introductions,
            Audit audit,
            Supplier<Access> access,
            Supplier<DeclaredSidecars> sidecars,
            Supplier<LocalHeartbeat> localHeartbeat,
            LongSupplier maxEventBytes,
            Map<NodeId, InboundFlowControl> holding) {}

    private final Shared shared;
    private final ServerCall call;
    private final String fromIp;
    private final String localIp;
    private final InboundFlowControl flowControl;
    private final ConnectionActivity activity;
    private final HeartbeatExchange heartbeats = new HeartbeatExchange();
    private final TransitTime transit = new TransitTime();
    private final BatchReader batches;
    private final DelayedAcks acks;
    private NodeIdentity peer;

    /** Null unless {@link #awaitsIntroduction}. */
    private LinkFrame heldHello;

    /** Null unless the peer is a restricted sidecar. */
    private MessageRights restricted;

    /** Null before the first. */
    private ServerPolicy sentPolicy;

    private long heardMonoMs = MonotonicClock.nowMs();
    private int unroutedBatches;
    private boolean isResting;
    private boolean carriesBulk;
    private boolean isNear;
    /** The last note, until it is acknowledged; otherwise 0. */
    private long unacknowledgedNote;

    private long reportedMonoMs = heardMonoMs;
    private final Set<Meters.Refused> loggedRefusals = EnumSet.noneOf(Meters.Refused.class);

    InboundLink(Shared shared, ServerCall call, String fromIp, String localIp) {
        this.shared = shared;
        this.call = call;
        this.fromIp = fromIp;
        this.localIp = localIp;
        this.flowControl = new InboundFlowControl(shared.bus(), call, true);
        this.batches = new BatchReader(transit, shared.maxEventBytes(), this::onRefused);
        this.acks = new DelayedAcks(
                Vertx.currentContext().owner(),
                ack -> write(LinkFrame.newBuilder().setAck(ack)));
        call.reuseMemory();
        call.onMessages(this::onFrames);
        call.onHalfClose(() -> end(GrpcStatus.OK, ""));
        activity = ConnectionActivity.of(call.connection());
    }

    /** The connection that the link uses. */
    HttpConnection connection() {
        return call.connection();
    }

    /** Whether the peer has stated its identity. */
    boolean hasIdentity() {
        return peer != null;
    }

    /** The peer, null before its hello. */
    NodeId peerId() {
        return peer == null ? null : peer.id();
    }

    /** Reports that parts of a message were received since the given time, unless a complete message has been reported. */
    void reportPartialMessage(long sinceMonoMs, long nowMonoMs) {
        long bytesMonoMs = activity.lastReadMonoMs();
        if (peer != null
                && !peer.id().equals(shared.self())
                && bytesMonoMs > heardMonoMs
                && bytesMonoMs > sinceMonoMs) {
            shared.bus().publish(Links.PEER_ACTIVE, new Links.PeerActive(peer.id(), nowMonoMs - bytesMonoMs));
        }
    }

    void end(GrpcStatus status, String text) {
        acks.stopDelaying();
        call.end(status, text);
    }

    /** Whether the peer wants heartbeats only as answers. */
    boolean isResting() {
        return isResting;
    }

    /** This node is draining. */
    void onDraining() {
        acks.stopDelaying();
    }

    /** Sends a heartbeat. Behind a full window it would arrive late and distort the measured times. */
    void sendHeartbeat(LocalHeartbeat own) {
        if (peer != null && call.writable()) {
            LinkHeartbeat frame = heartbeats.outgoing(own, System.currentTimeMillis(), System.nanoTime());
            write(LinkFrame.newBuilder().setHeartbeat(frame));
        }
    }

    private void onFrames(List<MessageSlice> frames) {
        heardMonoMs = MonotonicClock.nowMs();
        for (MessageSlice bytes : frames) {
            shared.meters().meshBytesReceived(bytes.size());
            if (peer != null && batches.read(bytes)) {
                onBatch(bytes.size());
                reportActivity();
                continue;
            }
            if (peer == null && bytes.size() > MAX_CONTROL_BYTES) {
                throw new GrpcStatusException(
                        GrpcStatus.INVALID_ARGUMENT,
                        "the first frame of a link has " + bytes.size() + " bytes; a hello has at most "
                                + MAX_CONTROL_BYTES);
            }
            LinkFrame frame = kindOf(bytes);
            if (peer == null) {
                onHello(frame);
                continue;
            }
            switch (frame.getKindCase()) {
                case BATCH -> {
                    batches.readIrregular(bytes);
                    onBatch(bytes.size());
                    reportActivity();
                }
                case NOTE -> onNote(frame.getNote());
                case HEARTBEAT -> onHeartbeat(frame.getHeartbeat());
                case HELLO -> onChangedIdentity(frame.getHello());
                case MEMBERS_REQUEST -> onMembersRequest();
                case INTEREST_APPLIED -> onInterestApplied(frame.getInterestApplied());
                case GOSSIP -> onGossip(Bytes.wrap(frame.getGossip().toByteArray()));
                case IDLE -> call.end(GrpcStatus.OK, "");
                // Other frames are those of a later version, which must not break the link.
                default -> {}
            }
        }
    }

    /** Parses a frame that the batch reader does not accept. For a large batch, only its kind is determined. */
    private LinkFrame kindOf(MessageSlice bytes) {
        if (bytes.size() > MAX_CONTROL_BYTES && ElementCount.of(bytes, LinkFrame.BATCH_FIELD_NUMBER) > 0) {
            return LinkFrame.newBuilder()
                    .setBatch(EnvelopeBatch.getDefaultInstance())
                    .build();
        }
        if (bytes.size() > MAX_CONTROL_BYTES && ElementCount.of(bytes, LinkFrame.NOTE_FIELD_NUMBER) != 1) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT,
                    "a frame that is no batch has " + bytes.size() + " bytes; at most " + MAX_CONTROL_BYTES);
        }
        return bytes.parsedFromNode(LinkFrame.parser());
    }

    private void onHello(LinkFrame frame) {
        if (frame.getKindCase() != LinkFrame.KindCase.HELLO) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT, "the first frame of a link must be hello, not " + frame.getKindCase());
        }
        LocalHeartbeat own = shared.localHeartbeat().get();
        if (own == null) {
            throw new GrpcStatusException(GrpcStatus.UNAVAILABLE, "this node is starting; try again");
        }
        if (own.heartbeat().leaving()) {
            throw new GrpcStatusException(GrpcStatus.UNAVAILABLE, "this node is draining");
        }
        LinkHello hello = frame.getHello();
        String cluster = own.self().clusterId();
        if (!hello.getClusterId().equals(cluster)) {
            throw new GrpcStatusException(
                    GrpcStatus.FAILED_PRECONDITION,
                    "the node '" + own.self().name() + "' is in cluster '" + cluster + "', the dialing one in cluster '"
                            + SafeText.of(hello.getClusterId()) + "'");
        }
        NodeIdentity stated = identity(hello);
        MeshProtocol.problemWith(hello).ifPresent(problem -> {
            throw new GrpcStatusException(GrpcStatus.FAILED_PRECONDITION, problem);
        });
        verify(stated);
        // A node that dials itself must learn that, and does so from one of its own addresses.
        if (!shared.introductions().admits(stated.id())
                && !(stated.id().equals(shared.self()) && fromIp.equals(localIp))) {
            heldHello = frame;
            return;
        }
        heldHello = null;
        peer = stated;
        write(LinkFrame.newBuilder()
                .setHello(MemberCodec.hello(own)
                        .setLastSequence(shared.sequences().last(peer.id()))));
        applyAccess();
        if (!peer.id().equals(shared.self())) {
            LOG.debug("link accepted peer={} name={} from={}", peer.id(), peer.name(), fromIp);
            shared.bus()
                    .publish(Links.PEER_CONNECTED, new PeerConnected(peer, fromIp, hello.getTopicStateHash(), localIp));
            sendHeartbeat(own);
        }
    }

    /** Whether the hello waits until a member names its sender. A new node often dials a sidecar before the sidecar has heard of it. */
    boolean awaitsIntroduction() {
        return heldHello != null;
    }

    /** Answers a waiting hello, if its sender is admitted by now. */
    void onIntroduction() {
        try {
            onHello(heldHello);
        } catch (GrpcStatusException e) {
            end(e.status(), e.getMessage());
        }
    }

    /** Whether this is an accepted link of another node on the host of an address, which is host:port. */
    boolean isPeerAt(String address) {
        return peer != null
                && address.startsWith(fromIp.contains(":") ? "[" + IpAddress.canonical(fromIp) + "]:" : fromIp + ":");
    }

    private void verify(NodeIdentity stated) {
        shared.owners()
                .admit(
                        stated,
                        PeerCertificates.of(call.connection()),
                        shared.sidecars().get())
                .ifPresent(problem -> {
                    shared.audit().refusedNode(fromIp, problem);
                    throw new GrpcStatusException(GrpcStatus.FAILED_PRECONDITION, problem);
                });
    }

    /** Applies the present access rules to a restricted peer, and sends them from a server to a sidecar. */
    void applyAccess() {
        if (peer == null) {
            return;
        }
        // Its name may have been declared to be that of a sidecar since the hello.
        Optional<String> problem = SidecarCertificates.problemWith(
                peer, PeerCertificates.of(call.connection()), shared.sidecars().get());
        if (problem.isPresent()) {
            end(GrpcStatus.FAILED_PRECONDITION, problem.get());
            return;
        }
        Access access = shared.access().get();
        if (peer.isRestricted()) {
            restricted = new MessageRights(
                    peer.id(), new SidecarRights(peer.principal(), fromIp, access, shared.audit()::refused));
        }
        if (peer.isSidecar() && shared.localHeartbeat().get().self().isServer()) {
            ServerPolicy policy = ServerPolicy.of(access);
            if (!policy.equals(sentPolicy)) {
                sentPolicy = policy;
                write(LinkFrame.newBuilder().setPolicy(MeshProtoMapper.toProto(policy)));
            }
        }
    }

    /** The name or the address of the peer has changed; the link stays. */
    private void onChangedIdentity(LinkHello hello) {
        NodeIdentity changed = identity(hello);
        if (changed.id().equals(peer.id()) && changed.clusterId().equals(peer.clusterId())) {
            verify(changed);
            peer = changed;
            shared.bus()
                    .publish(Links.PEER_CONNECTED, new PeerConnected(peer, fromIp, hello.getTopicStateHash(), localIp));
        }
    }

    private static NodeIdentity identity(LinkHello hello) {
        try {
            return MemberCodec.identity(hello);
        } catch (IllegalArgumentException e) {
            throw new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, "hello: " + e.getMessage());
        }
    }

    private void onBatch(int bytes) {
        int count = batches.count();
        long first = batches.firstSequence();
        if (first < 1 || count == 0) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT,
                    "a batch needs a first_sequence of 1 or more and an envelope; it has " + first + " and " + count);
        }
        long nowNs = System.nanoTime();
        int duplicates = shared.sequences().duplicates(peer.id(), first, count);
        List<Incoming> messages = batches.messages(duplicates, nowNs);
        if (restricted != null) {
            messages = restricted.admitted(messages);
        }
        // The messages count as received from now on, also for a newer link of the same peer. They are acknowledged
        // once they are routed.
        shared.sequences().record(peer.id(), first, count);
        boolean ackMayWait = batches.ackMayWait();
        unroutedBatches++;
        InboundFlowControl earlier =
                shared.holding().isEmpty() ? null : shared.holding().get(peer.id());
        if (earlier != null && !earlier.equals(flowControl)) {
            shared.holding().remove(peer.id());
            earlier.flush();
        }
        flowControl.route(new PeerMessages(messages), bytes, received -> {
            if (ackMayWait && received.receipts().isEmpty()) {
                acks.sendSoon(first + count - 1, bytes);
            } else {
                acks.send(first + count - 1, received.receipts());
            }
            unroutedBatches--;
            if (unroutedBatches == 0) {
                shared.holding().remove(peer.id(), flowControl);
            }
            acknowledgeNotes(0);
            shared.rpcs().ended(RpcMeters.LINK_BATCH, GrpcStatus.OK, nowNs);
        });
        if (flowControl.isHolding()) {
            shared.holding().put(peer.id(), flowControl);
        }
    }

    private void onNote(LinkNote note) {
        long sequence = note.getSequence();
        int bytes = note.getNote().size();
        if (bytes > MAX_CONTROL_BYTES && !isNear && !carriesBulk) {
            // Handovers and snapshots have deadlines. Messages are not worth the further frames.
            carriesBulk = true;
            call.widenWindow();
        }
        unacknowledgedNote = sequence;
        if (shared.sequences().record(peer.id(), sequence, 1) == 0) {
            flowControl.route(
                    new Notes.Encoded(
                            peer.id(),
                            Bytes.wrap(note.getNote().toByteArray()),
                            restricted == null ? "" : peer.principal()),
                    routed -> onNoteRouted(sequence, bytes));
        }
        reportActivity();
    }

    /** Acknowledgements are cumulative, so that of a note must not precede the receipts of an earlier batch. */
    private void acknowledgeNotes(int bytes) {
        if (unacknowledgedNote != 0 && unroutedBatches == 0) {
            acks.sendSoon(unacknowledgedNote, bytes);
            unacknowledgedNote = 0;
        }
    }

    private void onNoteRouted(long sequence, int bytes) {
        acknowledgeNotes(bytes);
        // The peer would keep every note until a slow subscriber has caught up.
        if (unacknowledgedNote != 0) {
            write(LinkFrame.newBuilder().setAck(LinkAck.newBuilder().setNotesThroughSequence(sequence)));
        }
    }

    private void onRefused(Meters.Refused reason) {
        shared.meters().refused(reason);
        if (loggedRefusals.add(reason)) {
            LOG.warn(
                    reason == Meters.Refused.OVERSIZED
                            ? "peer sends messages larger than {} bytes, ignoring them; set app.max-payload-bytes to the"
                                    + " same value on every node peer={} name={}"
                            : "peer sends messages on invalid topics (limit of a message is {} bytes), ignoring them"
                                    + " peer={} name={}",
                    shared.maxEventBytes().getAsLong(),
                    peer.id(),
                    peer.name());
        }
    }

    private void onHeartbeat(LinkHeartbeat frame) {
        if (!frame.getBeacon().getInstanceUuid().equals(peer.id().value())
                || peer.id().equals(shared.self())) {
            return;
        }
        try {
            long nowNs = System.nanoTime();
            HeartbeatReceived received = heartbeats.incoming(frame, System.currentTimeMillis(), nowNs);
            long sentNs = BatchReader.sentOnPeersClockNs(frame.getSentMonoUs(), frame.getSentAtMs());
            if (received.roundTripUs().isPresent()) {
                transit.measure(received.roundTripUs().getAsLong() * 1000, sentNs, nowNs);
                isNear = received.roundTripUs().getAsLong() < NEAR_US;
            }
            transit.ofFrame(sentNs, nowNs);
            reportedMonoMs = heardMonoMs;
            shared.bus().publish(Links.HEARTBEAT_RECEIVED, received);
            isResting = frame.getResting();
            answerIfResting();
        } catch (IllegalArgumentException e) {
            throw new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, "heartbeat: " + e.getMessage());
        }
    }

    private void onGossip(Bytes frame) {
        shared.bus().publish(Gossip.RECEIVED, new Gossip.Frame(peer.id(), frame));
        // The frame may be a probe.
        answerIfResting();
    }

    private void answerIfResting() {
        if (isResting) {
            sendHeartbeat(shared.localHeartbeat().get());
        }
    }

    private void onInterestApplied(InterestApplied applied) {
        shared.bus()
                .publish(
                        Links.INTEREST_CONFIRMED,
                        new Links.InterestConfirmed(peer.id(), applied.getInterestRevision()));
    }

    private void reportActivity() {
        if (heardMonoMs - reportedMonoMs >= ACTIVITY_REPORT_MS) {
            reportedMonoMs = heardMonoMs;
            shared.bus().publish(Links.PEER_ACTIVE, new Links.PeerActive(peer.id(), 0));
        }
    }

    private void onMembersRequest() {
        long startedNs = System.nanoTime();
        shared.bus()
                .request(Links.MEMBERS)
                .onSuccess(known -> {
                    write(LinkFrame.newBuilder().setMembers(MemberCodec.toProto(known)));
                    shared.rpcs().ended(RpcMeters.LINK_MEMBERS, GrpcStatus.OK, startedNs);
                })
                .onFailure(e -> call.end(GrpcStatus.UNAVAILABLE, "members are not available: " + e.getMessage()));
    }

    private void write(LinkFrame.Builder frame) {
        Buffer bytes = GrpcFrames.frame(frame.build());
        shared.meters().meshBytesSent(bytes.length());
        call.write(bytes);
    }
}
