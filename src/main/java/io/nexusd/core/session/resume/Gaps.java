package io.nexusd.core.session.resume;

import io.nexusd.core.session.Notice;
import io.nexusd.model.Loss;
import java.util.ArrayList;
import java.util.List;

/** The gaps that a subscriber does not know yet, one for each reason and origin. Not thread-safe. */
final class Gaps {

    /** Further origins share one gap for each reason. */
    private static final int MAX_ORIGINS = 16;

    private static final long NS_PER_MS = 1_000_000;

    private final List<Notice.Gap> gaps = new ArrayList<>(0);

    /** Adds a loss between two readings of the clock of the mesh. With 0 as {@code through}, it lasts until now. */
    void add(Loss reason, String origin, long after, long through) {
        String named = gaps.size() < MAX_ORIGINS ? origin : "";
        long fromMs = after / NS_PER_MS;
        long untilMs = Math.max(fromMs, through == 0 ? System.currentTimeMillis() : through / NS_PER_MS + 1);
        for (int i = 0; i < gaps.size(); i++) {
            Notice.Gap known = gaps.get(i);
            if (known.reason() == reason && known.origin().equals(named)) {
                gaps.set(
                        i,
                        new Notice.Gap(
                                reason, named, Math.min(fromMs, known.fromMs()), Math.max(untilMs, known.untilMs())));
                return;
            }
        }
        gaps.add(new Notice.Gap(reason, named, fromMs, untilMs));
    }

    boolean isEmpty() {
        return gaps.isEmpty();
    }

    List<Notice.Gap> take() {
        List<Notice.Gap> taken = List.copyOf(gaps);
        gaps.clear();
        return taken;
    }
}
