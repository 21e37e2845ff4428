package io.nexusd.frontend;

import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The memory of the pages that the watches of one event loop are writing. Each watcher needs its own encoded copy of a value, so a large page
 * is encoded only when there is room for it, or when no other large page of this loop is being written.
 */
final class PageMemory {
    /** A page of this size does not wait. The number of watches bounds these. */
    static final int SMALL_BYTES = 4096;

    /** The buffer of a page, and its copy on the way to the socket. */
    private static final int COPIES = 2;

    /** Other holders free memory without notice. */
    private static final long RETRY_MS = 250;

    /** A watch that waited longer would seem live without being so. */
    private static final long MAX_WAIT_NS = 20_000_000_000L;

    private record Waiting(long bytes, long sinceNs, BooleanSupplier isOver, Runnable onOverdue, Runnable write) {}

    private final MemoryBudget budget;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private int largeWrites;
    private boolean isAdvancing;
    private boolean isRetryScheduled;

    PageMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Encodes and writes a page of about this size, unless its watch is over by then, or the page has waited too long. */
    void write(
            long bytes,
            BooleanSupplier isOver,
            Runnable onOverdue,
            Supplier<Buffer> encoder,
            Function<Buffer, Future<Void>> writer) {
        if (bytes <= SMALL_BYTES) {
            charged(encoder.get(), writer);
            return;
        }
        waiting.add(new Waiting(bytes, System.nanoTime(), isOver, onOverdue, () -> {
            Buffer encoded = encoder.get();
            largeWrites++;
            charged(encoded, writer).onComplete(written -> {
                largeWrites--;
                advance();
            });
        }));
        advance();
    }

    /** Lets go of the pages of watches that are over. */
    void forgetEnded() {
        waiting.removeIf(page -> page.isOver().getAsBoolean());
    }

    private Future<Void> charged(Buffer encoded, Function<Buffer, Future<Void>> writer) {
        long size = (long) COPIES * encoded.length();
        budget.charge(Holder.QUEUES, size);
        return writer.apply(encoded).andThen(written -> budget.charge(Holder.QUEUES, -size));
    }

    private void advance() {
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        try {
            // A smaller page may pass, so that stalled watchers of large values do not stop all others.
            for (int i = waiting.size(); i > 0 && !waiting.isEmpty(); i--) {
                Waiting page = waiting.remove();
                if (largeWrites == 0
                        || budget.held(Holder.QUEUES) + COPIES * page.bytes() <= budget.allowance(Holder.QUEUES) / 2) {
                    page.write().run();
                } else if (System.nanoTime() - page.sinceNs() > MAX_WAIT_NS) {
                    page.onOverdue().run();
                } else {
                    waiting.add(page);
                }
            }
        } finally {
            isAdvancing = false;
        }
        if (largeWrites == 0 && !waiting.isEmpty()) {
            advance();
        } else if (!waiting.isEmpty() && !isRetryScheduled) {
            isRetryScheduled = true;
            Vertx.currentContext().owner().setTimer(RETRY_MS, timer -> {
                isRetryScheduled = false;
                advance();
            });
        }
    }
}
