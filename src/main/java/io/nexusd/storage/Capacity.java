package io.nexusd.storage;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.memory.Shares;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether a directory is full, and which shares of it are. A share shrinks with the free room, so however many holders fill theirs,
 * room remains for one that keeps up. Does no I/O.
 */
final class Capacity {
    /** Deleting rows needs room in the log, so new work stops before the file system is full. */
    private static final long RESERVE_BYTES = 32L * 1024 * 1024;

    private static final int RESERVE_DIVISOR = 4;
    /** The last eighth of the room is for small holders. */
    private static final int SMALL_DIVISOR = 8;
    /** The least share of all sessions, and of all retained messages. */
    private static final int GUARANTEED_DIVISOR = 16;

    /** Outcomes have this part of the room. The results of jobs that are accepted already may take as much again. */
    private static final int OUTCOMES_DIVISOR = 4;

    private static final Storage.Share OUTCOMES = Storage.Share.of(Table.JOBS, Tracked.OUTCOMES);
    private static final Storage.Share REPLICAS = Storage.Share.of(Table.JOB_REPLICAS, "");

    private Capacity() {}

    /** Its texts have no figure that changes with each commit. */
    static Storage.Room room(Database.Usage usage, long maxBytes) {
        Map<Storage.Share, Long> own = new HashMap<>(usage.shares());
        long replicaBytes = (long) (Objects.requireNonNullElse(own.remove(REPLICAS), 0L) * scale(usage));
        long ownBytes = usage.bytes() - replicaBytes;
        Storage.Room room =
                roomForOwn(new Database.Usage(ownBytes, usage.freeBytes(), usage.totalBytes(), own), maxBytes);
        // Replicas have the limit once more. On a smaller volume, they leave a quarter of it for what the node may
        // still store itself.
        long free = usage.freeBytes() - reserveBytes(usage.totalBytes());
        if (replicaBytes < maxBytes && free > Math.min((usage.bytes() + free) / 4, maxBytes - ownBytes)) {
            return room;
        }
        Map<Storage.Share, String> full = new HashMap<>(room.full());
        if (replicaBytes > 0) {
            full.put(
                    REPLICAS,
                    "the data directory of this node is full for replicas, so further jobs of other nodes may be on one disk; raise data.max-bytes, on a volume of twice that size");
        }
        return new Storage.Room(room.refusal(), false, full);
    }

    /** The free room of a volume below which nothing new is stored. */
    static long reserveBytes(long totalBytes) {
        return Math.min(RESERVE_BYTES, totalBytes / RESERVE_DIVISOR);
    }

    /** Pages are between half full and full. */
    private static double scale(Database.Usage usage) {
        long rowBytes =
                usage.shares().values().stream().mapToLong(Long::longValue).sum();
        return Math.min(2, (double) usage.bytes() / Math.max(1, rowBytes));
    }

    private static Storage.Room roomForOwn(Database.Usage usage, long maxBytes) {
        long reserve = reserveBytes(usage.totalBytes());
        if (usage.freeBytes() < reserve) {
            return refusing("the disk of this node is full: less than " + reserve
                    + " bytes are free for data.dir; try again later, start more workers, or make room on it");
        }
        long capacity = Math.min(maxBytes, usage.bytes() + usage.freeBytes() - reserve);
        double scale = scale(usage);
        // After the limit was lowered, large holders have more than they could get now. That is not held against the
        // others.
        long large = usage.shares().values().stream()
                .mapToLong(bytes -> (long) (bytes * scale))
                .filter(bytes -> bytes > capacity / SMALL_DIVISOR)
                .sum();
        long excess = Math.max(0, large - (capacity - capacity / SMALL_DIVISOR));
        long free = Math.min(maxBytes - usage.bytes() + excess, usage.freeBytes() - reserve);
        if (free <= 0) {
            return refusing("the data directory of this node is full: " + maxBytes
                    + " bytes are allowed (data.max-bytes); try again later, start more workers, or raise the limit");
        }
        long allowed = Shares.ofOneHolder(capacity, free);
        Map<Storage.Share, String> full = new HashMap<>();
        String whole = capacity < maxBytes ? "the disk of data.dir" : maxBytes + " bytes (data.max-bytes)";
        long outcomeBytes = (long) (usage.shares().getOrDefault(OUTCOMES, 0L) * scale);
        if (outcomeBytes >= capacity / OUTCOMES_DIVISOR) {
            full.put(OUTCOMES, text(OUTCOMES, whole).orElseThrow());
        }
        if (outcomeBytes >= 2 * (capacity / OUTCOMES_DIVISOR)) {
            full.put(Storage.Share.RESULTS, full.get(OUTCOMES));
        }
        usage.shares().forEach((share, bytes) -> {
            if (bytes * scale
                    >= (share.table() == Table.JOBS ? allowed : Math.max(allowed, capacity / GUARANTEED_DIVISOR))) {
                text(share, whole).ifPresent(text -> full.put(share, text));
            }
        });
        return new Storage.Room(Optional.empty(), false, full);
    }

    private static Storage.Room refusing(String text) {
        return new Storage.Room(Optional.of(text), false, Map.of());
    }

    private static Optional<String> text(Storage.Share share, String whole) {
        String form =
                "the data directory of this node is full for %s share of %s; try again later, %s, or give it more room";
        if (share.equals(OUTCOMES)) {
            return Optional.of(form.formatted(
                    "the outcomes of tracked jobs, which have their", whole, "keep outcomes for a shorter time"));
        }
        return Optional.ofNullable(
                switch (share.table()) {
                    case JOBS ->
                        form.formatted(
                                "the group " + Inventory.groupName(share.group()) + ", which has its",
                                whole,
                                "start more workers, retry or delete its failed jobs"
                                        + SharedFilter.of(share.group())
                                                .map(group ->
                                                        ", end it with `" + group.deleteCommand() + "` if it is unused")
                                                .orElse(""));
                    case SESSIONS ->
                        form.formatted(
                                "MQTT sessions and durable subscriptions, which have their",
                                whole,
                                "delete unused ones, which `nexusd-cli DURABLES` and `nexusd-cli MQTT` list");
                    case RETAINED ->
                        form.formatted("retained messages, which have their", whole, "clear unused topics");
                    default -> null;
                });
    }
}
