package io.nexusd.core.session.registry;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.ack.AcknowledgedDeliveries;
import io.nexusd.core.session.ack.InFlightMessages;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.SessionPages;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.telemetry.Meters;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the messages of one stored session between its mailbox and its {@link SessionPages}. The order of delivery is: the parked messages, the
 * pages, the deferred messages. Lives on the event loop of the sessions.
 */
final class Pager implements SessionPages.Reader {

    private static final Logger LOG = LoggerFactory.getLogger(Pager.class);

    /** How long a subscriber waits for a page that no server sends. A server restarts, or its keeper takes over, within this time. */
    private static final long AWAIT_NS = 60_000_000_000L;

    private static final long RETRY_NS = 5_000_000_000L;

    /** A session without a disk asks again only after a second, so it takes this many pages ahead. */
    private static final int PAGES_AHEAD = 8;

    private record Wait(long pageId, long offers, long sinceNs) {}

    private final BooleanSupplier isLossless;
    private final BooleanSupplier isCatchingUp;
    private final Journal journal;
    private final SessionPages pages;
    private final SubscriberSink sink;
    private final AcknowledgedDeliveries deliveries;
    private final InFlightMessages inFlight;
    private final PageReads reads;
    private final Meters meters;
    private final Runnable flush;

    /** The messages in pages that count as targets of this subscription. */
    private long counted;

    /** Null unless the subscriber waits for an awaited page. */
    private Wait wait;

    private OptionalLong failedNs = OptionalLong.empty();
    private boolean isReading;
    private boolean isClosed;

    Pager(
            Journal journal,
            BooleanSupplier isLossless,
            BooleanSupplier isCatchingUp,
            SubscriberSink sink,
            AcknowledgedDeliveries deliveries,
            PageReads reads,
            Meters meters,
            Runnable flush) {
        this.isLossless = isLossless;
        this.isCatchingUp = isCatchingUp;
        this.sink = sink;
        this.deliveries = deliveries;
        this.reads = reads;
        this.meters = meters;
        this.flush = flush;
        this.journal = journal;
        pages = journal.pages();
        inFlight = deliveries.inFlight;
        pages.setReader(this);
        count();
    }

    private boolean isActive() {
        return !isClosed && journal.isFollowing();
    }

    /** Whether a message that the position has passed belongs behind the pages. */
    boolean followsPages(QueuedMessage message) {
        return message.kind() != QueuedMessage.Kind.RETAINED
                && pages.precede(message.envelope())
                && !sink.mustRepeat(message);
    }

    /** To be called before the sink is served. */
    void prepare() {
        if (pages.isEmpty()) {
            inFlight.parkDeferred();
        }
    }

    /** To be called after the sink is served. */
    void advance(long nowNs) {
        if (!isActive()) {
            return;
        }
        if (!pages.isEmpty()) {
            deliveries.deferAll(sink, nowNs);
        }
        if (journal.bytes() > 0 && PagingRules.writes(reads.room(), journal.bytes(), inFlight.deferred())) {
            write(nowNs);
        }
        if (!pages.isEmpty() && !sink.isAway()) {
            readNext(nowNs);
        }
    }

    /** Whether the disk has room for the messages that wait in memory. */
    boolean canWrite() {
        return isActive() && isLossless.getAsBoolean() && pages.hasRoom();
    }

    /** Moves waiting messages to pages, as far as the disk takes them. */
    void write(long nowNs) {
        if (!canWrite() || pages.writableBytes() <= 0) {
            return;
        }
        deliveries.deferAll(sink, nowNs);
        long before = pages.messages();
        if (sink.isAway()) {
            pages.prepend(inFlight.takeParked(pages.writableBytes(), message -> !sink.mustRepeat(message)));
        }
        pages.append(inFlight.takeDeferred(pages.writableBytes()));
        counted += pages.messages() - before;
        inFlight.compact();
        prepare();
    }

    private void readNext(long nowNs) {
        BacklogPage page = pages.next();
        if (isReading
                || !pages.isHere(page)
                || inFlight.parked() > page.getMessages()
                || (failedNs.isPresent() && nowNs - failedNs.getAsLong() < RETRY_NS)
                || !reads.admits(page, isStarved())) {
            return;
        }
        isReading = true;
        reads.onBegun(page);
        pages.read(page).onComplete(read -> {
            isReading = false;
            reads.onEnded(page);
            if (!isActive()) {
                return;
            }
            // The page may have expired or grown, or an earlier one may have come.
            boolean isNext = !pages.isEmpty() && pages.next().getId() == page.getId();
            if (isNext && read.succeeded()) {
                failedNs = OptionalLong.empty();
                pages.removeNext();
                counted -= page.getMessages();
                park(read.result());
            } else if (isNext) {
                onUnread(read.cause());
            }
            flush.run();
        });
    }

