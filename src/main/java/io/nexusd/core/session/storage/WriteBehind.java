package io.nexusd.core.session.storage;

import io.nexusd.core.disk.Disk;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

/**
 * Decides when sessions are written: at the end of the turn in which it has changed, or else when the previous write is
 * committed. Its owner only notes what has changed. So each commit is a consistent snapshot, changes that undo each other are never written,
 * and nothing queues up for a disk that is slow or fails. Lives on one event loop.
 */
final class WriteBehind {
    private static final long RETRY_MS = 250;

    private final Vertx vertx;
    private final Disk disk;
    private final Runnable write;
    /** The commit of the changes that are not written yet; null if there are none. */
    private Promise<Void> next;
    /** The commit of the last write; null once it has succeeded. */
    private Promise<Void> current;
    /** Null unless the last write is being retried. */
    private Throwable failure;

    /** Creates a schedule for {@code write}, which passes all changes since its last call to the disk. */
    WriteBehind(Vertx vertx, Disk disk, Runnable write) {
        this.vertx = vertx;
        this.disk = disk;
        this.write = write;
    }

    void onChanged() {
        if (next == null) {
            next = Promise.promise();
            if (current == null) {
                vertx.runOnContext(v -> begin());
            }
        }
    }

    /** Completes when all changes so far are committed, and fails if the disk does. Calls that wait for one commit get the same future. */
    Future<Void> committed() {
        if (failure != null) {
            return Future.failedFuture(failure);
        }
        return next != null ? next.future() : current != null ? current.future() : Future.succeededFuture();
    }

    private void begin() {
        current = next;
        try {
            write.run();
        } finally {
            next = null;
            disk.committed().onComplete(this::end);
        }
    }

    private void end(AsyncResult<Void> commit) {
        Promise<Void> ended = current;
        failure = commit.cause();
        if (commit.succeeded()) {
            current = null;
            if (next != null) {
                vertx.runOnContext(v -> begin());
            }
            ended.tryComplete();
            return;
        }
        vertx.setTimer(RETRY_MS, timer -> disk.committed().onComplete(this::end));
        Promise<Void> waiting = next;
        next = waiting == null ? null : Promise.promise();
        ended.tryFail(failure);
        if (waiting != null) {
            waiting.fail(failure);
        }
    }
}
