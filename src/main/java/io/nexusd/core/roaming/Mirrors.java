package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.NodeId;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.AbsentHolders.Holder;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The complete mirrors of other servers, and when their sessions continue here. Lives on the event loop of the router.
 *
 * <p>A mirror that was current until its holder fell silent takes the place of the holder. An outdated mirror would repeat the messages that
 * subscribers have processed since, so it is used only if the holder's data directory is lost, or has gone back in time.
 */
final class Mirrors {
    private static final Logger LOG = LoggerFactory.getLogger(Mirrors.class);

    /** A directory that is away for this long counts as lost. */
    private static final long LOST_NS = TimeUnit.DAYS.toNanos(1);

    /** The sessions that are read together, and then share a commit. */
    private static final int MAX_READS = 128;

    private static final long RETRY_NS = 10_000_000_000L;

    private enum State {
        CURRENT,
        OUTDATED,
        /** All its sessions continue here, as far as they fit. */
        ORPHANED
    }

    private static final class Kept {
        private final Mirror mirror;
        private final MirrorPages pages;
        private final SequencedSet<String> due = new LinkedHashSet<>();
        /** The sessions that are being read. */
        private final Set<String> reading = new HashSet<>();
        /** The sessions that continue here, and wait for their first commit. */
        private final Set<String> continued = new HashSet<>();
        /** The sessions that could not be read, with the memory that each had taken by then. */
        private final Map<String, Long> postponed = new HashMap<>();
        /** Those that the disk has failed to read since the last tick. A failing disk answers at once, so a repetition has to wait. */
        private final Set<String> failed = new HashSet<>();

        private State state;
        private OptionalLong downMs = OptionalLong.empty();
        private long sinceNs;
        private boolean isFrozen;
        /** Whether it was outdated when the directory of its holder was lost, so that no merge will supply what it lacks. */
        private boolean lacksChanges;

        Kept(Mirror mirror, MirrorPages pages, State state, long nowNs) {
            this.mirror = mirror;
            this.pages = pages;
            this.state = state;
            sinceNs = nowNs;
        }
    }

    /** The read of one session. */
    private static final class Read {
        private long bytes;
        private boolean lacksRoom;
    }

    private final NotePeers peers;
    private final Disk disk;
    private final RoamingNode node;
    private final RoamingNode.Frontend frontend;
    private final PageSender pageSender;
    private final Successions successions;
    private final Runnable wake;
    private final Map<NodeId, Kept> byHolder = new LinkedHashMap<>();
    private int reads;
    private long readBytes;

    Mirrors(
            NotePeers peers,
            Disk disk,
            RoamingNode node,
            RoamingNode.Frontend frontend,
            PageSender pageSender,
            Successions successions,
            Runnable wake) {
        this.pageSender = pageSender;
        this.successions = successions;
        this.peers = peers;
        this.disk = disk;
        this.node = node;
        this.frontend = frontend;
        this.wake = wake;
    }

    Future<Void> load() {
        return Mirror.load(disk)
                .onSuccess(found ->
                        found.forEach(mirror -> add(mirror, State.OUTDATED).downMs = OptionalLong.of(disk.awayMs())))
                .mapEmpty();
    }

    /** Passes on the holders of the mirrors, each with the filters of its sessions. */
    void forEachHolder(BiConsumer<Holder, List<String>> consumer) {
        byHolder.forEach((holder, kept) -> consumer.accept(
                Holder.newBuilder()
                        .setNode(holder.value())
                        .setName(kept.mirror.holderName())
                        .setHasDisk(true)
                        .build(),
                kept.mirror.filters()));
    }

    /** An operator has stated that the directory of a server is lost. Returns whether a mirror has waited for it. */
    boolean dismiss(String name) {
        List<Kept> lost = byHolder.values().stream()
                .filter(kept -> kept.state == State.OUTDATED
                        && kept.mirror.holderName().equals(name)
                        && !peers.isMember(kept.mirror.holder()))
                .toList();
        lost.forEach(this::onDirectoryLost);
        return !lost.isEmpty();
    }

    private Kept add(Mirror mirror, State state) {
        release(mirror.holder());
        Kept kept = new Kept(
                mirror,
                new MirrorPages(mirror, pageSender, wake),
                state,
                peers.clock().nowNs());
        byHolder.put(mirror.holder(), kept);
        return kept;
    }

    void onComplete(Mirror mirror) {
        add(mirror, State.CURRENT);
    }

    /** The holder has a better copy of all its sessions. */
    void release(NodeId holder) {
        Optional.ofNullable(byHolder.remove(holder)).ifPresent(kept -> {
            kept.pages.close();
            kept.mirror.erase();
        });
    }

    boolean hasOf(NodeId holder) {
        return byHolder.containsKey(holder);
    }

    /** Whether a mirror still takes the changes of its holder. It does not once a session was read from it. */
    boolean mayChange(Mirror mirror) {
        Kept kept = byHolder.get(mirror.holder());
        return kept != null && kept.mirror.equals(mirror) && !kept.isFrozen;
    }

