package io.nexusd.mesh.link;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Links;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Surveys;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MemberCodec;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.codec.SurveyRules;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.MeshViewRequest;
import io.nexusd.proto.mesh.MeshViewResponse;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.proto.mesh.NodeStateRequest;
import io.nexusd.proto.mesh.RetainedDigestRequest;
import io.nexusd.proto.mesh.RetainedDigestResponse;
import io.nexusd.proto.mesh.RetainedMessagesRequest;
import io.nexusd.proto.mesh.RetainedMessagesResponse;
import io.nexusd.proto.mesh.SharedConfigRequest;
import io.nexusd.proto.survey.SurveyWire;
import io.nexusd.security.Caller;
import io.nexusd.security.SidecarRights;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;

/**
 * The calls with which a peer synchronizes its retained messages, and fetches the state, membership table and configuration of this node. Runs
 * on meshapi's event loop.
 */
final class MeshQueryCalls {
    private final Bus bus;
    private final CallRights rights;

    MeshQueryCalls(Bus bus, CallRights rights) {
        this.rights = rights;
        this.bus = bus;
    }

    /** Returns the identity of this node and, unless the request excludes it, its interest. */
    Future<NodeState> nodeState(String clusterId, NodeStateRequest request) {
        return bus.request(Links.INTEREST)
                .map(own -> NodeState.newBuilder()
                        .setInstanceUuid(own.id().value())
                        .setTopicStateHash(own.topicHash())
                        .setInterestRevision(own.revision())
                        .setClusterId(clusterId)
                        .setProtocolVersion(NodeIdentity.PROTOCOL_VERSION)
                        .addAllTopics(request.getIdentityOnly() ? List.of() : own.filters())
                        .build());
    }

    /** Returns a page of the versions in the buckets that differ. */
    Future<RetainedDigestResponse> digest(Caller caller, RetainedDigestRequest request) {
        if (request.getBucketHashesCount() != Retention.BUCKETS) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT,
                    "bucket_hashes has " + request.getBucketHashesCount() + " values; it needs " + Retention.BUCKETS);
        }
        int maxVersions = request.getMaxVersions() > 0
                ? Math.min(request.getMaxVersions(), Retention.MAX_VERSIONS)
                : Retention.MAX_VERSIONS;
        int fromBucket = Math.min(Math.max(0, request.getFromBucket()), Retention.BUCKETS);
        return bus.request(
                        Retention.DIGEST,
                        new Retention.DigestWanted(request.getBucketHashesList(), fromBucket, maxVersions))
                .map(digest -> {
                    RetainedDigestResponse.Builder response =
                            RetainedDigestResponse.newBuilder().setNextBucket(digest.nextBucket());
                    Optional<SidecarRights> sidecar = rights.of(caller);
                    digest.versions().stream()
                            .filter(version -> sidecar.isEmpty()
                                    || sidecar.get().mayKnowRetained(version.topic(), version.cleared()))
                            .forEach(version -> response.addVersions(MeshProtoMapper.toProto(version)));
                    return response.build();
                });
    }

    /** Returns retained messages. */
    Future<RetainedMessagesResponse> messages(Caller caller, RetainedMessagesRequest request) {
        if (request.getTopicsCount() > Retention.MAX_TOPICS_ASKED) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT,
                    "topics has " + request.getTopicsCount() + " values; at most " + Retention.MAX_TOPICS_ASKED
                            + " are allowed in one request");
        }
        List<String> topics = rights.of(caller)
                .map(sidecar -> request.getTopicsList().stream()
                        .filter(sidecar::admitsReading)
                        .toList())
                .orElse(request.getTopicsList());
        return bus.request(Retention.MESSAGES, new Retention.MessagesWanted(topics))
                .map(messages -> {
                    long nowNs = System.nanoTime();
                    RetainedMessagesResponse.Builder response = RetainedMessagesResponse.newBuilder();
                    messages.envelopes()
                            .forEach(envelope -> response.addEnvelopes(MeshProtoMapper.aged(envelope, nowNs)));
                    return response.build();
                });
    }

    /** Returns the membership table of this node. */
    Future<MeshViewResponse> meshView(Caller caller, MeshViewRequest request) {
        return bus.request(Membership.PEERS).compose(peers -> {
            long nowMs = System.currentTimeMillis();
            MeshViewResponse.Builder response = MeshViewResponse.newBuilder()
                    .setInstanceUuid(peers.self().id().value());
            peers.peers().forEach(peer -> response.addMembers(MeshProtoMapper.toProto(peer, nowMs)));
            return request.getWithSeeds()
                    ? bus.request(Links.SEEDS)
                            .map(seeds -> response.setHasSeeds(seeds.areConfigured())
                                    .addAllSeeds(MemberCodec.toProto(seeds.endpoints()))
                                    .build())
                    : Future.succeededFuture(response.build());
        });
    }

    /** Returns the answers of this node and of those to which it passes the question. */
    Future<SurveyWire.Answer> survey(Caller caller, SurveyWire.Question request) {
        return bus.request(Surveys.ASKED, SurveyRules.checked(request));
    }

    /** Returns the configuration of this node, where it should be the same on all nodes. */
    Future<SurveyWire.Config> sharedConfig(Caller caller, SharedConfigRequest request) {
        return bus.request(Configuration.SHARED);
    }
}
