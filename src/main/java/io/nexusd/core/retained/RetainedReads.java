package io.nexusd.core.retained;

import io.nexusd.bus.SharedState.Page;
import io.nexusd.bus.SharedState.Read;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Fills the pages of lists in short turns. A filter that matches little visits many topics, and publishes share this event loop. Lives on the
 * event loop of the router.
 */
final class RetainedReads {
    static final int VISITS_PER_TURN = 8 * RetainedStore.MAX_VISITS;

    /** The caller of a list that has waited this long has probably given up. */
    private static final long MAX_WAIT_NS = 10_000_000_000L;

    private static final class Scan {
        private final Read request;
        private final long sinceNs = System.nanoTime();
        private final Promise<Page> reply = Promise.promise();
        private final List<Envelope> found = new ArrayList<>(0);
        private String after;
        private long bytes;

        Scan(Read request) {
            this.request = request;
            after = request.after();
        }
    }

    private final RetainedStore store;
    private final Executor nextTurn;

    /** Most lists need one step, so these go first. The open calls bound both queues. */
    private final ArrayDeque<Scan> fresh = new ArrayDeque<>();

    private final ArrayDeque<Scan> continuing = new ArrayDeque<>();
    private int visits;

    /** {@code nextTurn} runs an action after the event loop has served its sockets. */
    RetainedReads(RetainedStore store, Executor nextTurn) {
        this.store = store;
        this.nextTurn = nextTurn;
    }

    Future<Page> page(Read request) {
        Scan scan = new Scan(request);
        fresh.add(scan);
        work();
        return scan.reply.future();
    }

    private void work() {
        while (visits < VISITS_PER_TURN && !(fresh.isEmpty() && continuing.isEmpty())) {
            Scan scan = (fresh.isEmpty() ? continuing : fresh).remove();
            boolean isFirst = scan.after.equals(scan.request.after());
            if (!step(scan)) {
                if (isFirst) {
                    continuing.addLast(scan);
                } else {
                    continuing.addFirst(scan);
                }
            }
        }
    }

    /** Returns whether the list is answered. */
    private boolean step(Scan scan) {
        long nowNs = System.nanoTime();
        if (nowNs - scan.sinceNs > MAX_WAIT_NS) {
            scan.reply.complete(new Page(List.of(), false, Optional.empty(), true));
            return true;
        }
        RetainedStore.Slice slice = store.slice(
                scan.request.filter(),
                scan.after,
                scan.request.limit() - scan.found.size(),
                RetainedStore.MAX_PAGE_BYTES - scan.bytes,
                scan.found.isEmpty(),
                nowNs);
        visits += slice.visits();
        if (visits >= VISITS_PER_TURN) {
            nextTurn.execute(() -> {
                visits = 0;
                work();
            });
        }
        scan.found.addAll(slice.messages());
        if (slice.through() == null || slice.isFull()) {
            scan.reply.complete(new Page(scan.found, slice.isFull(), Optional.empty()));
            return true;
        }
        scan.bytes += slice.messages().stream().mapToLong(Envelope::memoryBytes).sum();
        scan.after = slice.through();
        return false;
    }
}