    /** The holder goes on without its mirror. */
    void onOutdated(NodeId holder) {
        Kept kept = byHolder.get(holder);
        if (kept != null && kept.state == State.CURRENT) {
            change(kept, State.OUTDATED);
        }
    }

    void onDown(NodeId holder) {
        Kept kept = byHolder.get(holder);
        if (kept != null && kept.state == State.CURRENT) {
            change(kept, State.ORPHANED);
        } else if (kept != null) {
            kept.sinceNs = peers.clock().nowNs();
        }
    }

    /** Whether a member may be the successor of a holder, so that its directory decides about a mirror. */
    boolean awaits(String name) {
        return byHolder.values().stream()
                .anyMatch(kept -> kept.mirror.holderName().equals(name));
    }

    /** A member has stated the id of its data directory, and the commits with which it has found it. */
    void onDirectory(NodeId member, String directory, long commits) {
        for (Kept kept : List.copyOf(byHolder.values())) {
            Mirror mirror = kept.mirror;
            if (mirror.holder().equals(member)) {
                continue;
            }
            boolean isSame = mirror.directory().equals(directory);
            if (isSame && commits >= mirror.commits()) {
                successions.onReturned(mirror.holder(), member);
                release(mirror.holder());
            } else if (isSame && kept.state != State.ORPHANED) {
                change(kept, State.ORPHANED);
            } else if (kept.state == State.OUTDATED
                    && mirror.holderName().equals(peers.name(member))
                    && !peers.isReachable(mirror.holder())) {
                onDirectoryLost(kept);
            }
        }
    }

    /** An outdated mirror is all that remains of its holder. */
    private void onDirectoryLost(Kept kept) {
        kept.lacksChanges = true;
        change(kept, State.ORPHANED);
    }

    private void change(Kept kept, State next) {
        kept.state = next;
        kept.sinceNs = peers.clock().nowNs();
        if (next == State.ORPHANED) {
            successions.add(kept.mirror.holder());
            freeze(kept);
        }
        if (next == State.ORPHANED && !kept.mirror.isEmpty()) {
            kept.due.addAll(kept.mirror.sessions());
            LOG.info("taking over sessions from={} sessions={}", kept.mirror.holderName(), kept.due.size());
        }
    }

    private static void freeze(Kept kept) {
        kept.isFrozen = true;
        kept.pages.load();
    }

    /** The servers in whose place this one could continue the session of a principal. */
    List<NodeId> holdersOf(Title wanted) {
        return byHolder.values().stream()
                .filter(kept -> kept.state != State.OUTDATED && kept.mirror.has(wanted))
                .filter(kept -> !kept.continued.contains(wanted.getKey()))
                .map(kept -> kept.mirror.holder())
                .toList();
    }

    /** Continues the session of one of the {@link #holdersOf} first, because its client waits. */
    void takeOver(NodeId holder, String key) {
        Kept kept = byHolder.get(holder);
        boolean hasRoom =
                !kept.postponed.containsKey(key) || frontend.hasRoom(readBytes + kept.postponed.get(key), true);
        if (hasRoom && !kept.failed.contains(key)) {
            read(kept, key, true);
        }
    }

    boolean isReading(String key) {
        return byHolder.values().stream().anyMatch(kept -> kept.reading.contains(key));
    }

    /** Whether a session is about to continue here. */
    boolean isDue(Title session) {
        return !peers.isDraining(peers.self())
                && byHolder.values().stream()
                        .anyMatch(kept -> kept.state == State.ORPHANED
                                && kept.mirror.has(session)
                                && !kept.postponed.containsKey(session.getKey()));
    }

    void advance() {
        for (Kept kept : List.copyOf(byHolder.values())) {
            while (reads < MAX_READS && !kept.due.isEmpty() && !peers.isDraining(peers.self())) {
                read(kept, kept.due.removeFirst(), false);
            }
            if (kept.state == State.ORPHANED && kept.mirror.isEmpty() && kept.pages.isEmpty()) {
                release(kept.mirror.holder());
            }
        }
    }

    private void read(Kept kept, String key, boolean isSought) {
        if (!kept.mirror.has(key) || kept.continued.contains(key) || !kept.reading.add(key)) {
            return;
        }
        freeze(kept);
        kept.postponed.remove(key);
        reads++;
        Read read = new Read();
        kept.mirror
                .read(key, kept.downMs, bytes -> charge(read, bytes, isSought))
                .map(session -> kept.lacksChanges ? session.outdatedParcel() : session.parcel())
                .onComplete(session -> {
                    kept.reading.remove(key);
                    if (!kept.equals(byHolder.get(kept.mirror.holder()))) {
                        end(read);
                    } else if (session.succeeded() && !node.isLeaving(key)) {
                        onRead(kept, session.result(), read);
                    } else {
                        onUnread(kept, key, read, Optional.ofNullable(session.cause()));
                    }
                    wake.run();
                });
    }

