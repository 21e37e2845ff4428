package io.nexusd.mesh.dialer;

import com.google.protobuf.MessageLite;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Retention;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.codec.MessageSlice;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.Utf8Order;
import io.nexusd.proto.mesh.MeshViewRequest;
import io.nexusd.proto.mesh.MeshViewResponse;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.proto.mesh.NodeStateRequest;
import io.nexusd.proto.mesh.RetainedDigestRequest;
import io.nexusd.proto.mesh.RetainedDigestResponse;
import io.nexusd.proto.mesh.RetainedMessagesRequest;
import io.nexusd.proto.mesh.RetainedMessagesResponse;
import io.nexusd.proto.mesh.SharedConfigRequest;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.security.TlsSettings;
import io.nexusd.transport.connect.ConnectionActivity;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.UnaryCalls;
import io.nexusd.transport.tls.PeerCertificates;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientConnection;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client of the MeshService of one peer, over one connection. Runs on dialer's event loop. */
public final class MeshClient {
    private static final Logger LOG = LoggerFactory.getLogger(MeshClient.class);
    private static final String SERVICE = ServiceNames.path(ServiceNames.MESH, "");

    /** Enough for an interest of 100,000 filters of the maximum length. */
    private static final int MAX_MESSAGE_BYTES = 64 * 1024 * 1024;

    /** A call fails when nothing is read from the connection for this time. */
    static final int SILENCE_MS = 5_000;

    private final MeshConnections.Opened opened;
    private final HttpClientConnection connection;
    private final Endpoint peer;
    private final LogOnce warnings;
    private final ConnectionActivity activity;

    /**
     * Creates the client of a connection.
     *
     * @param warnings shared by all connections, so that each warning about a peer is logged once
     */
    MeshClient(MeshConnections.Opened opened, Endpoint peer, LogOnce warnings) {
        this.opened = opened;
        this.connection = opened.connection();
        this.peer = peer;
        this.warnings = warnings;
        this.activity = ConnectionActivity.of(connection);
    }

    MeshConnections.Opened opened() {
        return opened;
    }

    /** The certificates and rules of the connection; empty without TLS. */
    Optional<TlsSettings> tls() {
        return opened.tls();
    }

    /** The certificate of the peer; empty without TLS. */
    Optional<X509Certificate> certificate() {
        return PeerCertificates.of(connection);
    }

    public Endpoint peer() {
        return peer;
    }

    /** When bytes were last read from the peer. */
    public ConnectionActivity activity() {
        return activity;
    }

    /** The local address of the connection, empty when unknown. */
    public String localIp() {
        String ip = connection.localAddress() == null
                ? null
                : connection.localAddress().hostAddress();
        return ip == null ? "" : ip;
    }

    /** Opens a streaming call. */
    public Future<ClientCall> open(String method) {
        return ClientCall.open(connection, peer, SERVICE + method, MAX_MESSAGE_BYTES);
    }

    /** Makes a unary call. It has no time limit while bytes are received. */
    public Future<MessageSlice> unary(String method, MessageLite request) {
        return new UnaryCalls(connection, peer, MAX_MESSAGE_BYTES)
                .callWhileHeard(SERVICE + method, request, SILENCE_MS);
    }

    /** Fetches the peer's identity and interest. */
    public Future<NodeState> nodeState() {
        return nodeState(NodeStateRequest.newBuilder()
                .setWithoutRetained(true)
                .setWithSharedFilters(true)
                .build());
    }

    /** Fetches the peer's identity and protocol version. */
    Future<NodeState> identity() {
        return nodeState(NodeStateRequest.newBuilder().setIdentityOnly(true).build());
    }

    private Future<NodeState> nodeState(NodeStateRequest request) {
        return unary("GetNodeState", request).map(bytes -> bytes.parsed(NodeState.parser()));
    }

    private static List<String> withoutRepetition(List<String> sorted) {
        boolean repeats = false;
        for (int i = 1; i < sorted.size() && !repeats; i++) {
            repeats = sorted.get(i).equals(sorted.get(i - 1));
        }
        return repeats ? sorted.stream().distinct().toList() : sorted;
    }

