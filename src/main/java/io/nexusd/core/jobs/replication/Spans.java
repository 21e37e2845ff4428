package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.replication.Durability.Kept;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes that some waits cover. Each wait covers those of the earlier ones and its own, so it is the number of the first spans. A list
 * for each would cost the square of the groups that publish in one turn. Not thread-safe.
 */
final class Spans {
    private static final int NONE = Integer.MAX_VALUE;

    /** The changes after one count, up to another. */
    private record Span(Progress progress, long after, long through) {}

    private final List<Span> spans = new ArrayList<>();

    /** The numbers of the first spans that are received, answered, and judged. */
    private int received;

    private int answered;
    private int judged;

    /** The first judged span with each outcome. */
    private int firstNowhere = NONE;

    private int firstInMemory = NONE;
    private int firstCopied = NONE;

    /** Adds the unanswered changes up to one, if there are any. */
    void add(Progress progress, long through) {
        if (through > progress.answered) {
            spans.add(new Span(progress, progress.answered, through));
        }
    }

    int size() {
        return spans.size();
    }

    boolean areReceived(int count) {
        while (received < count
                && spans.get(received).progress().received
                        >= spans.get(received).through()) {
            received++;
        }
        return received >= count;
    }

    boolean areAnswered(int count) {
        while (answered < count
                && spans.get(answered).progress().answered
                        >= spans.get(answered).through()) {
            answered++;
        }
        return answered >= count;
    }

    /** The worst outcome of the first spans, which must be answered. */
    Kept kept(int count) {
        judge(count);
        return firstNowhere < count ? Kept.NOWHERE : firstInMemory < count ? Kept.IN_MEMORY : Kept.ON_DISK;
    }

    /** Whether another node may have a change of the first spans, which must be answered. */
    boolean mayBeCopied(int count) {
        judge(count);
        return firstCopied < count;
    }

    private void judge(int count) {
        for (; judged < count; judged++) {
            Span span = spans.get(judged);
            Kept kept = span.progress().keptAfter(span.after());
            firstNowhere = Math.min(firstNowhere, kept == Kept.NOWHERE ? judged : NONE);
            firstInMemory = Math.min(firstInMemory, kept == Kept.IN_MEMORY ? judged : NONE);
            firstCopied = Math.min(firstCopied, span.progress().mayBeCopiedAfter(span.after()) ? judged : NONE);
        }
    }
}