    private void charge(Read read, long bytes, boolean isSought) {
        read.bytes += bytes;
        readBytes += bytes;
        read.lacksRoom = !frontend.hasRoom(readBytes, isSought);
        if (read.lacksRoom) {
            throw new IllegalStateException("this node lacks the memory");
        }
    }

    private void onRead(Kept kept, Parcel session, Read read) {
        String key = session.epoch().getKey();
        kept.continued.add(key);
        // The standby of the holder's wills publishes them.
        node.onRecovered(kept.mirror.holder(), session, Optional.empty(), true);
        // The rows stay until the session has its own. By then, its queue is charged for its messages.
        frontend.afterCommit(isStored -> {
            end(read);
            kept.continued.remove(key);
            if (isStored) {
                kept.mirror.remove(key);
                kept.pages.offer(key);
            } else {
                kept.postponed.put(key, read.bytes);
            }
        });
    }

    private void onUnread(Kept kept, String key, Read read, Optional<Throwable> cause) {
        end(read);
        if (cause.filter(IllegalArgumentException.class::isInstance).isPresent()) {
            LOG.warn(
                    "the mirror of a session is invalid, and is dropped from={} error={}",
                    kept.mirror.holderName(),
                    SafeText.excerpt(String.valueOf(cause.get().getMessage())));
            kept.mirror.remove(key);
            kept.pages.offer(key);
        } else {
            kept.postponed.put(key, read.bytes);
            if (cause.isPresent() && !read.lacksRoom) {
                kept.failed.add(key);
            }
        }
    }

    private void end(Read read) {
        reads--;
        readBytes -= read.bytes;
    }

    /** The mirrors whose sessions continue here, or probably will. Another node may know before this one that a holder has ended. */
    private Stream<Kept> continuing(Optional<NodeId> ended) {
        return byHolder.values().stream()
                .filter(kept -> kept.state == State.ORPHANED
                        || (kept.state == State.CURRENT
                                && (ended.equals(Optional.of(kept.mirror.holder()))
                                        || !peers.isReachable(kept.mirror.holder()))));
    }

    /** A name without room continues from its replica. */
    private static boolean isWaiting(Kept kept, String key) {
        return kept.mirror.has(key) && !(kept.postponed.containsKey(key) && SessionEpochs.isName(key));
    }

    /** Whether a session is to continue here, and has no commit of its own yet. */
    boolean isWaiting(Optional<NodeId> ended, String key) {
        return continuing(ended).anyMatch(kept -> isWaiting(kept, key));
    }

    /** All such sessions. */
    List<String> waiting(Optional<NodeId> ended) {
        return continuing(ended)
                .flatMap(kept -> kept.mirror.sessions().stream())
                .toList();
    }

    /** Adds such sessions that want a topic. */
    void match(Optional<NodeId> ended, String topic, Set<String> keys) {
        continuing(ended)
                .forEach(kept -> kept.mirror.match(topic).stream()
                        .filter(key -> isWaiting(kept, key))
                        .forEach(keys::add));
    }

    /** Continues a waiting session before the others. Returns false if it lacks the memory. */
    boolean hurry(String key) {
        boolean hasRoom = true;
        for (Kept kept : byHolder.values()) {
            if (kept.postponed.containsKey(key) && !frontend.hasRoom(kept.postponed.get(key), false)) {
                hasRoom = false;
            } else if (kept.due.contains(key) || (kept.state == State.ORPHANED && kept.postponed.containsKey(key))) {
                kept.due.addFirst(key);
                wake.run();
            }
        }
        return hasRoom;
    }

    /** Whether a mirror has sessions that may run on no node. */
    boolean hasWaitingSessions() {
        return byHolder.values().stream()
                .anyMatch(kept -> !kept.mirror.isEmpty()
                        && (kept.state == State.ORPHANED || !peers.isMember(kept.mirror.holder())));
    }

    /** To be called about once a second. */
    void tick() {
        long nowNs = peers.clock().nowNs();
        for (Kept kept : byHolder.values()) {
            kept.failed.clear();
            if (peers.isMember(kept.mirror.holder())) {
                kept.mirror.setHolderName(peers.name(kept.mirror.holder()));
            }
            if (kept.isFrozen) {
                // An earlier attempt may have failed.
                kept.pages.load();
            }
            if (kept.state == State.OUTDATED
                    && nowNs - kept.sinceNs > LOST_NS
                    && !peers.isMember(kept.mirror.holder())) {
                onDirectoryLost(kept);
            } else if (kept.state == State.ORPHANED && kept.due.isEmpty() && nowNs - kept.sinceNs > RETRY_NS) {
                kept.sinceNs = nowNs;
                kept.postponed.forEach((key, bytes) -> {
                    if (frontend.hasRoom(bytes, false)) {
                        kept.due.add(key);
                    }
                });
            }
        }
    }

    long heldBytes() {
        return readBytes
                + byHolder.values().stream()
                        .mapToLong(kept -> kept.mirror.heldBytes() + kept.pages.heldBytes())
                        .sum();
    }
}
