package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.proto.jobs.SpillFetch;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides which spilled ordered jobs their holder has room for, and which keys it parks. Does no I/O. Not thread-safe. */
public final class FetchChoice {
    /** A stalled key is parked at this part of the limit, and a parked one is refilled below it. */
    private static final int KEY_DIVISOR = 256;

    private final JobParts parts;
    private final KeyQueues keys;
    private final Room room;

    public FetchChoice(JobParts parts, Room room) {
        this.parts = parts;
        this.room = room;
        keys = parts.store().keyQueues();
    }

    /** The next fetch, without its end. Of several that are possible, successive turns get each. */
    public Optional<SpillFetch.Builder> choose(Horizon horizon, int turn) {
        Group group = parts.groups().get(horizon.group);
        boolean isOpen = horizon.through() < Horizon.END
                && (group == null || horizon.through() == Horizon.UNKNOWN || makeRoom(group, horizon));
        List<String> hungry = parkedWith(group, horizon, load -> load.bytes() < room.limit() / KEY_DIVISOR);
        if (!isOpen && hungry.isEmpty()) {
            return Optional.empty();
        }
        int chosen = Math.floorMod(turn, hungry.size() + (isOpen ? 1 : 0));
        SpillFetch.Builder fetch = SpillFetch.newBuilder();
        if (chosen == hungry.size()) {
            return Optional.of(fetch.setAfter(horizon.through()).addAllKeys(horizon.parked()));
        }
        long after = horizon.of(hungry.get(chosen));
        // Other keys share the read.
        parkedWith(group, horizon, load -> !isFull(load)).stream()
                .filter(key -> horizon.of(key) >= after)
                .forEach(fetch::addKeys);
        return Optional.of(fetch.setAfter(after).setOnly(true));
    }

    /** The parked keys that have no job to run, or meet a condition. */
    private List<String> parkedWith(Group group, Horizon horizon, Predicate<KeyQueues.KeyLoad> hasRoom) {
        return horizon.parked().stream()
                .filter(key -> group == null
                        || keys.load(group, key)
                                .map(load -> horizon.hides(load.first().order) || hasRoom.test(load))
                                .orElse(true))
                .toList();
    }

    private boolean isFull(KeyQueues.KeyLoad load) {
        return load.bytes() >= (load.isStalled() ? room.limit() / KEY_DIVISOR : room.margin());
    }

    /** Whether the keys that are not parked get a page. Beyond half of the limit, they do only when the workers have run out of jobs. */
    private boolean makeRoom(Group group, Horizon horizon) {
        GroupQueue queue = parts.store().queue(group.key);
        boolean hasMemory = room.hasMemory(room.pageBytes());
        if (queue == null || (hasMemory && keys.jobBytes() < room.limit() / 2)) {
            return true;
        }
        if (!queue.jobs(Job.State.WAITING).isEmpty()) {
            return false;
        }
        List<KeyQueues.KeyLoad> loads = keys.loads(group)
                .filter(load -> !horizon.hides(load.first().order))
                .toList();
        loads.stream()
                .filter(this::isFull)
                .forEach(load -> horizon.park(load.first().order.key()));
        long visibleBytes = loads.stream().mapToLong(KeyQueues.KeyLoad::bytes).sum();
        long allowed = room.limit() + (horizon.parked().isEmpty() ? 0 : room.limit() / 2);
        return loads.isEmpty() || (hasMemory && (keys.jobBytes() < allowed || visibleBytes < room.margin()));
    }
}
