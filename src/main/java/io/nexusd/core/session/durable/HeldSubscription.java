package io.nexusd.core.session.durable;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.registry.Mailbox;
import io.nexusd.core.session.registry.Resumptions;
import io.nexusd.core.session.registry.Session;
import io.nexusd.core.session.registry.SessionRegistry;
import io.nexusd.core.session.registry.SessionState;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A subscription whose sink outlasts the connections of its application, as its frontend controls it. Lives on the event loop of the
 * sessions. No method may be called from within a call to the sink.
 */
public final class HeldSubscription {
    /**
     * What an acknowledged subscription still has to deliver when it leaves a node.
     *
     * @param messages in the order of their delivery
     * @param position after these messages; empty for a subscription that has not begun
     */
    public record Remainder(List<QueuedMessage> messages, Optional<Position> position) {
        /** That of a new subscription. */
        public static final Remainder NONE = new Remainder(List.of(), Optional.empty());

        public Remainder {
            messages = List.copyOf(messages);
        }
    }

    private final Session session;
    private final Optional<Position> broughtPosition;
    private final SessionRegistry registry;
    private final Bus bus;

    public HeldSubscription(Session session, Optional<Position> broughtPosition, SessionRegistry registry, Bus bus) {
        this.session = session;
        this.broughtPosition = broughtPosition;
        this.registry = registry;
        this.bus = bus;
    }

    /**
     * Replaces the filters of a subscription without a group.
     *
     * @param retainedOf the filters whose retained messages are delivered now
     * @param maxRetained the number of messages in the backlog from which retained ones are dropped, unless these filters alone match more
     * @param request the {@link QueuedMessage#sequence} of these retained messages, by which the sink knows who has asked for them
     * @return the clock of the mesh at the change
     */
    public Future<Long> setFilters(List<String> filters, List<String> retainedOf, int maxRetained, int request) {
        session.setFilters(filters);
        if (registry.has(session)) {
            registry.subscriptionMemory().put(session);
        }
        // After a revocation or the start of a drain, nothing would remove a new route.
        List<String> routed = registry.isRouted(session) ? session.options().filters() : List.of();
        return bus.request(Interests.REFILTER, new Interests.Refilter(session.handle(), routed, retainedOf))
                .map(changed -> {
                    if (registry.has(session)) {
                        session.mailbox()
                                .addRetained(
                                        changed.retained(),
                                        Math.max(maxRetained, changed.retained().size()),
                                        request);
                        session.charge();
                        registry.balance();
                    }
                    return changed.start().floor();
                });
    }

    /**
     * Adds the messages that only another copy of the subscription had. They come next, in the order of their publication, and so do the earlier
     * ones that wait in both copies.
     */
    public void merge(List<Envelope> ofOther, Optional<Position> itsPosition, Predicate<Envelope> isLacking) {
        List<Envelope> lacking = ofOther.stream().filter(isLacking).toList();
        long last = lacking.stream().mapToLong(Envelope::number).max().orElse(-1);
        if (last < 0 || !registry.has(session)) {
            return;
        }
        Mailbox mailbox = session.mailbox();
        mailbox.prepareMerge(lacking);
        List<Envelope> messages = ofOther.stream()
                .filter(message -> isLacking.test(message) || (message.number() < last && mailbox.isQueued(message)))
                .toList();
        Journal journal = mailbox.journal();
        long nowNs = System.nanoTime();
        boolean hasYetToRead = ownPosition().isEmpty();
        for (Envelope envelope : messages) {
            QueuedMessage own = new QueuedMessage(envelope, 0, QueuedMessage.Kind.LIVE, true, nowNs);
            // Even a message behind the position may come again: the log of an origin that returns is read from its
            // absence on.
            mailbox.addMerged(
                    journal.share(own),
                    hasYetToRead && isAhead(own),
                    itsPosition.filter(at -> at.mayLackEarlier(envelope)).isPresent());
        }
        SubscriberSink sink = session.sink();
        mailbox.sortPassed(Comparator.comparingLong(
                message -> sink.mustRepeat(message) ? -1 : message.envelope().number()));
        session.charge();
        flush();
        registry.balance();
    }

