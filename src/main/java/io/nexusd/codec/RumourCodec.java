package io.nexusd.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links.KnownMember;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rumour;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.Utf8Order;
import io.nexusd.proto.mesh.GossipFrame;
import io.nexusd.proto.mesh.Member;
import io.nexusd.proto.mesh.ObservedEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The codec of gossip frames. */
public final class RumourCodec {
    private RumourCodec() {}

    /**
     * Encodes rumours into as few frames as their limit allows, in order. A rumour that exceeds a frame on its own is left out, because
     * the receiver would end the link; only the hello of a faulty node can cause one.
     */
    public static List<Bytes> encode(List<Rumour> rumours) {
        List<Bytes> frames = new ArrayList<>(1);
        GossipFrame.Builder frame = GossipFrame.newBuilder();
        int frameBytes = 0;
        for (Rumour rumour : rumours) {
            GossipFrame.Rumour encoded = encode(rumour).build();
            int bytes = CodedOutputStream.computeMessageSize(GossipFrame.RUMOURS_FIELD_NUMBER, encoded);
            if (bytes > Gossip.MAX_FRAME_BYTES) {
                continue;
            }
            if (frameBytes + bytes > Gossip.MAX_FRAME_BYTES) {
                frames.add(Bytes.wrap(frame.build().toByteArray()));
                frame.clear();
                frameBytes = 0;
            }
            frame.addRumours(encoded);
            frameBytes += bytes;
        }
        if (frameBytes > 0) {
            frames.add(Bytes.wrap(frame.build().toByteArray()));
        }
        return frames;
    }

    private static GossipFrame.Rumour.Builder encode(Rumour rumour) {
        GossipFrame.Rumour.Builder out = GossipFrame.Rumour.newBuilder();
        if (rumour instanceof Rumour.OfMember member) {
            return encodeMember(member, out);
        } else if (rumour instanceof Rumour.OfInterest interest) {
            return encodeInterest(interest, out);
        } else if (rumour instanceof Rumour.OfRepair repair) {
            return encodeRepair(repair, out);
        } else if (rumour instanceof Rumour.Probe probe) {
            return out.setProbe(probe.target().value());
        } else if (rumour instanceof Rumour.ProbeResult result) {
            return out.setProbeResult(GossipFrame.ProbeResult.newBuilder()
                    .setInstanceUuid(result.target().value())
                    .setHeard(result.heard()));
        } else if (rumour instanceof Rumour.Await await) {
            return out.setAwait(GossipFrame.Await.newBuilder()
                    .setOrigin(await.origin().value())
                    .setRound(await.round())
                    .setRevision(await.revision())
                    .setRelayed(await.relayed()));
        } else if (rumour instanceof Rumour.Confirmed confirmed) {
            return out.setConfirmed(GossipFrame.Confirmed.newBuilder()
                    .setOrigin(confirmed.origin().value())
                    .setRevision(confirmed.revision())
                    .addAllMembers(
                            confirmed.members().stream().map(NodeId::value).toList()));
        }
        return out.setPing(true);
    }

    private static GossipFrame.Rumour.Builder encodeMember(Rumour.OfMember rumour, GossipFrame.Rumour.Builder out) {
        if (rumour instanceof Rumour.Alive alive) {
            return out.setAlive(GossipFrame.Alive.newBuilder()
                    .setIdentity(MemberCodec.hello(alive.identity()))
                    .setIncarnation(alive.incarnation())
                    .setConfigHash(alive.configHash())
                    .addAllObserved(toProto(alive.observed())));
        } else if (rumour instanceof Rumour.Suspect suspect) {
            return out.setSuspect(GossipFrame.Suspect.newBuilder()
                    .setInstanceUuid(suspect.id().value())
                    .setIncarnation(suspect.incarnation())
                    .setAccuser(suspect.accuser().value()));
        } else if (rumour instanceof Rumour.Dead dead) {
            return out.setDead(GossipFrame.Dead.newBuilder()
                    .setInstanceUuid(dead.id().value())
                    .setIncarnation(dead.incarnation()));
        } else if (rumour instanceof Rumour.Left left) {
            return out.setLeft(GossipFrame.Left.newBuilder()
                    .setInstanceUuid(left.id().value())
                    .setStartedAtMs(left.startedAtMs()));
        }
        Rumour.Named named = (Rumour.Named) rumour;
        return out.setNamed(Member.newBuilder()
                .setInstanceUuid(named.id().value())
                .setName(named.name())
                .setRpcHost(named.mesh().host())
                .setRpcPort(named.mesh().port())
                .addAllObserved(toProto(named.observed())));
    }

