package io.nexusd.core.jobs.volumes;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Sighting;
import io.nexusd.proto.jobs.StoredVolume;
import io.nexusd.proto.notes.Wire.Capability;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data directories of the mesh, and when each was last in use. After a restart, that decides whether this node goes on without one
 * that is missing: not if it has run later than this one, because it may have finished jobs meanwhile. Does no I/O. Not thread-safe.
 */
final class VolumeTable {
    /** Nodes that end or start within this time do so together. */
    private static final long TOGETHER_NS = 2_000_000_000L;

    /** A member greets over its own link, which it may have to dial several times. */
    private static final long GREETING_NS = 6 * NotePeers.PATIENCE_NS;

    private static final int MAX_EARLIER = 8;

    private final NotePeers peers;
    private final JobDisk disk;
    private final JobEffects effects;
    private final Map<String, Volume> byId = new LinkedHashMap<>();
    /** Call {@link #storeOwn} after a change. */
    final StoredVolume.Builder own = StoredVolume.newBuilder();

    private String predecessor = "";
    private boolean hasWarned;

    VolumeTable(JobParts parts) {
        peers = parts.peers();
        disk = parts.disk();
        effects = parts.effects();
    }

    void restore(Row row) {
        StoredVolume stored = RowStates.parse(row, StoredVolume.parser());
        if (row.key().isEmpty()) {
            own.mergeFrom(stored);
        } else {
            byId.put(row.key(), new Volume(stored, peers.clock().nowNs()));
        }
    }

    /** Notes this process. Returns false if the volume begins again under a new id: it is a backup, or an older release has used it. */
    boolean begin(long generation) {
        boolean continues = own.hasLast() && own.getGeneration() == generation - 1;
        boolean wasKilled = own.getLast().getEndedAt() == 0;
        // A draining node is a witness too: it knows which of the others has outlived this one.
        all().forEach(volume ->
                volume.wasRunning = volume.row.getLast().getEndedAt() == 0 || (wasKilled && volume.row.getDraining()));
        if (continues) {
            predecessor = own.getLast().getProcess();
            compare(Stream.concat(Stream.of(own.getLast()), sightings().stream())
                    .toList());
        } else {
            own.clear().getLastBuilder().setVolume(peers.self().value());
        }
        own.setGeneration(generation)
                .getLastBuilder()
                .setProcess(peers.self().value())
                .setEndedAt(0);
        storeOwn();
        return continues;
    }

    void onStarted() {
        all().stream()
                .filter(VolumeTable::isUnmet)
                .forEach(volume -> volume.awaySinceNs = peers.clock().nowNs());
    }

    String ownId() {
        return own.getLast().getVolume();
    }

    Collection<Volume> all() {
        return byId.values();
    }

    /** Null for an unknown one. */
    Volume get(String id) {
        return byId.get(id);
    }

    Optional<Volume> of(NodeId node) {
        return all().stream().filter(volume -> node.equals(volume.node)).findAny();
    }

    List<Sighting> sightings() {
        return all().stream().map(volume -> volume.row.getLast()).toList();
    }

    /** Takes what one node has seen. */
    void compare(List<Sighting> sightings) {
        long ownEnd = sightings.stream()
                .filter(seen -> seen.getProcess().equals(predecessor))
                .mapToLong(Sighting::getEndedAt)
                .max()
                .orElse(0);
        for (Sighting seen : sightings) {
            Volume volume = get(seen.getVolume());
            if (isUnmet(volume)
                    && ownEnd != 0
                    && (seen.getEndedAt() == 0 || seen.getEndedAt() - ownEnd > TOGETHER_NS)) {
                volume.row.setAhead(true);
                store(volume);
            }
        }
    }

    /** Takes how far a member has adopted the jobs of a volume, which makes older replicas on this one obsolete. */
    void noteTakeover(Sighting seen) {
        Volume volume = get(seen.getVolume());
        if (isUnmet(volume)) {
            volume.adoptedThrough = Math.max(volume.adoptedThrough, seen.getAdoptedThrough());
        }
    }