    /** Ends deliveries as processed. */
    public void acknowledge(List<Long> deliveryIds) {
        if (registry.has(session)) {
            session.acknowledge(new Acknowledgement(session.id(), deliveryIds, 0, List.of(), 0), System.nanoTime());
        }
    }

    /**
     * Ends a delivery of this member of a group as processed, and makes it an outstanding delivery of a subscription without a group.
     *
     * @return its id there; empty if it is not outstanding
     */
    public OptionalLong passTo(HeldSubscription heir, long deliveryId) {
        QueuedMessage message = registry.has(session) && registry.has(heir.session)
                ? session.mailbox().complete(deliveryId)
                : null;
        if (message == null) {
            return OptionalLong.empty();
        }
        long id = heir.session.mailbox().adopt(message, System.nanoTime());
        heir.session.charge();
        return OptionalLong.of(id);
    }

    /** The application has connected again. The next flush begins with the messages that it has not acknowledged. */
    public void restart(Caller caller) {
        session.setCaller(caller);
        session.mailbox().releaseAll(System.nanoTime());
    }

    /** Whether a log has yielded a message with a number from before this subscription, as that of a node with a late clock does. */
    public boolean precedesStart(QueuedMessage message) {
        return !message.isRouted()
                && message.envelope().number() <= session.mailbox().start();
    }

    /** Whether it has a position. */
    public boolean hasBegun() {
        return position().isPresent();
    }

    /** The number of messages that wait for the sink or for their acknowledgements. */
    public int waiting() {
        return session.mailbox().queued() + session.mailbox().inFlight();
    }

    /** The size of these messages, in memory and in pages on the disk of this node. */
    public long heldBytes() {
        return session.mailbox().heldBytes()
                + session.mailbox().journal().pages().storedBytes();
    }

    /** Writes what the sink accepts. */
    public void flush() {
        session.flush(System.nanoTime());
    }

    /**
     * Ends the subscription. Its sink gets no notice.
     *
     * @param isWanted whether the application has asked for it, so that nobody misses the waiting messages
     */
    public void end(boolean isWanted) {
        if (registry.has(session)) {
            registry.remove(session, isWanted ? Meters.Dropped.UNSUBSCRIBED : Meters.Dropped.DISCONNECTED);
        }
    }

    /** Ends an acknowledged subscription without a group, so that another node can continue it. */
    public Remainder leave() {

        List<QueuedMessage> messages = session.mailbox().takeAll(!isResuming(), this::isRepeated, System.nanoTime());
        Optional<Position> position = position();

        registry.remove(session, Meters.Dropped.SUPERSEDED);
        return new Remainder(messages, position);
    }

    /** The position from which everything comes again that is not acknowledged; empty for a subscription that has not begun. */
    Optional<Position> processed() {
        return ownPosition()
                .or(() -> broughtPosition)
                .map(taken -> session.mailbox().beforeUnprocessed(taken).limitedTo(Position.MAX_ORIGINS));
    }

    /** A number that changes whenever {@link #processed} does. */
    long progress() {
        return session.mailbox().progress();
    }

    /** Sets the application and the id by which it acknowledges. Calls with the earlier id no longer reach the subscription. */
    void assignTo(Caller caller, String id) {
        session.setCaller(caller);
        session.onResumed(System.nanoTime());
        registry.rename(session, id);
        registry.onStateChanged(session);
    }

    /** A new stream begins. The deliveries that the last one has started count as failed, and all come again. */
    void redeliver() {
        Mailbox mailbox = session.mailbox();
        mailbox.redeliverInOrder(System.nanoTime());
        mailbox.setConcurrency(options().acknowledgement().orElseThrow().concurrency());
        // A late report about a delivery of another node may be forwarded here, and must not match a new one.
        mailbox.continueIdsAfter(System.currentTimeMillis() * Resumptions.DELIVERY_IDS_PER_MS);
    }

    /** Removes the number of lost messages that the sink has not been told. */
    long takeLosses() {
        return session.mailbox().takeLosses();
    }

