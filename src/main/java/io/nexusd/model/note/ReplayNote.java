package io.nexusd.model.note;

import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Position;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The notes about origin logs. */
public sealed interface ReplayNote extends Note {
    /**
     * What the sender knows about origins.
     *
     * @param clock its clock of the mesh
     * @param isSparse whether the sender has members that are no neighbours, so that the receiver passes on what is new to it
     * @param forgottenThrough the end of the last origin with messages that the mesh no longer remembers
     */
    record Status(long clock, Occasion occasion, boolean isSparse, List<Fact> facts, long forgottenThrough)
            implements ReplayNote, News {
        public Status(long clock, Occasion occasion, List<Fact> facts, long forgottenThrough) {
            this(clock, occasion, false, facts, forgottenThrough);
        }

        @Override
        public Status asSparse() {
            return new Status(clock, occasion, true, facts, forgottenThrough);
        }
    }

    /** Why a status is sent. */
    enum Occasion {
        NEWS,
        /** The sender forwards messages from now on, and earlier ones may be missing. The facts are all that it knows. */
        GREETING,
        /** The same for a member that is no neighbour, with the facts about the sender alone. */
        INTRODUCTION,
        /** The sender drains, and waits until every member has answered with {@link Aware}. */
        SEAL
    }

    /** The answer to a seal. */
    record Aware() implements ReplayNote {}

    /** The sender has not forwarded some messages. */
    record Hole() implements ReplayNote {}

    /** Requests the matching messages of a log with numbers above {@code after}. */
    record Fetch(long id, String origin, List<String> filters, long after, int maxBytes) implements ReplayNote {}

    /**
     * The answer to a fetch.
     *
     * @param through the page has all matching messages of the log up to this number
     * @param evictedThrough the last matching message that has left the log, 0 for none
     * @param isComplete whether later messages, if there are any, are forwarded as they are published
     */
    record Page(long id, List<Packed> messages, long through, long evictedThrough, boolean isComplete)
            implements ReplayNote {}

    /** A part of what a draining node hands over. Parts are numbered from 0 within an attempt. */
    record Bequest(long attempt, int index, boolean isLast, Estate estate) implements ReplayNote {}

    /** Confirms one part of a bequest. */
    record Inherited(long attempt) implements ReplayNote {}

    /** Asks for the bookmark of a subscription, at the message or the numbers by topic that its application states. */
    record Claim(long id, String key, String lastMessageId, Map<String, Long> lastSequences) implements ReplayNote {}

    /** The answer to a claim. */
    record Claimed(long id, Optional<Bookmark> bookmark) implements ReplayNote {}

    /** Where the log of an origin is, as the sender sees it. */
    enum Whereabouts {
        /** At the sender. */
        HELD,
        /** At a node that the sender reaches. */
        REACHABLE,
        /** At a node that may return. */
        AWAY,
        LOST
    }

    /**
     * What is known about an origin.
     *
     * @param topics filters that cover what it has published; they add to the known ones
     * @param sealedAt the end of its log if it has drained, otherwise 0
     * @param lostAt the clock of the mesh when contact was lost, otherwise 0
     * @param endedAgoMs the time since either
     * @param isSilent whether it may have published on further topics while nobody heard it
     * @param isOlder whether it is a node without a log
     * @param isRefused whether its host has refused a connection
     * @param heirs the nodes that have inherited its log
     * @param isLate whether its log has been kept from its start, because it was late in joining the mesh
     */
    record Fact(
            String origin,
            Whereabouts whereabouts,
            List<String> topics,
            long sealedAt,
            long lostAt,
            long endedAgoMs,
            boolean isSilent,
            boolean isOlder,
            boolean isRefused,
            List<NodeId> heirs,
            boolean isLate) {}

    /**
     * Some of what remains of an origin.
     *
     * @param evicted by filter, the last number that has left its log
     * @param trail the last messages that it delivered, in the order of their arrival
     */
    record Estate(
            String origin,
            List<Packed> blocks,
            Map<String, Long> evicted,
            List<Bookmark> bookmarks,
            List<Step> trail) {}

    /**
     * The position of a subscription whose node has drained, for a client that keeps none.
     *
     * @param key a digest of the principal and the id of the subscription
     * @param lastMessageId the last message that was written to it; empty if the position holds whatever the client states
     * @param madeAt the clock of the mesh at the drain
     */
    record Bookmark(String key, List<String> filters, Position position, String lastMessageId, long madeAt) {
        public Bookmark {
            filters = List.copyOf(filters);
        }
    }

    /**
     * A message of a trail.
     *
     * @param sequence its number on its topic on the drained node
     * @param isAfterCut whether earlier messages on its topic had left the history
     */
    record Step(String messageId, String topic, long sequence, String origin, long number, boolean isAfterCut) {}
}
