package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Unheard;
import io.nexusd.model.NodeId;
import io.nexusd.model.TopicCover;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** What this node knows about one origin. {@link Origins} and {@link OriginMerge} change it. */
final class Origin {
    /** Each new element of the cover costs a note to every member. */
    static final int ANNOUNCED_TOPICS = 128;

    private static final int MAX_HEIRS = 64;

    final String id;
    final TopicCover topics = new TopicCover(ANNOUNCED_TOPICS);
    /** The nodes that have its log; two during a handover. */
    final Set<NodeId> holders = new LinkedHashSet<>();

    /** The nodes that have ever inherited its log. Each holds it while it is a member. */
    List<NodeId> heirs = List.of();

    /** The last number that was forwarded to this node. */
    long received;
    /** The end of its log if it has drained, otherwise 0. */
    long sealedAt;
    /** The clock of the mesh when it lost its last holder, 0 while it has one. */
    long lostAt;
    /** See {@link io.nexusd.bus.Recovery.Interrupted#absentSince}. A node of which this one hears for the first time may have run for long. */
    long absentSince;
    /** The time of its first message on the clock of the mesh, 0 for none. */
    long firstAt;
    /** How far its clock has jumped since then. */
    long skippedNs;
    /** The clock of the mesh when its first messages became known after a long partition, or when its clock jumped; otherwise 0. */
    long unheardUntil;

    /** The last time in which the side of this node lacked it for long. See {@link Absences}. */
    Optional<Unheard> absence = Optional.empty();

    /** When its log was last out of reach. */
    long absentNs;

    /** When it last sent a note, or was not expected to. */
    long heardNs;

    /** When it was last in reach on a link of its own; empty if never. */
    OptionalLong linkedNs = OptionalLong.empty();

    long endedNs;
    /** When it last gained or lost a holder. */
    long changedNs;
    /** Until then, subscriptions hold back newer messages, because its log will probably come within reach. */
    long expectedUntilNs;
    /** Until then, another fetched retained message of it is no news. */
    long checkedUntilNs;

    /** Until then it may route by the interest that this node had when it removed it. */
    long outdatedUntilNs;

    /** Until {@link #unconfirmedUntilNs}, it may not know the subscriptions that began after this reading of the clock. */
    long unconfirmedSince;

    long unconfirmedUntilNs;

    /** Whether this node has removed it as failed, and it has not become a member again. */
    boolean isRemoved;

    /** What it has published while it cannot send to this node; otherwise null. */
    TopicCover blocked;

    boolean hasDisk;
    /** Whether it fell silent on an open connection, so that it may have published on topics that it could not announce. */
    boolean isSilent;
    /** The id of the fetch whose answer ends its silence, 0 for none. */
    long question;
    /** Whether its host has refused a connection, so that its process has probably ended. */
    boolean isRefused;

    /** Whether it has not answered a fetch, nor sent a note since. Its own link to this node may be down although this node reaches it. */
    boolean isMute;

    boolean isGivenUp;

    /** Whether another process has taken its address, so that a member which still reaches it is mistaken. */
    boolean isReplaced;

    /** Whether its log has been kept from its start, because it was late in joining the mesh. */
    boolean isLate;
    /** Whether another member's report of it was acted on since it last had a holder. */
    boolean isVouchedFor;

    Origin(String id, long nowNs) {
        this.id = id;
        absentNs = nowNs;
        heardNs = nowNs;
        changedNs = nowNs;
        expectedUntilNs = nowNs;
        checkedUntilNs = nowNs;
        outdatedUntilNs = nowNs;
        unconfirmedUntilNs = nowNs;
    }

    /** Returns whether it was added. */
    boolean addHeir(NodeId heir) {
        boolean isNew = !heirs.contains(heir) && heirs.size() < MAX_HEIRS;
        if (isNew) {
            heirs = Stream.concat(heirs.stream(), Stream.of(heir)).toList();
        }
        return isNew;
    }

    /** A number that its messages are taken not to exceed; the largest one while it runs. */
    long end() {
        return sealedAt > 0 ? sealedAt : isGivenUp ? lostAt : Long.MAX_VALUE;
    }

    /** The time in which floors may have passed its messages. A log that is read {@code byAge} has those that are dated too early. */
    Optional<Unheard> unheard(boolean byAge) {
        return unheardUntil == 0
                ? Optional.empty()
                : Optional.of(new Unheard(id, byAge ? firstAt : firstAt - skippedNs, unheardUntil));
    }

    boolean wasLinkedAfter(long atNs) {
        return linkedNs.isPresent() && linkedNs.getAsLong() - atNs > 0;
    }

    boolean isHeardToItsEnd() {
        return isRefused && !isSilent;
    }

    boolean hasUnknownTopics() {
        return isSilent && sealedAt == 0;
    }

    boolean mayMatch(List<String> filters) {
        return hasUnknownTopics() || topics.highest(filters) > 0;
    }
}
