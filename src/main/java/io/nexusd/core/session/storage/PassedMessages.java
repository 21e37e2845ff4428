package io.nexusd.core.session.storage;

import io.nexusd.codec.SessionRowCodec;
import io.nexusd.codec.SessionRowCodec.Run;
import io.nexusd.model.Bytes;
import io.nexusd.model.Position;
import io.nexusd.proto.notes.Wire.BacklogPage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The messages that a stored session has taken in, as runs of numbers without a gap. A position cannot tell: it also passes what was out of
 * reach, and another copy of the session may have just that. A forgotten run causes duplicates, never a loss. Not thread-safe.
 */
public final class PassedMessages {
    private static final int MAX_RUNS = 32;
    private static final int RUN_BYTES = 80;

    public static final int MAX_BYTES = MAX_RUNS * RUN_BYTES;

    /** The oldest first. */
    private final List<Run> closed = new ArrayList<>(0);
    /** The runs that grow, by origin. */
    private final Map<String, Run> open = new LinkedHashMap<>(2, 1, true);
    /** The gaps that the session has yet to pass, by origin: the number after which each begins, and its last number. */
    private final Map<String, NavigableMap<Long, Long>> gaps = new LinkedHashMap<>(2);

    /** A gap that had no room here may follow any number up to this one, so a run that ends there must not grow. */
    private long forgottenThrough = Long.MIN_VALUE;

    private boolean isChanged;

    /** Adds the next message of an origin. */
    void add(String origin, long number) {
        if (extend(origin, number)) {
            return;
        }
        if (gaps.containsKey(origin) && gaps.get(origin).firstKey() < number) {
            addSingle(origin, number);
        } else {
            open.put(origin, new Run(hash(origin), number, number));
            onChanged();
        }
    }

    /** Lets the growing run of an origin end at a number; false if it has none, or a gap lies between. */
    boolean extend(String origin, long number) {
        boolean passesGap = !gaps.isEmpty() && passGaps(origin, number);
        Run run = open.get(origin);
        if (run == null) {
            return false;
        }
        if (passesGap || run.last() <= forgottenThrough) {
            closed.add(open.remove(origin));
            return false;
        }
        open.put(origin, new Run(run.origin(), run.first(), number));
        isChanged = true;
        return true;
    }

    /** Forgets the gaps that end before a number. Returns whether any gap has begun before that number. */
    private boolean passGaps(String origin, long number) {
        NavigableMap<Long, Long> ahead = gaps.get(origin);
        if (ahead == null || ahead.firstKey() >= number) {
            return false;
        }
        ahead.headMap(number).values().removeIf(through -> through < number);
        if (ahead.isEmpty()) {
            gaps.remove(origin);
        }
        return true;
    }

    /** Lets the runs that end at a position grow again, so that a session which moves often needs no more of them. */
    void continueAt(Position position) {
        position.numbers().forEach((origin, number) -> {
            if (!position.reported().containsKey(origin) && !open.containsKey(origin)) {
                closed.stream()
                        .filter(run -> run.last() == number && run.origin() == hash(origin))
                        .min(Comparator.comparingLong(Run::first))
                        .filter(closed::remove)
                        .ifPresent(run -> open.put(origin, run));
            }
        });
    }

    /** Adds a message that says nothing about its neighbours. It takes the place of no other run. */
    void addSingle(String origin, long number) {
        if (closed.size() + open.size() < MAX_RUNS && !contains(origin, number)) {
            closed.add(0, new Run(hash(origin), number, number));
            onChanged();
        }
    }

    /** Messages of an origin may be missing right after a number, and after each of its messages up to {@code through}. */
    void onGap(String origin, long after, long through) {
        gaps.computeIfAbsent(origin, first -> new TreeMap<>()).merge(after, Math.max(after, through), Math::max);
        if (gaps.size() > MAX_RUNS) {
            Map<Long, Long> oldest = gaps.remove(gaps.keySet().iterator().next());
            forgottenThrough = Math.max(forgottenThrough, Collections.max(oldest.values()));
        }
    }

    /** Adds the runs of an earlier process, of another node or of another copy. */
    void addAll(Bytes encoded) {
        for (Run run : SessionRowCodec.runs(encoded)) {
            if (!covers(run.origin(), run.first(), run.last())) {
                closed.removeIf(part ->
                        part.origin() == run.origin() && run.first() <= part.first() && part.last() <= run.last());
                closed.add(run);
            }
        }
        closed.sort(Comparator.comparingLong(Run::last));
        onChanged();
    }

    private void onChanged() {
        isChanged = true;
        while (closed.size() + open.size() > MAX_RUNS) {
            if (closed.isEmpty()) {
                open.remove(open.keySet().iterator().next());
            } else {
                closed.remove(0);
            }
        }
    }

    boolean contains(String origin, long number) {
        return covers(hash(origin), number, number);
    }

    boolean containsAll(String origin, long first, long last) {
        return covers(hash(origin), first, last);
    }

    public boolean hasAnyOf(String origin) {
        return covers(hash(origin), Long.MAX_VALUE, 0);
    }

    private boolean covers(long origin, long first, long last) {
        return runs().anyMatch(run -> run.origin() == origin && run.first() <= first && last <= run.last());
    }

    private Stream<Run> runs() {
        return Stream.concat(closed.stream(), open.values().stream());
    }

    /** Whether the runs have changed since the last call. */
    boolean takeChange() {
        boolean taken = isChanged;
        isChanged = false;
        return taken;
    }

    public Bytes encode() {
        return SessionRowCodec.encode(runs().toList());
    }

    /** The encoding for a session that has pages; see {@link SessionRowCodec#encodePaged}. */
    Bytes encodePaged(List<BacklogPage> pages) {
        return SessionRowCodec.encodePaged(runs().toList(), pages);
    }

    int bytes() {
        return RUN_BYTES * (closed.size() + open.size());
    }

    /** Part of the format. */
    private static long hash(String origin) {
        long hash = 0;
        for (int i = 0; i < origin.length(); i++) {
            hash = (hash ^ origin.charAt(i)) * 1_099_511_628_211L;
        }
        return hash;
    }
}
