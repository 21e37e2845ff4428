package io.nexusd.core.roaming;

import io.nexusd.bus.Storage.Row;
import io.nexusd.core.session.storage.Pages;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The pages in a mirror that no longer changes. Those of a session are offered once it has left the mirror. Lives on the event loop of the router. */
final class MirrorPages implements PageSender.Source {

    /** A mirror leaves each page once. The serials of the sessions of this node are positive. */
    private static final long SERIAL = 0;

    private final Mirror mirror;
    private final PageSender sender;
    private final Runnable wake;

    /** By the key of their session. */
    private final Map<String, List<StoredPage>> unoffered = new HashMap<>();

    /** The pages that no session has taken. Null until they are read. */
    private Set<Long> remaining;

    private long unofferedBytes;
    private boolean isReading;
    private boolean isClosed;

    MirrorPages(Mirror mirror, PageSender sender, Runnable wake) {
        this.mirror = mirror;
        this.sender = sender;
        this.wake = wake;
    }

    /** Reads the list of the pages, unless that has been done. */
    void load() {
        if (remaining != null || isReading) {
            return;
        }
        isReading = true;
        mirror.pages().onComplete(read -> {
            isReading = false;
            if (read.succeeded() && !isClosed) {
                remaining = new HashSet<>();
                for (StoredPage page : read.result()) {
                    remaining.add(page.getPage().getId());
                    unoffered
                            .computeIfAbsent(page.getTitle().getKey(), first -> new ArrayList<>(1))
                            .add(page);
                    unofferedBytes += Pages.heldBytes(page);
                }
                List.copyOf(unoffered.keySet()).stream()
                        .filter(key -> !mirror.has(key))
                        .forEach(this::offer);
                wake.run();
            }
        });
    }

    /** A session has left the mirror. */
    void offer(String key) {
        Optional.ofNullable(unoffered.remove(key)).filter(any -> !isClosed).ifPresent(pages -> {
            unofferedBytes -= pages.stream().mapToLong(Pages::heldBytes).sum();
            sender.add(pages, SERIAL, this);
        });
    }

    /** Whether the mirror is known to have no page. */
    boolean isEmpty() {
        return remaining != null && remaining.isEmpty();
    }

    @Override
    public Future<List<Row>> read(StoredPage page) {
        return mirror.read(page);
    }

    @Override
    public void delete(long id, long serial) {
        remaining.remove(id);
        mirror.removePage(id);
    }

    /** The mirror is erased. */
    void close() {
        isClosed = true;
        sender.remove(this);
    }

    long heldBytes() {
        return unofferedBytes;
    }
}