    long oldestTimestampMs() {
        return session.mailbox().oldestTimestampMs();
    }

    boolean hasDelivered() {
        return session.mailbox().hasDelivered();
    }

    boolean isOpen() {
        return registry.has(session);
    }

    String id() {
        return session.id();
    }

    Caller caller() {
        return session.caller();
    }

    SubscribeOptions options() {
        return session.options();
    }

    /** The position at which it was opened. */
    Optional<Position> brought() {
        return broughtPosition;
    }

    private boolean isResuming() {
        return session.state() instanceof SessionState.Resuming;
    }

    /** Empty until the subscription has begun to read from the position that it has brought. */
    private Optional<Position> ownPosition() {
        return session.mailbox().position().filter(own -> !isResuming());
    }

    private Optional<Position> position() {
        return ownPosition()
                .map(own -> own.limitedTo(Position.MAX_ORIGINS))
                .or(() -> broughtPosition)
                .map(at -> session.mailbox().isIncomplete() ? at.with(Position.Flag.INCOMPLETE) : at);
    }

    /** Stores the messages that the sink does not {@link SubscriberSink#mayDiscard}, beginning with these. */
    public void keepIn(Journal journal, SubscriberSink sink, List<QueuedMessage> brought) {
        Mailbox mailbox = session.mailbox();
        mailbox.keepIn(journal);
        registry.backlogs().add(session, sink);
        journal.follow(
                message -> !sink.mayDiscard(message),
                () -> position().map(now -> new SessionRowCodec.Progress(now, isResuming() || mailbox.isBehind())));
        begin(sink, brought, message -> {
            if (isAhead(message)) {
                mailbox.addEarly(journal.share(message));
            } else {
                mailbox.addPassed(journal.share(message));
            }
        });
    }

    /** Begins with these messages, for a subscription that is not stored. One that was stored may bring some that follow its position. */
    public void keepInMemory(SubscriberSink sink, List<QueuedMessage> brought) {
        begin(sink, brought, message -> {
            if (isAhead(message)) {
                session.mailbox().anticipate(message.envelope());
            }
            session.mailbox().addToBacklog(message.envelope(), message.kind(), message.sequence());
        });
    }

    /** Queues the brought messages that can be merged with the logs, and passes those that must come before them to {@code first}. */
    private void begin(SubscriberSink sink, List<QueuedMessage> brought, Consumer<QueuedMessage> first) {
        Mailbox mailbox = session.mailbox();
        long nowNs = System.nanoTime();
        List<QueuedMessage> unsent = new ArrayList<>();
        for (QueuedMessage message : brought) {
            if (sink.mustRepeat(message)) {
                first.accept(message);
            } else {
                unsent.add(message);
            }
        }
        // The queue may be smaller than that which held them.
        int excess = mailbox.excess(unsent.stream().filter(this::isAhead).toList());
        // One that followed all passed messages at the last holder may follow unread ones of its log too.
        int lastPassed = IntStream.range(0, unsent.size())
                .filter(i -> !isAhead(unsent.get(i)) && unsent.get(i).kind() != QueuedMessage.Kind.RETAINED)
                .max()
                .orElse(0);
        for (int i = 0; i < unsent.size(); i++) {
            QueuedMessage message = unsent.get(i);
            boolean isAhead = isAhead(message);
            excess -= isAhead ? 1 : 0;
            if (isAhead && excess < 0 && i >= lastPassed) {
                mailbox.addAhead(mailbox.journal().share(message), broughtPosition.orElseThrow(), nowNs);
            } else {
                first.accept(message);
            }
        }
    }

    private boolean isAhead(QueuedMessage message) {
        return message.kind() != QueuedMessage.Kind.RETAINED
                && broughtPosition.filter(at -> at.precedes(message.envelope())).isPresent();
    }

    /** Such messages come when a peer has kept them for an earlier process of this node. */
    private boolean isRepeated(QueuedMessage message) {
        return broughtPosition.isPresent()
                && message.kind() != QueuedMessage.Kind.RETAINED
                && message.envelope().number() != 0
                && !isAhead(message);
    }
}
