package io.nexusd.core.replay;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.store.OriginLog;
import io.nexusd.core.store.Store;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.ReplayNote.Bequest;
import io.nexusd.model.note.ReplayNote.Estate;
import io.nexusd.model.note.ReplayNote.Inherited;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Both sides of the handover of logs and bookmarks from a draining node to its heir. A node that drains itself inherits nothing more; the
 * sender learns of its drain and starts again with another one. Does no I/O. Not thread-safe.
 */
final class LogHandover {
    private static final int PART_BYTES = 512 * 1024;
    /** The number of unconfirmed parts. */
    private static final int WINDOW = 4;

    /** The logs of a bequest that is not complete. */
    private static final class Arriving {
        private final Map<String, OriginLog> logs = new LinkedHashMap<>();
        private long attempt;
        private int parts;
    }

    private final NotePeers peers;
    private final Origins origins;
    private final LogStore logs;
    private final Bookmarks bookmarks;
    private final Map<NodeId, Arriving> arriving = new HashMap<>();

    private List<Estate> bookmarkParts = List.of();
    private List<OriginLog> handedLogs = List.of();

    /** The parts that the present heir was not sent yet. Those of a log are copied one by one. */
    private final Deque<Iterator<Estate>> unsent = new ArrayDeque<>();
    /** Null unless this node is handing over. */
    private Consumer<Boolean> onDone;

    private NodeId heir;
    private long attempt;
    private int sent;
    private int confirmed;

    LogHandover(NotePeers peers, Origins origins, LogStore logs, Bookmarks bookmarks) {
        this.peers = peers;
        this.origins = origins;
        this.logs = logs;
        this.bookmarks = bookmarks;
    }

    /** Begins the handover. {@code done} learns whether another node has everything. */
    void begin(Consumer<Boolean> done) {
        onDone = done;
        bookmarkParts = bookmarks.estates(peers.self().value(), PART_BYTES);
        handedLogs = new ArrayList<>(logs.inherited().values());
        if (!origins.own().topics.isEmpty()) {
            handedLogs.add(logs.own());
        }
        restart();
    }

    private void restart() {
        attempt++;
        sent = 0;
        confirmed = 0;
        unsent.clear();
        if (!bookmarkParts.isEmpty()) {
            unsent.add(bookmarkParts.iterator());
        }
        // On the wire, each message repeats its topic.
        handedLogs.forEach(log -> unsent.add(log.estates(PART_BYTES / 2)));
    }

    /** Sends what the window allows; returns whether the handover continues. */
    boolean advance() {
        if (onDone == null) {
            return false;
        }
        boolean isComplete = unsent.isEmpty() && confirmed == sent;
        if (!isComplete && (heir == null || !peers.canStandBy(heir))) {
            heir = peers.standby(any -> true).orElse(null);
            restart();
        }
        if (isComplete || (heir == null && !origins.expectsPeers())) {
            onDone.accept(isComplete);
            onDone = null;
            return false;
        }
        for (; heir != null && !unsent.isEmpty() && sent - confirmed < WINDOW; sent++) {
            Estate part = unsent.element().next();
            if (!unsent.element().hasNext()) {
                unsent.remove();
            }
            peers.send(heir, new Bequest(attempt, sent, unsent.isEmpty(), part));
        }
        return true;
    }

    /** The size of the logs of bequests that are not complete. */
    long arrivingBytes() {
        long bytes = 0;
        for (Arriving bequest : arriving.values()) {
            bytes += LogStore.bytes(bequest.logs.values());
        }
        return bytes;
    }

    void onInherited(NodeId from, Inherited note) {
        confirmed += from.equals(heir) && note.attempt() == attempt && confirmed < sent ? 1 : 0;
    }

    /** Notes to or from a node were lost. */
    void onReset(NodeId peer) {
        heir = peer.equals(heir) ? null : heir;
    }

    void onDown(NodeId peer) {
        arriving.remove(peer);
    }

    void onBequest(NodeId from, Bequest part, ReplayLimits limits) {
        if (part.index() == 0) {
            arriving.put(from, new Arriving());
            arriving.get(from).attempt = part.attempt();
        }
        Arriving bequest = arriving.get(from);
        if (bequest == null
                || bequest.attempt != part.attempt()
                || bequest.parts != part.index()
                || peers.isDraining(peers.self())
                || !peers.isMember(from)) {
            arriving.remove(from);
            return;
        }
        bequest.parts++;
        Estate estate = part.estate();
        estate.bookmarks().forEach(bookmarks::add);
        bookmarks.addTrail(estate.origin(), estate.trail());
        if (estate.bookmarks().isEmpty() && estate.trail().isEmpty()) {
            bequest.logs
                    .computeIfAbsent(estate.origin(), origin -> new OriginLog(new Store(origin)))
                    .inherit(estate, limits.inheritedBytes());
            List<OriginLog> all = new ArrayList<>(logs.inherited().values());
            arriving.values().forEach(other -> all.addAll(other.logs.values()));
            LogStore.shrink(all, limits.inheritedBytes());
        }
        if (part.isLast()) {
            arriving.remove(from);
            logs.inherited().putAll(bequest.logs);
            origins.onInherited(bequest.logs.keySet());
        }
        peers.send(from, new Inherited(part.attempt()));
    }
}
