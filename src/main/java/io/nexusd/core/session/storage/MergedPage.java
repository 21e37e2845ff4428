package io.nexusd.core.session.storage;

import io.nexusd.model.Envelope;
import io.nexusd.proto.notes.Wire.BacklogPage;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Finds out whether a session has got the messages of an awaited page of another copy in a different way. A server that returns merges its
 * sessions before they have read the origin logs, and the logs have the messages that the keeper has put into pages. Not thread-safe.
 */
final class MergedPage {

    private final BacklogPage page;
    /** What the session had taken in before the merge, which adds the runs of the other copy. */
    private final PassedMessages before;

    /** The messages taken in since. A run would also cover the messages of a lost log, and a set would grow with the page. */
    private int laterMessages;

    private long sumOfLaterHashes;

    MergedPage(BacklogPage page, PassedMessages before) {
        this.page = page;
        this.before = before;
    }

    /** Whether the page may have a message that the session lacked at the merge. */
    boolean mayBring(Envelope message) {
        return Pages.overlaps(page, message.source(), message.number(), message.number()) && !precedesMerge(message);
    }

    /** The session has taken in a message that the page {@link #mayBring}. */
    void onTaken(Envelope message) {
        laterMessages++;
        sumOfLaterHashes += hash(message);
    }

    /** Different sets of consecutive numbers often have the same sum. */
    private static long hash(Envelope message) {
        return new SplittableRandom(message.number() + message.source().hashCode()).nextLong();
    }

    /**
     * Whether the session has taken in the whole content of the page.
     *
     * @param isAwaited whether another page that has not arrived may have a message
     */
    boolean repeats(List<Envelope> content, Predicate<Envelope> isAwaited) {
        List<Envelope> later =
                content.stream().filter(message -> !precedesMerge(message)).toList();
        return later.size() == laterMessages
                && later.stream().mapToLong(MergedPage::hash).sum() == sumOfLaterHashes
                && content.stream().filter(this::precedesMerge).noneMatch(isAwaited);
    }

    /** Whether the session had passed a message before the merge. */
    boolean precedesMerge(Envelope message) {
        return before.contains(message.source(), message.number());
    }

    /** The memory if no other page shared the runs. */
    long heldBytes() {
        return Pages.heldBytes(page) + before.bytes();
    }
}
