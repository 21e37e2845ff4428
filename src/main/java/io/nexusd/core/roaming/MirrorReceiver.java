package io.nexusd.core.roaming;

import io.nexusd.bus.Storage.Changes;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.MirrorRow;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.SessionChanges;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The keeper's side of {@link MirrorSender}: writes what other servers send into their mirrors. Lives on the event loop of the router. */
final class MirrorReceiver {
    /** The part of the memory limit that one unfinished transaction may take. */
    private static final int TRANSACTION_DIVISOR = 8;

    /** A mirror that lacks no change since the start of its snapshot. */
    private static final class Feed {
        private final Mirror mirror;
        /** Of the transaction whose last part has not arrived, like the next two. */
        private final List<Range> deletes = new ArrayList<>();

        private final List<Row> puts = new ArrayList<>();
        private long bytes;
        private boolean isComplete;

        Feed(Mirror mirror) {
            this.mirror = mirror;
        }
    }

    private final NotePeers peers;
    private final Disk disk;
    private final MemoryBudget budget;
    private final Mirrors mirrors;
    private final Map<NodeId, Feed> feeds = new HashMap<>();

    MirrorReceiver(NotePeers peers, Disk disk, MemoryBudget budget, Mirrors mirrors) {
        this.peers = peers;
        this.disk = disk;
        this.budget = budget;
        this.mirrors = mirrors;
    }

    void onChanges(NodeId holder, SessionChanges note) {
        if (!peers.isMember(holder)) {
            return;
        }
        if (note.getSerial() == 0) {
            endFeed(holder);
            mirrors.release(holder);
            return;
        }
        if (note.getFirst()) {
            begin(holder, note.getDirectory());
        }
        Feed feed = feeds.get(holder);
        if (feed == null) {
            // Its first note was declined or lost. The holder learns either without this answer.
            return;
        }
        Changes changes = ChangeNotes.decode(note, peers.clock().nowNs());
        if (feed.isComplete && !mirrors.mayChange(feed.mirror)) {
            endFeed(holder);
            answer(holder, 0, true);
        } else if (hasRoom(feed, note, changes)) {
            take(feed, note, changes);
            disk.committed().onComplete(commit -> answer(holder, note.getSerial(), commit.succeeded()));
        } else {
            endFeed(holder);
            mirrors.onOutdated(holder);
            answer(holder, 0, false);
        }
    }

    private void begin(NodeId holder, String directory) {
        endFeed(holder);
        MirrorRow source = MirrorRow.newBuilder()
                .setNodeId(holder.value())
                .setNodeName(peers.name(holder))
                .setDirectory(directory)
                .build();
        feeds.put(holder, new Feed(new Mirror(disk, Long.toString(peers.clock().next()), source)));
    }

    private boolean hasRoom(Feed feed, SessionChanges note, Changes changes) {
        boolean grows = note.getFirst() || changes.puts().stream().anyMatch(MirrorReceiver::isMessage);
        return disk.isOn()
                && !disk.isFailing()
                && (!grows || disk.refusal(Table.SESSION_MIRRORS, "").isEmpty())
                && (feed.bytes == 0
                        || (feed.bytes < budget.limit() / TRANSACTION_DIVISOR
                                && budget.room(Holder.SUBSCRIPTIONS) > 0));
    }

    private static boolean isMessage(Row row) {
        return row.message().isPresent() || row.key().equals(SessionRowCodec.BODIES_KEY);
    }

    private void take(Feed feed, SessionChanges note, Changes changes) {
        // A message has no effect until a session refers to it, so it need not wait in memory for the end of its
        // transaction.
        changes.puts().stream().filter(MirrorReceiver::isMessage).forEach(feed.mirror::put);
        Changes rest = new Changes(
                changes.deletes(),
                changes.puts().stream().filter(row -> !isMessage(row)).toList());
        feed.deletes.addAll(rest.deletes());
        feed.puts.addAll(rest.puts());
        feed.bytes += ChangeNotes.bytes(rest);
        if (note.getLast()) {
            feed.mirror.apply(new Changes(feed.deletes, feed.puts));
            feed.deletes.clear();
            feed.puts.clear();
            feed.bytes = 0;
        }
        if (note.getCompletes()) {
            feed.isComplete = true;
            feed.mirror.markComplete();
            mirrors.onComplete(feed.mirror);
        }
    }

    /** Forgets what is unfinished of a holder. Its complete mirror stays. */
    void endFeed(NodeId holder) {
        Feed feed = feeds.remove(holder);
        if (feed != null && !feed.isComplete) {
            feed.mirror.erase();
        }
    }

    /** A holder that has changed to another keeper may not know that this one still has a mirror. */
    void onReset(NodeId holder) {
        if (mirrors.hasOf(holder) && !feeds.containsKey(holder)) {
            answer(holder, 0, true);
        }
    }

    /** The disk may have lost rows, so each holder has to send a snapshot again. */
    void onRepaired() {
        for (NodeId holder : List.copyOf(feeds.keySet())) {
            endFeed(holder);
            mirrors.onOutdated(holder);
            answer(holder, 0, true);
        }
    }

    private void answer(NodeId holder, long serial, boolean isAccepted) {
        peers.send(
                holder,
                Note.newBuilder()
                        .setMirrorStored(Verdict.newBuilder().setSerial(serial).setAccepted(isAccepted)));
    }

    long heldBytes() {
        return feeds.values().stream()
                .mapToLong(feed -> feed.bytes + (feed.isComplete ? 0 : feed.mirror.heldBytes()))
                .sum();
    }
}
