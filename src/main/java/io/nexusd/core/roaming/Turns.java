package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NoteExchange;
import io.vertx.core.Future;
import java.util.function.Consumer;

/**
 * Decides in which turns of the router the sessions have something to do. Most turns concern only messages and jobs. Lives on the event loop of the
 * router.
 */
final class Turns {

    private final NoteExchange notes;
    private long seenChanges;
    private boolean isDue = true;

    Turns(NoteExchange notes) {
        this.notes = notes;
    }

    /** An input has arrived that can wait for the next turn. */
    void onInput() {
        isDue = true;
    }

    /** An input has arrived that is to be acted on at the end of this turn. */
    void wake() {
        onInput();
        notes.wake();
    }

    /** See {@link NoteExchange#ask}. */
    <T> Future<T> ask(Consumer<Consumer<T>> operation) {
        onInput();
        return notes.ask(operation);
    }

    /** Returns whether an input has arrived or a member has changed since the last call. */
    boolean takeDue() {
        boolean wasDue = isDue || seenChanges != notes.peers().changes();
        isDue = false;
        seenChanges = notes.peers().changes();
        return wasDue;
    }
}
