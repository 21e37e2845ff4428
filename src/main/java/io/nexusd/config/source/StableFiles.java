package io.nexusd.config.source;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;

/** Reads the configuration files until they have stopped changing. Lives on the event loop of its owner. */
final class StableFiles {
    /** A file that is being written can be incomplete or empty. Two equal readings at this interval are taken as stable. */
    private static final long SETTLE_MS = 100;

    /** The same for a named file that has become empty, as it is during {@code curl URL > keys.json}. Its use would end all calls. */
    private static final long EMPTIED_MS = 900;

    /** After this many readings a file that keeps changing is used as it is. */
    private static final int MAX_READINGS = 20;

    private final Vertx vertx;
    private final Callable<Snapshot> reader;
    private Snapshot latest = Snapshot.none();
    private boolean closed;

    StableFiles(Vertx vertx, Callable<Snapshot> reader) {
        this.vertx = vertx;
        this.reader = reader;
    }

    Future<Snapshot> read() {
        return readOnce().compose(first -> settle(first, MAX_READINGS)).onSuccess(stable -> latest = stable);
    }

    private Future<Snapshot> settle(Snapshot last, int readingsLeft) {
        if (last.equals(latest) || readingsLeft == 0) {
            return Future.succeededFuture(last);
        }
        return vertx.timer(last.hasEmptied(latest) ? EMPTIED_MS : SETTLE_MS).transform(tick -> {
            // Undeploying the verticle cancels the timer.
            if (closed || tick.failed()) {
                return Future.succeededFuture(last);
            }
            return readOnce()
                    .compose(next -> next.equals(last) ? Future.succeededFuture(next) : settle(next, readingsLeft - 1));
        });
    }

    private Future<Snapshot> readOnce() {
        return vertx.executeBlocking(reader);
    }

    void close() {
        closed = true;
    }
}
