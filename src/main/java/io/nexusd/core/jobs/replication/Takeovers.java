package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.notes.Wire;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The dead owners whose jobs were taken over, each with the last row of its data directory that is covered. The next process of such a
 * directory asks for it. An entry is stored with the jobs that it stands for, and removed with them if they are given back. Does no I/O. Not
 * thread-safe.
 */
public final class Takeovers {
    private static final int MAX_OWNERS = 1024;

    private final JobDisk disk;
    private final Map<NodeId, Long> throughByOwner = new LinkedHashMap<>();

    /** For an inherited entry, the owner that had taken its jobs over first. */
    private final Map<NodeId, NodeId> takers = new LinkedHashMap<>();

    private long revision;

    public Takeovers(JobDisk disk) {
        this.disk = disk;
    }

    void restore(Row row) {
        revision++;
        throughByOwner.put(new NodeId(row.key()), RowStates.decode(row.state()));
    }

    void add(NodeId owner, long through) {
        if (through > throughByOwner.getOrDefault(owner, 0L)) {
            throughByOwner.put(owner, through);
            revision++;
            disk.put(Table.TAKEOVERS, owner.value(), 0, RowStates.encode(through), null);
        }
        if (throughByOwner.size() > MAX_OWNERS) {
            remove(throughByOwner.keySet().iterator().next());
        }
    }

    /** Adds the entries of an owner whose jobs were taken over, and returns whether any is new. They end together with its own entry. */
    boolean inherit(NodeId taker, Map<String, Long> entries) {
        long before = revision;
        entries.forEach((id, through) -> {
            NodeId owner = new NodeId(id);
            if (through > throughByOwner.getOrDefault(owner, 0L)) {
                takers.put(owner, taker);
                add(owner, through);
            }
        });
        return revision != before;
    }

    Optional<NodeId> takerOf(NodeId owner) {
        return Optional.ofNullable(takers.get(owner));
    }

    void remove(NodeId owner) {
        takers.remove(owner);
        if (takers.containsValue(owner)) {
            takers.keySet().stream()
                    .filter(inherited -> takers.get(inherited).equals(owner))
                    .toList()
                    .forEach(this::remove);
        }
        if (throughByOwner.remove(owner) != null) {
            revision++;
            disk.delete(Table.TAKEOVERS, owner.value(), 0, 0);
        }
    }

    /** The last row that was taken from any of these processes of one directory; 0 for none. */
    public long through(Collection<NodeId> owners) {
        return owners.stream()
                .mapToLong(owner -> throughByOwner.getOrDefault(owner, 0L))
                .max()
                .orElse(0);
    }

    /** Names the entry for the rows that a process has written itself, while it had not yet loaded all earlier ones. */
    static NodeId ownRowsOf(NodeId process) {
        String name = "own-" + process.value();
        return new NodeId(name.substring(0, Math.min(name.length(), NodeId.MAX_LENGTH)));
    }

    /** The last row of their owner that stored replicas are known to reflect, even if they lack rows that it had not read. */
    public static long lastRowOf(StoredReplicas replicas) {
        String own = ownRowsOf(new NodeId(replicas.getOwner())).value();
        return Math.max(replicas.getThrough(), replicas.getTakeoversOrDefault(own, 0));
    }

    public boolean hasOwnRowsOf(NodeId process) {
        return throughByOwner.containsKey(ownRowsOf(process));
    }

    /** The names of the entries that a process can have. */
    static Stream<NodeId> entriesOf(NodeId process) {
        return Stream.of(process, ownRowsOf(process));
    }

    static boolean concerns(String entry, NodeId process) {
        return entriesOf(process).map(NodeId::value).anyMatch(entry::equals);
    }

    /** All that was taken from these processes of one directory. */
    Wire.Succeeded takenFrom(Collection<NodeId> owners) {
        return Wire.Succeeded.newBuilder()
                .setThrough(through(owners))
                .setOwnThrough(through(owners.stream().map(Takeovers::ownRowsOf).toList()))
                .build();
    }

    Wire.Takeovers all() {
        Wire.Takeovers.Builder all = Wire.Takeovers.newBuilder();
        throughByOwner.forEach((owner, through) -> all.putThroughByOwner(owner.value(), through));
        return all.build();
    }

    public void addAll(Wire.Takeovers known) {
        known.getThroughByOwnerMap().forEach((owner, through) -> add(new NodeId(owner), through));
    }

    /** Changes with each entry. */
    public long revision() {
        return revision;
    }

    boolean isEmpty() {
        return throughByOwner.isEmpty();
    }
}
