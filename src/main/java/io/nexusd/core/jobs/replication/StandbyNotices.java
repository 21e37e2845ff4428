package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.LoadedRows;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import java.util.Map;
import java.util.SortedMap;

/**
 * Tells the former standbys of a lost owner what that may not have told them: that this node has its snapshot, and which rows it has last loaded.
 * They would run those jobs beside this node. Does no I/O. Not thread-safe.
 */
final class StandbyNotices {
    /** An owner that was still in reach this long after the end of a snapshot has released its former standby itself. */
    private static final long RELEASE_NS = 2 * NotePeers.PATIENCE_NS;

    private final NotePeers peers;
    private final JobDisk disk;
    private final StandbyCopies copies;

    StandbyNotices(JobParts parts, StandbyCopies copies) {
        peers = parts.peers();
        disk = parts.disk();
        this.copies = copies;
    }

    /** Sends the notices for the owners that are out of reach, which precedes their takeover. */
    void advance() {
        copies.takeNewSnapshots(peers.clock().nowNs() - RELEASE_NS, owner -> !peers.isReachable(owner), this::release);
        copies.forEachTwins((owner, twins) -> {
            if (twins.hasUnannouncedLoads() && !peers.isReachable(owner) && copies.areStored(owner)) {
                announce(owner, twins.announceLoaded());
            }
        });
    }

    private void release(NodeId owner, long serial) {
        boolean areStored = copies.areStored(owner);
        disk.whenCommitted(failure -> {
            if (copies.isAt(owner, serial)
                    && !peers.isDraining(peers.self())
                    && !peers.placement().isSidecar(peers.self())) {
                Wire.Takeovers.Builder note = Wire.Takeovers.newBuilder()
                        .setDrained(owner.value())
                        .setReplicatedThrough(serial)
                        .setStored(areStored && failure.isEmpty());
                peers.waves()
                        .tell(
                                Capability.JOB_LEASES,
                                Note.newBuilder().setTakeovers(note).build());
            }
        });
    }

    private void announce(NodeId owner, Map<RunId, SortedMap<Long, Long>> byRun) {
        LoadedRows.Builder loaded = LoadedRows.newBuilder();
        byRun.forEach((run, rows) -> {
            // An ordered job gets the same row each time, and meets its twin at the holder.
            if (run.table() != Table.ORDERED_JOBS) {
                loaded.setVolume(run.volume())
                        .addRows(Hint.newBuilder()
                                .setTable(run.table().id())
                                .setGroup(run.group())
                                .addAllRows(rows.keySet()));
            }
        });
        if (loaded.getRowsCount() > 0) {
            Note note = Note.newBuilder()
                    .setVolumes(VolumeNote.newBuilder().setLoaded(loaded))
                    .build();
            disk.whenCommitted(failure -> peers.members(Capability.VOLUMES).stream()
                    .filter(member -> failure.isEmpty()
                            && !member.equals(owner)
                            && peers.placement().hasDisk(member))
                    .forEach(member -> peers.send(member, note)));
        }
    }
}
