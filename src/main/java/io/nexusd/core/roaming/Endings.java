package io.nexusd.core.roaming;

import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.proto.notes.Wire.Titles;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The sessions that were ended on purpose: by a clean start, a deletion, or an expiry that the client has asked for. An ending is an epoch
 * that voids all earlier ones of its principal, so that a copy which returns from a disk is not merged. Does no I/O. Not thread-safe.
 */
final class Endings {
    /** The memory of one ending. */
    static final int BYTES = 192;

    static final int MAX_ENDINGS = 32_768;

    /** By {@link InheritedWills#hash}, the oldest first. */
    private final Map<Long, Title> byHash = new LinkedHashMap<>();
    /** Those of sessions on this node. They move with their session, and are not subject to the limit. */
    private final Map<Long, Title> pinned = new HashMap<>();

    private final BiConsumer<Title, Boolean> onChanged;
    private int limit;

    /** Creates endings that last only while they are pinned. The listener gets each that is added (true) or forgotten. */
    Endings(BiConsumer<Title, Boolean> onChanged) {
        this.onChanged = onChanged;
    }

    /** Takes the endings from the disk, and keeps this many beyond the end of their sessions from now on. */
    void restore(List<Title> stored, int newLimit) {
        limit = newLimit;
        stored.stream()
                .sorted(Comparator.comparingLong(Title::getStamp))
                .forEach(ending -> byHash.put(InheritedWills.hash(ending), compact(ending)));
    }

    private static Title compact(Title ending) {
        return SessionEpochs.of(ending.getKey(), ending.getOwner().intern(), ending.getStamp());
    }

    void add(Title ending) {
        if (of(ending).filter(known -> known.getStamp() >= ending.getStamp()).isEmpty()) {
            long hash = InheritedWills.hash(ending);
            byHash.remove(hash);
            (pinned.containsKey(hash) ? pinned : byHash).put(hash, compact(ending));
            onChanged.accept(ending, true);
        }
    }

    /** The latest ending under the key and principal of an epoch. */
    Optional<Title> of(Title epoch) {
        long hash = InheritedWills.hash(epoch);
        return Optional.ofNullable(pinned.getOrDefault(hash, byHash.get(hash)));
    }

    /** The ending that voids an epoch. */
    Optional<Title> after(Title epoch) {
        return of(epoch).filter(ending -> ending.getStamp() > epoch.getStamp());
    }

    /** A session has ended or left. */
    void unpin(Title epoch) {
        Title ending = pinned.remove(InheritedWills.hash(epoch));
        if (ending != null) {
            byHash.put(InheritedWills.hash(epoch), ending);
        }
    }

    /** Forgets the oldest endings beyond the limit, and pins those among them whose keys are in use. */
    void trim(Predicate<String> isInUse) {
        for (Iterator<Title> oldest = byHash.values().iterator(); byHash.size() > limit; ) {
            Title ending = oldest.next();
            oldest.remove();
            if (isInUse.test(ending.getKey())) {
                pinned.put(InheritedWills.hash(ending), ending);
            } else {
                onChanged.accept(ending, false);
            }
        }
    }

    List<Title> newest(int count) {
        return byHash.values().stream().skip(Math.max(0, byHash.size() - count)).toList();
    }

    long bytes() {
        return (long) BYTES * (byHash.size() + pinned.size());
    }

    static Note note(List<Title> ended) {
        return Note.newBuilder()
                .setTitles(Titles.newBuilder().addAllEnded(ended))
                .build();
    }
}