    private static GossipFrame.Rumour.Builder encodeInterest(Rumour.OfInterest rumour, GossipFrame.Rumour.Builder out) {
        if (rumour instanceof Rumour.InterestChange change) {
            return out.setInterestChange(GossipFrame.InterestChange.newBuilder()
                    .setInstanceUuid(change.id().value())
                    .setFromRevision(change.fromRevision())
                    .setRevision(change.revision())
                    .setHash(change.hash())
                    .addAllAdded(change.added())
                    .addAllRemoved(change.removed()));
        } else if (rumour instanceof Rumour.InterestOffer offer) {
            return out.setInterestOffer(GossipFrame.InterestOffer.newBuilder()
                    .setInstanceUuid(offer.id().value())
                    .setRevision(offer.revision()));
        } else if (rumour instanceof Rumour.InterestRequest request) {
            return out.setInterestRequest(GossipFrame.InterestRequest.newBuilder()
                    .setInstanceUuid(request.id().value())
                    .setFrom(request.from()));
        }
        Rumour.InterestPage page = (Rumour.InterestPage) rumour;
        return out.setInterestPage(GossipFrame.InterestPage.newBuilder()
                .setInstanceUuid(page.id().value())
                .setRevision(page.revision())
                .setHash(page.hash())
                .setFrom(page.from())
                .setNext(page.next())
                .addAllFilters(page.filters()));
    }

    private static GossipFrame.Rumour.Builder encodeRepair(Rumour.OfRepair rumour, GossipFrame.Rumour.Builder out) {
        if (rumour instanceof Rumour.Digest digest) {
            return out.setDigest(
                    GossipFrame.Digest.newBuilder().setHash(digest.hash()).setOthersHash(digest.othersHash()));
        } else if (rumour instanceof Rumour.Buckets buckets) {
            return out.setBuckets(GossipFrame.Buckets.newBuilder().addAllHashes(buckets.hashes()));
        }
        Rumour.Fingerprints prints = (Rumour.Fingerprints) rumour;
        return out.setFingerprints(GossipFrame.Fingerprints.newBuilder()
                .setBucket(prints.bucket())
                .addAllHashes(prints.hashes())
                .setIsAnswer(prints.isAnswer()));
    }

