package io.nexusd.frontend.mqtt;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * The exchanges of QoS 1 and 2 with a client that are not complete, by packet id. The core has their messages, and delivers them again in
 * the same order after a reconnection; each then gets its id back. Does no I/O.
 */
final class PacketIds {
    private static final int MAX_ID = 65_535;

    /** The steps of an exchange. */
    enum State {
        SENT,
        /** It was sent on an earlier connection. */
        INTERRUPTED,
        /** The client has the message, and PUBREL is due or sent. */
        RELEASED
    }

    /** One exchange. */
    static final class Packet {
        final int id;
        final int qos;
        final String messageId;
        State state;
        /** The subscription and its delivery, while the state is {@link State#SENT}. */
        Feed feed;

        long deliveryId;
        /** How it was sent first; null if that was on another node. */
        FilterSet.Match match;

        Packet(int id, int qos, String messageId, State state) {
            this.id = id;
            this.qos = qos;
            this.messageId = messageId;
            this.state = state;
        }
    }

    /** The oldest first. */
    private final Map<Integer, Packet> byId = new LinkedHashMap<>(2);

    private final Deque<Packet> interrupted = new ArrayDeque<>(0);
    /** Their number for each message. A retained one is sent for every SUBSCRIBE. */
    private final Map<String, Integer> interruptedByMessage = new HashMap<>(2);

    private int lastId;
    private IntConsumer watcher = id -> {};

    /** Sets the listener for the id of each exchange that begins, ends or changes here. */
    void watch(IntConsumer newWatcher) {
        watcher = newWatcher;
    }

    /** The number of exchanges that count against the Receive Maximum of the client. */
    int open() {
        return byId.size() - interrupted.size();
    }

    Collection<Packet> all() {
        return byId.values();
    }

    /** Null for an id that is not in use. */
    Packet get(int id) {
        return byId.get(id);
    }

    Packet begin(int qos, String messageId) {
        do {
            lastId = lastId % MAX_ID + 1;
        } while (byId.containsKey(lastId));
        return add(new Packet(lastId, qos, messageId, State.SENT));
    }

    /** Adds an exchange that has begun on another node. */
    Packet add(Packet packet) {
        byId.put(packet.id, packet);
        watcher.accept(packet.id);
        if (packet.state == State.INTERRUPTED) {
            interrupted.add(packet);
            interruptedByMessage.merge(packet.messageId, 1, Integer::sum);
        }
        return packet;
    }

    void end(Packet packet) {
        watcher.accept(packet.id);
        byId.remove(packet.id);
    }

    boolean isInterrupted(String messageId) {
        return !interrupted.isEmpty() && interruptedByMessage.containsKey(messageId);
    }

    /** Continues an exchange as the latest delivery of another subscription. */
    void reassign(Packet packet, Feed feed, long deliveryId) {
        packet.feed = feed;
        packet.deliveryId = deliveryId;
        watcher.accept(packet.id);
        byId.put(packet.id, byId.remove(packet.id));
    }

    /**
     * Returns the interrupted exchange of the next message that the core delivers, or null if the message is new. Then the interrupted
     * ones will not come again, because the client can no longer take them.
     *
     * @param release gets each of those that the client may still count as received
     */
    Packet resume(String messageId, Consumer<Packet> release) {
        Packet begun = interrupted(messageId);
        if (begun != null) {
            forget(begun);
            begun.state = State.SENT;
        }
        while (begun == null && !interrupted.isEmpty()) {
            abandon(interrupted.element().messageId, release);
        }
        return begun;
    }

    private void forget(Packet packet) {
        interrupted.remove(packet);
        interruptedByMessage.computeIfPresent(packet.messageId, (id, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Gives up the interrupted exchange of a message, if there is one.
     *
     * @param release gets it if the client may still count it as received
     */
    void abandon(String messageId, Consumer<Packet> release) {
        Packet packet = interrupted(messageId);
        if (packet != null) {
            forget(packet);
            if (abandon(packet)) {
                release.accept(packet);
            }
        }
    }

    /** The interrupted exchange of a message; null if there is none. */
    Packet interrupted(String messageId) {
        if (isInterrupted(messageId)) {
            for (Packet packet : interrupted) {
                if (packet.messageId.equals(messageId)) {
                    return packet;
                }
            }
        }
        return null;
    }

    /** Notes the end of a connection. The messages of shared subscriptions go to other clients. */
    void interrupt(Predicate<Feed> isShared) {
        List<Packet> packets = List.copyOf(byId.values());
        byId.clear();
        interrupted.clear();
        interruptedByMessage.clear();
        for (Packet packet : packets) {
            boolean isLeft = packet.state == State.SENT && isShared.test(packet.feed);
            packet.feed = null;
            packet.state = isLeft || packet.state == State.RELEASED ? State.RELEASED : State.INTERRUPTED;
            if (packet.state == State.INTERRUPTED || packet.qos == 2) {
                add(packet);
            }
        }
    }

    /** Gives up a message; returns whether its id stays in use until the client has confirmed its release. */
    private boolean abandon(Packet packet) {
        watcher.accept(packet.id);
        packet.state = State.RELEASED;
        if (packet.qos == 1) {
            end(packet);
        }
        return packet.qos == 2;
    }
}
