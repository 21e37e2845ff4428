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
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import java.util.Map;
import java.util.SortedMap;

/**
 * Sends the hints that a lost owner may not have sent. The replicas of the rows that it has last loaded can be at an earlier standby, which
 * would run them beside this one. Does no I/O. Not thread-safe.
 */
final class LoadNotices {
    private final NotePeers peers;
    private final JobDisk disk;
    private final StandbyCopies copies;

    LoadNotices(JobParts parts, StandbyCopies copies) {
        peers = parts.peers();
        disk = parts.disk();
        this.copies = copies;
    }

    /** Names the rows of the owners that are out of reach, which precedes their takeover. */
    void advance() {
        copies.forEachTwins((owner, twins) -> {
            if (twins.hasUnannouncedLoads() && !peers.isReachable(owner) && copies.areStored(owner)) {
                announce(owner, twins.announceLoaded());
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