    /**
     * Decodes a frame, without the rumours of a later version and without invalid filters.
     *
     * @throws IllegalArgumentException for bytes that no valid node sends
     */
    public static List<Rumour> decode(Bytes bytes) {
        try {
            GossipFrame frame = GossipFrame.parser().parseFrom(bytes.array(), bytes.offset(), bytes.size());
            List<Rumour> rumours = new ArrayList<>(frame.getRumoursCount());
            frame.getRumoursList().forEach(rumour -> decode(rumour).ifPresent(rumours::add));
            return rumours;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Optional<Rumour> decode(GossipFrame.Rumour in) {
        return Optional.ofNullable(
                switch (in.getKindCase()) {
                    case ALIVE -> decode(in.getAlive());
                    case SUSPECT ->
                        new Rumour.Suspect(
                                new NodeId(in.getSuspect().getInstanceUuid()),
                                counter(in.getSuspect().getIncarnation()),
                                new NodeId(in.getSuspect().getAccuser()));
                    case DEAD ->
                        new Rumour.Dead(
                                new NodeId(in.getDead().getInstanceUuid()),
                                counter(in.getDead().getIncarnation()));
                    case LEFT ->
                        new Rumour.Left(
                                new NodeId(in.getLeft().getInstanceUuid()),
                                in.getLeft().getStartedAtMs());
                    case NAMED -> decode(in.getNamed());
                    case PROBE -> new Rumour.Probe(new NodeId(in.getProbe()));
                    case PROBE_RESULT ->
                        new Rumour.ProbeResult(
                                new NodeId(in.getProbeResult().getInstanceUuid()),
                                in.getProbeResult().getHeard());
                    case PING -> new Rumour.Ping();
                    case INTEREST_CHANGE -> decode(in.getInterestChange());
                    case INTEREST_OFFER ->
                        new Rumour.InterestOffer(
                                new NodeId(in.getInterestOffer().getInstanceUuid()),
                                counter(in.getInterestOffer().getRevision()));
                    case INTEREST_REQUEST ->
                        new Rumour.InterestRequest(
                                new NodeId(in.getInterestRequest().getInstanceUuid()),
                                below(in.getInterestRequest().getFrom(), Integer.MAX_VALUE));
                    case INTEREST_PAGE -> decode(in.getInterestPage());
                    case AWAIT -> decode(in.getAwait());
                    case CONFIRMED -> decode(in.getConfirmed());
                    case DIGEST ->
                        new Rumour.Digest(
                                in.getDigest().getHash(), in.getDigest().getOthersHash());
                    case BUCKETS -> decode(in.getBuckets());
                    case FINGERPRINTS ->
                        new Rumour.Fingerprints(
                                below(in.getFingerprints().getBucket(), Rumour.Buckets.COUNT),
                                in.getFingerprints().getHashesList(),
                                in.getFingerprints().getIsAnswer());
                    case KIND_NOT_SET -> null;
                });
    }

    private static Rumour decode(GossipFrame.Alive in) {
        return new Rumour.Alive(
                MemberCodec.identity(in.getIdentity()),
                counter(in.getIncarnation()),
                in.getConfigHash(),
                fromProto(in.getObservedList()));
    }

    private static Rumour decode(Member in) {
        return new Rumour.Named(
                new NodeId(in.getInstanceUuid()),
                in.getName(),
                Endpoint.advertised(in.getRpcHost(), in.getRpcPort()),
                fromProto(in.getObservedList()));
    }

    private static Rumour decode(GossipFrame.InterestChange in) {
        return new Rumour.InterestChange(
                new NodeId(in.getInstanceUuid()),
                counter(in.getFromRevision()),
                counter(in.getRevision()),
                in.getHash(),
                filters(in.getAddedList()),
                filters(in.getRemovedList()));
    }

    private static Rumour decode(GossipFrame.InterestPage in) {
        return new Rumour.InterestPage(
                new NodeId(in.getInstanceUuid()),
                counter(in.getRevision()),
                in.getHash(),
                below(in.getFrom(), Integer.MAX_VALUE),
                below(in.getNext(), Integer.MAX_VALUE),
                filters(in.getFiltersList()));
    }

    private static Rumour decode(GossipFrame.Await in) {
        return new Rumour.Await(
                new NodeId(in.getOrigin()), counter(in.getRound()), counter(in.getRevision()), in.getRelayed());
    }

    private static Rumour decode(GossipFrame.Confirmed in) {
        return new Rumour.Confirmed(
                new NodeId(in.getOrigin()),
                counter(in.getRevision()),
                in.getMembersList().stream().map(NodeId::new).toList());
    }

    private static Rumour decode(GossipFrame.Buckets in) {
        if (in.getHashesCount() != Rumour.Buckets.COUNT) {
            throw new IllegalArgumentException(
                    in.getHashesCount() + " hashes of buckets; there are " + Rumour.Buckets.COUNT + " buckets");
        }
        return new Rumour.Buckets(in.getHashesList());
    }

    private static List<String> filters(List<String> filters) {
        for (int i = 1; i < filters.size(); i++) {
            if (Utf8Order.INSTANCE.compare(filters.get(i - 1), filters.get(i)) >= 0) {
                throw new IllegalArgumentException("filter " + i + " of a list is out of order or repeated");
            }
        }
        return filters.stream()
                .filter(filter -> SharedFilter.isShared(filter)
                        ? SharedFilter.of(filter).isPresent()
                        : Topic.problemWithFilter(filter).isEmpty())
                .toList();
    }

    /** A number that grows by one at a time, so that it can always be raised once more. */
    private static long counter(long value) {
        if (value < 0 || value > Long.MAX_VALUE / 2) {
            throw new IllegalArgumentException("counter " + Long.toUnsignedString(value) + " is not below 2^62");
        }
        return value;
    }

    private static int below(int value, int limit) {
        if (value < 0 || value >= limit) {
            throw new IllegalArgumentException(
                    "position " + Integer.toUnsignedString(value) + " is not below " + limit);
        }
        return value;
    }

    private static List<ObservedEndpoint> toProto(List<Endpoint> endpoints) {
        return endpoints.stream()
                .map(endpoint -> ObservedEndpoint.newBuilder()
                        .setRpcHost(endpoint.host())
                        .setRpcPort(endpoint.port())
                        .build())
                .toList();
    }

    private static List<Endpoint> fromProto(List<ObservedEndpoint> endpoints) {
        return endpoints.stream()
                .limit(KnownMember.MAX_OBSERVED)
                .map(endpoint -> Endpoint.advertised(endpoint.getRpcHost(), endpoint.getRpcPort()))
                .toList();
    }
}