    /** Extracts the interest from a state, without invalid and repeated filters. The hash is the one that the peer has sent. */
    public NodeInterest interest(NodeId id, NodeState state) {
        // Nodes of this version send the filters in order, so sorting is cheap; there may be 100,000.
        List<String> sorted = state.getTopicsList().stream()
                .filter(filter -> SharedFilter.isShared(filter)
                        ? SharedFilter.of(filter).isPresent()
                        : Topic.problemWithFilter(filter).isEmpty())
                .sorted(Utf8Order.INSTANCE)
                .toList();
        List<String> valid = withoutRepetition(sorted);
        int ignored = state.getTopicsCount() - valid.size();
        // The peer is asked repeatedly and sends the same filters each time.
        if (ignored > 0 && warnings.firstTime(id, "ignored=" + ignored)) {
            LOG.warn("invalid or repeated filters of peer ignored peer={} filters={}", id, ignored);
        }
        return new NodeInterest(id, valid, state.getTopicStateHash(), state.getInterestRevision());
    }

    /** Fetches a page of the versions in the buckets whose hashes differ. */
    Future<Retention.Digest> retainedDigest(List<Long> bucketHashes, int fromBucket) {
        RetainedDigestRequest request = RetainedDigestRequest.newBuilder()
                .addAllBucketHashes(bucketHashes)
                .setFromBucket(fromBucket)
                .setMaxVersions(Retention.VERSIONS_PER_PAGE)
                .build();
        return unary("RetainedDigest", request).map(bytes -> {
            RetainedDigestResponse response = bytes.parsedFromNode(RetainedDigestResponse.parser());
            return new Retention.Digest(
                    response.getVersionsList().stream()
                            .filter(version ->
                                    Topic.problemWithTopic(version.getTopic()).isEmpty())
                            .map(MeshProtoMapper::fromProto)
                            .toList(),
                    response.getNextBucket());
        });
    }

    /** Fetches the members and the seeds of a node that has no link yet. */
    Future<MeshViewResponse> surroundings() {
        return unary("MeshView", MeshViewRequest.newBuilder().setWithSeeds(true).build())
                .map(bytes -> bytes.parsedFromNode(MeshViewResponse.parser()));
    }

    /** Fetches the membership table of the peer. */
    Future<Peers> view(NodeIdentity peer) {
        return unary("MeshView", MeshViewRequest.getDefaultInstance()).map(bytes -> {
            long nowMs = System.currentTimeMillis();
            return new Peers(
                    peer,
                    bytes.parsedFromNode(MeshViewResponse.parser()).getMembersList().stream()
                            .map(member -> MeshProtoMapper.fromProto(member, nowMs))
                            .toList());
        });
    }

    /** Fetches the values of the peer's configuration that should be the same on all nodes. */
    Future<Config> sharedConfig() {
        return unary("SharedConfig", SharedConfigRequest.getDefaultInstance())
                .map(bytes -> bytes.parsedFromNode(Config.parser()));
    }

    /** Fetches the retained messages on these topics. */
    Future<Retention.Messages> retainedMessages(List<String> topics) {
        RetainedMessagesRequest request =
                RetainedMessagesRequest.newBuilder().addAllTopics(topics).build();
        return unary("RetainedMessages", request).map(bytes -> {
            long nowNs = System.nanoTime();
            return new Retention.Messages(
                    bytes.parsedFromNode(RetainedMessagesResponse.parser()).getEnvelopesList().stream()
                            .filter(aged -> Topic.problemWithTopic(
                                            aged.getEnvelope().getTopic())
                                    .isEmpty())
                            .map(aged -> MeshProtoMapper.fromProto(aged, nowNs))
                            .toList());
        });
    }

    public void close() {
        connection.close();
    }

    public void onClosed(Runnable handler) {
        connection.closeHandler(v -> handler.run());
    }
}
