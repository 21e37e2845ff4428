package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_GRPC;

import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.model.Position;
import java.util.List;
import java.util.Optional;

/** How subscriptions get the messages that they have missed from the logs of the origins. */
public final class Recovery {
    /** Requests the origins that a resumed subscription has to read. On a node that has just started, the reply waits for its peers. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Survey, Surveyed> SURVEY = Query.patient("recovery.survey");

    /** Reads a page of a log, wherever it is. A subscription has one request in flight for each origin. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Read, Found> READ = Query.patient("recovery.read");

    /** Messages of an origin may be missing. In order with DELIVER, so it precedes every later message of that origin. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Interrupted> INTERRUPTED = new Address<>("recovery.interrupted");

    /** The position before which every message was routed, or announced by INTERRUPTED. Sent every few seconds. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Position> FLOOR = new Address<>("recovery.floor");

    private Recovery() {}

    /**
     * The origins that may have messages after a position.
     *
     * @param isComplete false if the mesh has forgotten one of them
     * @param followsRestart whether the mesh has never met the node of the position, so that its clocks may have differed
     * @param isOwnLogNewer whether the whole log of this node follows the position, whatever its numbers
     * @param unheard the origins with matching topics that a part of the mesh has met late
     */
    public record Surveyed(
            List<String> origins,
            boolean isComplete,
            boolean followsRestart,
            boolean isOwnLogNewer,
            List<Unheard> unheard) {
        public Surveyed {
            origins = List.copyOf(origins);
            unheard = List.copyOf(unheard);
        }
    }

    /**
     * A request for the matching messages of an origin with numbers above {@code after}.
     *
     * @param awayNs for how long the log has been out of reach; 0 while the subscription holds back other messages for it
     * @param isFromStart whether {@code after} is the clock of the mesh when the subscription began, which the origin may not have shared
     * @param isStored whether it is for a stored session
     */
    public record Read(
            String origin,
            List<String> filters,
            long after,
            int maxBytes,
            long awayNs,
            boolean isFromStart,
            boolean isStored) {
        public Read {
            filters = List.copyOf(filters);
        }
    }

    /** How a read has ended. */
    public enum Progress {
        /** The log has to be read again. */
        MORE,
        /** Later messages arrive as they are published. */
        LIVE,
        /** The origin has drained, and has no later messages. */
        SEALED,
        /** The log is out of reach at present. */
        AWAY,
        /** The log cannot be read any more. */
        LOST
    }

    /**
     * The result of a read.
     *
     * @param through the number up to which the log was read; for a lost one the clock of the mesh, or 0 if the loss may recur
     * @param evictedThrough the last matching number that has left the log, or 0
     * @param lostSince for a lost log, the clock before which a report concerned an earlier loss
     * @param hasJumped whether the clock of the origin has jumped forward since the number after which the read began
     */
    public record Found(
            Progress progress,
            List<Envelope> messages,
            long through,
            Optional<Loss> loss,
            long evictedThrough,
            long lostSince,
            boolean hasJumped) {
        public Found {
            messages = List.copyOf(messages);
        }

        /** A result without messages and without a loss. */
        public static Found nothing(Progress progress, long through) {
            return new Found(progress, List.of(), through, Optional.empty(), 0, 0, false);
        }

        public static Found lost(Loss loss, long clock) {
            return lost(loss, clock, 0);
        }

        public static Found lost(Loss loss, long clock, long since) {
            return new Found(Progress.LOST, List.of(), clock, Optional.of(loss), 0, since, false);
        }
    }

    /** A time in which an origin has published, while a part of the mesh raised its floors without hearing it. */
    public record Unheard(String origin, long since, long until) {
        /** Whether a floor may have passed messages of this time that were never offered. */
        public boolean covers(long floor) {
            return since <= floor && floor < until;
        }
    }

    /**
     * An origin of which messages may be missing.
     *
     * @param topics filters that cover these messages
     * @param intactThrough the last number that this node has received from it, 0 for none
     * @param absentSince the clock before it was lost, or 0 if it is new, since the floor may have passed its messages; otherwise the largest number
     * @param isNewTopic whether the origin has only begun to publish on these topics. It may not yet have known a subscription that has just
     *     resumed, whose survey passed over it
     * @param begunAfter the clock before which the subscriptions began that this does not concern, or 0
     * @param unheard the long times in which a part of the mesh has not heard an origin that this node has just met
     */
    public record Interrupted(
            String origin,
            List<String> topics,
            long intactThrough,
            long absentSince,
            boolean isNewTopic,
            long begunAfter,
            List<Unheard> unheard) {
        public Interrupted(String origin, List<String> topics, long intactThrough, long absentSince) {
            this(origin, topics, intactThrough, absentSince, false, 0, List.of());
        }

        public Interrupted {
            topics = List.copyOf(topics);
            unheard = List.copyOf(unheard);
        }

        /** The origin may not know new subscriptions, so what it has forwarded for others says nothing about them. */
        public static Interrupted ofUnconfirmed(String origin, List<String> topics, long begunAfter) {
            return new Interrupted(origin, topics, 0, begunAfter, false, begunAfter, List.of());
        }
    }

    /** The position and the filters of a resumed subscription. */
    public record Survey(Position position, List<String> filters) {
        public Survey {
            filters = List.copyOf(filters);
        }
    }
}