    private boolean isStarved() {
        return inFlight.parked() == 0 && !inFlight.hasDelivered();
    }

    private void onUnread(Throwable cause) {
        if (failedNs.isEmpty()) {
            LOG.warn(
                    "the backlog of a session cannot be read, and its subscriber waits error={}; check the disk of data.dir",
                    cause.getMessage());
        }
        failedNs = OptionalLong.of(System.nanoTime());
    }

    private void park(List<QueuedMessage> messages) {
        for (QueuedMessage message : messages) {
            if (journal.wants(message.envelope())) {
                inFlight.park(journal.share(message));
            } else {
                meters.dropped(Meters.Dropped.UNSUBSCRIBED, message.topic(), 1);
            }
        }
    }

    @Override
    public boolean canTake(BacklogPage page) {
        return isActive()
                && !sink.isAway()
                && inFlight.parked() < (long) PAGES_AHEAD * page.getMessages()
                && reads.admits(page, isStarved());
    }

    @Override
    public void take(List<QueuedMessage> messages) {
        // Those of an awaited page are counted already.
        meters.targets(messages.size() - (counted - pages.messages()));
        counted = pages.messages();
        park(messages);
        flush.run();
    }

    @Override
    public Set<String> withdraw(List<QueuedMessage> messages) {
        Set<String> ids = liveIds(messages);
        List<QueuedMessage> removed = inFlight.removeDeferred(message -> message.kind() != QueuedMessage.Kind.RETAINED
                && ids.contains(message.envelope().messageId()));
        meters.dropped(Meters.Dropped.SUPERSEDED, removed.size());
        return liveIds(removed);
    }

    private static Set<String> liveIds(List<QueuedMessage> messages) {
        return messages.stream()
                .filter(message -> message.kind() != QueuedMessage.Kind.RETAINED)
                .map(message -> message.envelope().messageId())
                .collect(Collectors.toSet());
    }

    @Override
    public boolean isCatchingUp() {
        return isCatchingUp.getAsBoolean();
    }

    @Override
    public void onPagesChanged() {
        if (!isClosed) {
            uncount(Meters.Dropped.SUPERSEDED);
            // An awaited page that has arrived changes no order.
            if (count() > 0) {
                inFlight.deferParked(this::followsPages);
            }
            flush.run();
        }
    }

    /** Counts the messages of added pages, and returns their number. */
    private long count() {
        long added = pages.messages() - counted;
        meters.targets(added);
        counted = pages.messages();
        return added;
    }

    /** Deletes the pages that have expired, and ends the wait for pages that nobody sends. */
    void tick(long nowNs) {
        if (!isActive()) {
            return;
        }
        while (!pages.isEmpty() && hasExpired(pages.next())) {
            pages.removeNext();
        }
        uncount(Meters.Dropped.EXPIRED);
        boolean isBlocked = !pages.isEmpty() && !sink.isAway() && inFlight.parked() == 0 && !pages.isHere(pages.next());
        if (!isBlocked) {
            wait = null;
        } else if (wait == null || wait.pageId() != pages.next().getId()) {
            wait = new Wait(pages.next().getId(), pages.offers(), nowNs);
        } else if (nowNs - wait.sinceNs() > AWAIT_NS) {
            // A server that offers other pages may have all but this one.
            pages.passAwaited(wait.offers() == pages.offers() ? Integer.MAX_VALUE : 1);
            LOG.warn(
                    "no server in reach has the older messages of a session, so its subscriber gets the later ones first messages={};"
                            + " start the servers that have stopped",
                    uncount(Meters.Dropped.SUPERSEDED));
        }
    }

    private static boolean hasExpired(BacklogPage page) {
        return page.getExpiresAtMs() != 0 && page.getExpiresAtMs() < System.currentTimeMillis();
    }

    private long uncount(Meters.Dropped reason) {
        long removed = counted - pages.messages();
        if (removed > 0) {
            meters.dropped(reason, removed);
            counted -= removed;
        }
        return removed;
    }

    /** The subscription has ended. The pages belong to its journal. */
    void close(Meters.Dropped reason) {
        isClosed = true;
        if (counted > 0) {
            meters.dropped(reason, counted);
            counted = 0;
        }
    }
}