    private static boolean isUnmet(Volume volume) {
        return volume != null && !volume.wasSeen && !volume.isCleared;
    }

    /** A member has named its volume for the first time. */
    Volume onMet(NodeId node, String id) {
        if (!byId.containsKey(id)) {
            // The end of its last process may not be known yet.
            for (Volume former : all().stream()
                    .filter(one -> one.row.getName().equals(peers.name(node))
                            && !(one.isPresent() && peers.isReachable(one.node)))
                    .toList()) {
                noteReplaced(former);
            }
            byId.put(
                    id,
                    new Volume(
                            StoredVolume.newBuilder()
                                    .setLast(Sighting.newBuilder().setVolume(id))
                                    .build(),
                            peers.clock().nowNs()));
        }
        Volume volume = get(id);
        noteEarlier(volume, node);
        volume.node = node;
        volume.wasSeen = true;
        volume.isCleared = false;
        volume.row
                .setName(peers.name(node))
                .setReplaced(false)
                .setGivenUp(false)
                .setAhead(false)
                .setDraining(false)
                .getLastBuilder()
                .setProcess(node.value())
                .setEndedAt(0);
        store(volume);
        return volume;
    }

    /** The claim for the keys of a group may still name such a process. */
    private static void noteEarlier(Volume volume, NodeId present) {
        String last = volume.row.getLast().getProcess();
        if (!last.isEmpty() && !last.equals(present.value())) {
            List<String> earlier = volume.processes().limit(MAX_EARLIER).toList();
            volume.row.clearEarlierProcesses().addAllEarlierProcesses(earlier);
        }
    }

    /** The volumes that are away, and whose node had a name. */
    List<Volume> named(String name) {
        return all().stream()
                .filter(volume -> !volume.isPresent() && volume.row.getName().equals(name))
                .toList();
    }

    /** A volume that fails before the replicas of another one are restored may take both copies of a job with it. */
    void onDown(Volume volume, long repairNs) {
        if (!peers.isDraining(volume.node)
                && !volume.row.getReplaced()
                && all().stream()
                        .anyMatch(other -> other.wasSeen
                                && !other.isPresent()
                                && !other.row.getReplaced()
                                && peers.clock().nowNs() - other.awaySinceNs < repairNs)) {
            volume.row.setStranded(true);
            store(volume);
        }
        if (all().stream()
                .anyMatch(other -> other != volume
                        && other.isPresent()
                        && other.row.getName().equals(volume.row.getName()))) {
            // Its namesake has appeared before this end was known.
            noteReplaced(volume);
        }
        volume.node = null;
        volume.isCleared = true;
        volume.awaySinceNs = peers.clock().nowNs();
        noteEnd(volume);
    }

    private void noteReplaced(Volume volume) {
        volume.row.setReplaced(true).setStranded(false).setAhead(false);
        store(volume);
    }

    /** The volume of a retiring node is not expected to return. */
    private void noteEnd(Volume volume) {
        boolean isNew = volume.row.getLast().getEndedAt() == 0;
        boolean isDraining = volume.isPresent() && !volume.hello.getRetiring();
        if (isNew) {
            volume.row.getLastBuilder().setEndedAt(peers.clock().next());
        }
        if (isNew || isDraining != volume.row.getDraining()) {
            volume.row.setDraining(isDraining);
            store(volume);
        }
    }

