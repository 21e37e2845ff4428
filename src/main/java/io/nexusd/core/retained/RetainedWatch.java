package io.nexusd.core.retained;

import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.Change;
import io.nexusd.bus.SharedState.Changes;
import io.nexusd.bus.SharedState.Kind;
import io.nexusd.bus.SharedState.Progress;
import io.nexusd.model.Utf8Order;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One watch. It reads the current values from the store page by page, at the pace of its watcher, and queues the changes of the topics that
 * it has passed. Does no I/O. Not thread-safe.
 */
final class RetainedWatch {
    private final SharedState.Watch request;
    private final ArrayDeque<Change> queue = new ArrayDeque<>(1);

    /** The last topic of the current values that the watcher has got; null after the last page. */
    private String cursor = "";

    private long queuedBytes;

    /** The last answer of a watch that has ended; null until then. */
    private Changes end;

    RetainedWatch(SharedState.Watch request) {
        this.request = request;
    }

    SharedState.Watch request() {
        return request;
    }

    long queuedBytes() {
        return queuedBytes;
    }

    boolean hasBegun() {
        return end != null || cursor == null || !cursor.isEmpty();
    }

    boolean hasNext() {
        return cursor != null || end != null || !queue.isEmpty();
    }

    void add(Change change) {
        boolean isPassed =
                cursor == null || Utf8Order.INSTANCE.compare(change.message().topic(), cursor) <= 0;
        if (isPassed && end == null) {
            queue.add(change);
            queuedBytes += change.message().memoryBytes();
        }
    }

    /** Keeps only the last change of each topic. If that does not halve the limit, the watch ends, and its watcher begins anew. */
    void shrink(long maxBytes) {
        Map<String, Change> last = new LinkedHashMap<>();
        for (Change change : queue) {
            last.remove(change.message().topic());
            last.put(change.message().topic(), change);
        }
        queue.clear();
        queuedBytes = 0;
        last.values().forEach(this::add);
        if (queuedBytes > maxBytes / 2 && queue.size() > 1) {
            endWith(new Changes(List.of(), Progress.OVERRUN));
        }
    }

    /** Ends the watch, so that its watcher knows that its values may be outdated. */
    void fallBehind(String lag) {
        endWith(new Changes(List.of(), Progress.BEHIND, lag));
    }

    private void endWith(Changes last) {
        queue.clear();
        queuedBytes = 0;
        end = last;
    }

    Changes next(RetainedStore store, long maxBytes, long nowNs) {
        if (end != null) {
            return end;
        }
        if (cursor != null) {
            RetainedStore.Slice page = store.slice(request.filter(), cursor, Integer.MAX_VALUE, maxBytes, true, nowNs);
            cursor = page.through();
            return new Changes(
                    page.messages().stream()
                            .map(message -> new Change(Kind.CURRENT, message))
                            .toList(),
                    cursor != null ? Progress.CONTINUES : Progress.CAUGHT_UP);
        }
        List<Change> taken = new ArrayList<>();
        long bytes = 0;
        while (!queue.isEmpty()) {
            int size = queue.element().message().memoryBytes();
            if (bytes + size > maxBytes && !taken.isEmpty()) {
                break;
            }
            bytes += size;
            taken.add(queue.remove());
        }
        queuedBytes -= bytes;
        return new Changes(taken, Progress.CONTINUES);
    }
}
