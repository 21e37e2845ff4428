package io.nexusd.sim;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.sim.world.SimDisk;
import io.nexusd.storage.Database.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** The jobs on the disk of one machine, and the jobs that were deleted from it. Follows the rows of the disk, whatever their format. */
final class StoredJobs implements SimDisk.Observer {
    /** Every other table that has messages has jobs. */
    private static final Set<Integer> OTHER_MESSAGES = Set.of(
            Table.RETAINED.id(),
            Table.EARLY_PUBLISHES.id(),
            Table.SESSIONS.id(),
            Table.SESSION_REPLICAS.id(),
            Table.SESSION_MIRRORS.id());

    /** Where a row is, whatever its table. */
    record Place(String key, long number) {}

    private final Simulation sim;
    private final Map<Publication, List<Place>> rows = new LinkedHashMap<>();
    private final Map<Publication, Long> deletedNs = new HashMap<>();

    /** The rows that a fault has brought back after an operator's retry or move had replaced their jobs. */
    private final Set<Place> outdated = new HashSet<>();

    private int count;

    StoredJobs(Simulation sim) {
        this.sim = sim;
    }

    static boolean isJob(Entry row) {
        return row != null && row.message().length > 0 && !OTHER_MESSAGES.contains(row.table());
    }

    @Override
    public void onChange(Entry before, Entry after) {
        count += (isJob(after) ? 1 : 0) - (isJob(before) ? 1 : 0);
        Publication added = jobIn(after);
        if (added != null) {
            rows.computeIfAbsent(added, first -> new ArrayList<>(1)).add(new Place(after.key(), after.number()));
        }
        Publication removed = jobIn(before);
        if (removed != null) {
            rows.get(removed).remove(new Place(before.key(), before.number()));
            if (rows.remove(removed, List.of())) {
                deletedNs.put(removed, sim.world.nowNs());
            }
        }
    }

    /** Injects a fault, and returns the jobs whose copies it has destroyed. A predecessor that returns in the place of a job is no copy of it. */
    Set<Publication> destroyedBy(Runnable fault) {
        Set<Publication> had = new HashSet<>(rows.keySet());
        had.removeIf(this::isOutdated);
        Set<Place> places = rows.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        fault.run();
        rows.values().stream()
                .flatMap(List::stream)
                .filter(place -> !places.contains(place) && sim.history.wasReplaced(place))
                .forEach(outdated::add);
        had.removeIf(job -> rows.containsKey(job) && !isOutdated(job));
        return had;
    }

    /** Whether the disk has a job only as a predecessor that a fault has brought back. */
    boolean isOutdated(Publication job) {
        return rows.containsKey(job) && outdated.containsAll(rows.get(job));
    }

    private Publication jobIn(Entry row) {
        return isJob(row) ? sim.ledger.find(StoredMessageCodec.decode(row.message(), 0, 0)) : null;
    }

    /** The rows of jobs, also of those that the ledger does not know. */
    int count() {
        return count;
    }

    Set<Publication> jobs() {
        return rows.keySet();
    }

    /** When the last row of a job was deleted; empty if the disk has never had the job, or has forgotten the deletion. */
    OptionalLong deletedNs(Publication job) {
        return deletedNs.containsKey(job) ? OptionalLong.of(deletedNs.get(job)) : OptionalLong.empty();
    }

    /** A fault has undone the changes of the disk from this moment on. */
    void forgetSince(long sinceNs) {
        deletedNs.values().removeIf(ns -> ns >= sinceNs);
    }
}
