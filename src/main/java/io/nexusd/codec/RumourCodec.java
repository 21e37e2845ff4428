package io.nexusd.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Gossip;
import io.nexusd.model.Bytes;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.Utf8Order;
import io.nexusd.proto.mesh.GossipFrame;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.ArrayList;
import java.util.List;

/** Packs rumours into frames, and validates them on their arrival. */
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

            int bytes = CodedOutputStream.computeMessageSize(GossipFrame.RUMOURS_FIELD_NUMBER, rumour);
            if (bytes > Gossip.MAX_FRAME_BYTES) {
                continue;
            }
            if (frameBytes + bytes > Gossip.MAX_FRAME_BYTES) {
                frames.add(Bytes.wrap(frame.build().toByteArray()));
                frame.clear();
                frameBytes = 0;
            }
            frame.addRumours(rumour);
            frameBytes += bytes;
        }
        if (frameBytes > 0) {
            frames.add(Bytes.wrap(frame.build().toByteArray()));
        }
        return frames;
    }

    /**
     * Decodes a frame, without the rumours of a later version and without invalid filters.
     *
     * @throws IllegalArgumentException for bytes that no valid node sends
     */
    public static List<Rumour> decode(Bytes bytes) {
        try {
            GossipFrame frame = GossipFrame.parser().parseFrom(bytes.array(), bytes.offset(), bytes.size());
            return frame.getRumoursList().stream()
                    .filter(rumour -> rumour.getKindCase() != Rumour.KindCase.KIND_NOT_SET)
                    .map(RumourCodec::checked)
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Rumour checked(Rumour rumour) {
        switch (rumour.getKindCase()) {
            case ALIVE -> {
                MemberCodec.identity(rumour.getAlive().getIdentity());
                counters(rumour.getAlive().getIncarnation());
            }
            case SUSPECT -> {
                check(rumour.getSuspect().getInstanceUuid(), rumour.getSuspect().getIncarnation());
                check(rumour.getSuspect().getAccuser());
            }
            case DEAD ->
                check(rumour.getDead().getInstanceUuid(), rumour.getDead().getIncarnation());
            case LEFT -> check(rumour.getLeft().getInstanceUuid());
            case PROBE -> check(rumour.getProbe());
            case PROBE_RESULT -> check(rumour.getProbeResult().getInstanceUuid());
            case INTEREST_OFFER ->
                check(
                        rumour.getInterestOffer().getInstanceUuid(),
                        rumour.getInterestOffer().getRevision());
            case INTEREST_REQUEST ->
                check(
                        rumour.getInterestRequest().getInstanceUuid(),
                        rumour.getInterestRequest().getFrom());
            case INTEREST_CHANGE -> {
                GossipFrame.InterestChange change = rumour.getInterestChange();
                check(change.getInstanceUuid(), change.getFromRevision(), change.getRevision());
                GossipFrame.InterestChange.Builder valid = change.toBuilder();
                valid.clearAdded().addAllAdded(filters(change.getAddedList()));
                valid.clearRemoved().addAllRemoved(filters(change.getRemovedList()));
                return Rumour.newBuilder().setInterestChange(valid).build();
            }
            case INTEREST_PAGE -> {
                GossipFrame.InterestPage page = rumour.getInterestPage();
                check(page.getInstanceUuid(), page.getRevision(), page.getFrom(), page.getNext());
                return Rumour.newBuilder()
                        .setInterestPage(page.toBuilder().clearFilters().addAllFilters(filters(page.getFiltersList())))
                        .build();
            }
            case AWAIT -> {
                GossipFrame.Await await = rumour.getAwait();
                check(await.getOrigin(), await.getRound(), await.getRevision());
            }
            case CONFIRMED -> {
                check(rumour.getConfirmed().getOrigin(), rumour.getConfirmed().getRevision());
                NoteRules.nodes(rumour.getConfirmed().getMembersList());
            }
            case BUCKETS ->
                NoteRules.require(
                        rumour.getBuckets().getHashesCount() == Gossip.BUCKETS, "a bucket has no hash, or two");
            case FINGERPRINTS -> {
                int bucket = rumour.getFingerprints().getBucket();
                NoteRules.require(bucket >= 0 && bucket < Gossip.BUCKETS, "a bucket is out of range");
            }
            default -> {}
        }
        return rumour;
    }

    private static void check(String node, long... counters) {
        NoteRules.node(node);
        counters(counters);
    }

    /** Numbers that grow by one at a time, so that each can always be raised once more. */
    private static void counters(long... values) {
        for (long value : values) {
            NoteRules.require(value >= 0 && value <= Long.MAX_VALUE / 2, "a counter or position is out of range");
        }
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
}