    /** Notes drains, and ends the wait for missing volumes. With several missing, any of them may know that another has run later. */
    void review(long waitNs) {
        if (peers.isDraining(peers.self()) && own.getLast().getEndedAt() == 0) {
            own.getLastBuilder().setEndedAt(peers.clock().next());
            storeOwn();
        }
        long missing = unheard().count();
        for (Volume volume : all()) {
            long awayNs = peers.clock().nowNs() - volume.awaySinceNs;
            if (volume.isPresent() && peers.isDraining(volume.node)) {
                noteEnd(volume);
            } else if (!volume.isPresent()
                    && !volume.isCleared
                    && !mayAppear(volume)
                    && peers.joining().isSettled(true)) {
                volume.isCleared = awayNs >= waitNs
                        || (volume.row.getReplaced()
                                ? !awaitsSeveral()
                                : !volume.row.getAhead() && (missing <= 1 || !volume.wasRunning));
                volume.isAwaited = !volume.isCleared;
                if (volume.isCleared) {
                    volume.row.setAhead(false);
                    noteEnd(volume);
                    store(volume);
                } else if (!hasWarned && !volume.row.getReplaced()) {
                    hasWarned = true;
                    effects.warn("stored jobs may wait for the data directory of " + volume.row.getName()
                            + "; start all nodes, or lower jobs.holder-wait-ms to go on without it");
                }
            }
        }
    }

    /** The volumes that were in use at the end of the last process, and have not appeared since. */
    private Stream<Volume> unheard() {
        return all().stream().filter(volume -> volume.wasRunning && !volume.wasSeen);
    }

    /** Those of them that may still appear. */
    Stream<Volume> missing() {
        return unheard().filter(volume -> !volume.row.getReplaced());
    }

    /** Whether it is too early to go on without a volume. A slow link can delay the meeting with its node, and then the greeting. */
    boolean mayAppear(Volume volume) {
        long awayNs = peers.clock().nowNs() - volume.awaySinceNs;
        return awayNs < NotePeers.PATIENCE_NS
                || peers.joining().expectsNamed()
                || (awayNs < GREETING_NS && awaitsGreeting(volume));
    }

    /** Whether a member has the name and a disk, and has not said which volume that is. */
    private boolean awaitsGreeting(Volume volume) {
        return peers.members(Capability.VOLUMES).stream()
                .anyMatch(member -> peers.name(member).equals(volume.row.getName())
                        && peers.placement().hasDisk(member)
                        && of(member).isEmpty());
    }

    /** Whether a volume may be starting together with this one. Even one that had ended before may have run alone since. */
    boolean mayBeStarting() {
        return all().stream()
                .anyMatch(volume -> !volume.wasSeen
                        && !volume.row.getReplaced()
                        && !volume.row.getGivenUp()
                        && peers.clock().nowNs() - volume.awaySinceNs < TOGETHER_NS);
    }

    /** The missing ones that have run later than this one, and may have taken its jobs over. */
    Stream<Volume> missingAhead() {
        return missing().filter(volume -> volume.row.getAhead());
    }

    /** Whether a member is about to learn from its replicas what such a volume has taken. */
    boolean awaitsAdoption() {
        return missingAhead().findAny().isPresent()
                && all().stream()
                        .anyMatch(volume -> volume.isPresent()
                                && volume.adoptsUntilNs - peers.clock().nowNs() > 0);
    }

    /** Whether more volumes are missing than may be lost, including those that were replaced. They have probably run the jobs of this one. */
    boolean awaitsSeveral() {
        return unheard().filter(volume -> !volume.isCleared).count() > 1
                && missing().anyMatch(volume -> !volume.isCleared);
    }

    void store(Volume volume) {
        disk.put(Table.VOLUMES, volume.id, 0, Bytes.wrap(volume.row.build().toByteArray()), null);
    }

    void storeOwn() {
        disk.put(Table.VOLUMES, "", 0, Bytes.wrap(own.build().toByteArray()), null);
    }

    /** Removes all that this node has of a volume. */
    void forget(Volume volume) {
        byId.remove(volume.id);
        disk.whenCommitted(failure -> disk.count(Table.JOB_REPLICAS, RunId.prefix(volume.id), found -> {
            if (found.isPresent() && !byId.containsKey(volume.id)) {
                found.get().forEach(run -> disk.delete(run.table(), run.key(), 0, Long.MAX_VALUE));
                disk.delete(Table.VOLUMES, volume.id, 0, 0);
            }
        }));
        disk.delete(Table.HINTS, volume.id, 0, Long.MAX_VALUE);
    }
}
