package io.nexusd.core.session.durable;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.NameStates;
import io.nexusd.codec.StoredCallers;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.durable.HeldSubscription.Remainder;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.Pages;
import io.nexusd.core.session.storage.SessionStore;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.model.NodeId;
import io.nexusd.model.Position;
import io.nexusd.model.Topic;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire.FullSessions;
import io.nexusd.proto.notes.Wire.Roll;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A subscription with a name: a held subscription, and the one stream that reads it at present. Lives on the event loop of the sessions.
 */
public final class NamedSubscription implements NameSink.Owner, Journal.Source {
    /** The rules while no application acknowledges. */
    private static final AcknowledgementRules UNACKNOWLEDGED =
            new AcknowledgementRules(AcknowledgementRules.MAX_IN_FLIGHT, 0, 0, "", 0, true, false);
    /** Messages of this age are in the origin logs, which keep them for 30 s by default. */
    private static final long LOGGED_MS = 20_000;

    private static final long NS_PER_MS = 1_000_000;

    /** Opens a held subscription. */
    @FunctionalInterface
    public interface Opener {
        HeldSubscription hold(
                Caller caller, SubscribeOptions options, SubscriberSink sink, Remainder moved, Journal journal);
    }

    /** What all names of a node share. */
    public record Services(Vertx vertx, Bus bus, NodeId self, SessionStore store, Opener opener) {}

    private final Services services;
    private final String name;
    private final Consumer<NamedSubscription> onEnded;
    private final NameSink sink = new NameSink(this);
    private final Journal journal;
    private Title epoch;
    private HeldSubscription subscription;
    /** Null while there is none. Its stream begins when the subscription has started. */
    private NameHolder holder;
    /** When the holder has come or left. */
    private long sinceNs;

    private boolean isStarted;
    private boolean isDeleted;
    /** Whether an application may have processed messages since the name was opened on this node. */
    private boolean hasHadHolder;

    /** The value of {@link #progress} in the copy of the standby. */
    private long copiedProgress;
    /** The losses in the stored state, and the number of gaps with which the name was opened here. */
    private long storedDropped;

    private int storedGaps;
    private int broughtGaps;

    private NamedSubscription(
            Services services, Title epoch, String name, Journal journal, Consumer<NamedSubscription> onEnded) {
        this.services = services;
        this.epoch = epoch;
        this.name = name;
        this.onEnded = onEnded;
        this.journal = journal;
        journal.attach(this);
    }

    /**
     * Begins a name that the mesh does not know. Unless its holder says where it was, nobody knows whether a predecessor has left messages.
     */
    static NamedSubscription begin(
            Services services, Title epoch, NameHolder first, Consumer<NamedSubscription> onEnded) {
        NamedSubscription named = new NamedSubscription(
                services, epoch, first.options().durable(), services.store().open(epoch.getKey()), onEnded);
        if (first.position().isEmpty()) {
            named.addUnknownGap();
        }
        Remainder rest = new Remainder(List.of(), first.position());
        named.open(first.caller(), held(first.options(), first.options().retained()), rest);
        return named;
    }

    /** Continues the name of another node, without a holder. */
    static NamedSubscription unpack(
            Services services, Parcel parcel, long arrivedNs, Journal journal, Consumer<NamedSubscription> onEnded) {
        Stored.Name state = NameStates.parse(parcel.state());
        NamedSubscription named = new NamedSubscription(services, parcel.epoch(), state.getName(), journal, onEnded);
        named.sinceNs = arrivedNs + (journal.downtimeMs() - state.getAwayMs()) * NS_PER_MS;
        named.sink.addDropped(state.getDropped());
        named.sink.setWritten(new NameSink.Written(
                state.getWrittenOrigin(), state.getWrittenNumber(), state.getWrittenTimestampMs()));
        gaps(state).forEach(named.sink::addGap);
        named.broughtGaps = named.sink.gaps().size();
        SubscribeOptions options = new SubscribeOptions(
                "",
                state.getFiltersList(),
                "",
                state.getMaxQueued(),
                false,
                false,
                Optional.empty(),
                NameStates.backpressure(state),
                0);
        named.open(
                StoredCallers.fromStored(state.getCaller()),
                held(options, false),
                new Remainder(messages(parcel, state, arrivedNs), NameStates.position(state)));
        named.copy();
        return named;
    }

    private static List<QueuedMessage> messages(Parcel parcel, Stored.Name state, long arrivedNs) {
        Set<Integer> retained = new HashSet<>(state.getRetainedList());
        return IntStream.range(0, parcel.messages().size())
                .mapToObj(i -> new QueuedMessage(
                        parcel.messages().get(i),
                        0,
                        retained.contains(i) ? QueuedMessage.Kind.RETAINED : QueuedMessage.Kind.LIVE,
                        true,
                        arrivedNs))
                .toList();
    }

    /** Adds what an earlier copy of the name has and this one lacks. */
    void absorb(Parcel parcel) {
        Stored.Name earlier = NameStates.parse(parcel.state());
        List<QueuedMessage> all = matching(
                        new Remainder(messages(parcel, earlier, System.nanoTime()), Optional.empty()),
                        subscription.options())
                .messages()
                .stream()
                .filter(message -> message.kind() != QueuedMessage.Kind.RETAINED)
                .toList();
        List<QueuedMessage> lacking = all.stream()
                .filter(message -> !journal.knows(message.envelope()))
                .toList();
        if (parcel.epoch().getStamp() == epoch.getStamp() - 1
                && !hasHadHolder
                && subscription.brought().isPresent()
                && NameStates.position(earlier).isPresent()) {
            continueStandby(earlier, lacking);
            return;
        }
        subscription.merge(
                all.stream().map(QueuedMessage::envelope).toList(),
                NameStates.position(earlier),
                message -> !journal.knows(message));
        if (!lacking.isEmpty()) {
            gaps(earlier)
                    .filter(gap -> !gap.origin().isEmpty() && !journal.passed().hasAnyOf(gap.origin()))
                    .forEach(sink::notice);
            if (earlier.getDropped() > 0) {
                sink.notice(new Notice.BackpressureWarning(
                        earlier.getDropped(),
                        0,
                        subscription.waiting(),
                        0,
                        Notice.BackpressureWarning.Cause.SLOW_CONSUMER,
                        0));
            }
        }
    }

    /** Goes on from where a standby has got while this name was on the disk of a dead node, so that what the logs have lost since is no gap. */
    private void continueStandby(Stored.Name standby, List<QueuedMessage> lacking) {
        Position loaded = subscription.brought().orElseThrow();
        Remainder own = leaveSession();
        List<QueuedMessage> messages = Stream.concat(own.messages().stream(), lacking.stream())
                .sorted(Comparator.comparingLong(message -> message.envelope().number()))
                .toList();
        sink.keepGaps(broughtGaps);
        sink.addDropped(standby.getDropped());
        gaps(standby)
                .filter(gap -> !loaded.reported().containsKey(gap.origin()))
                .forEach(sink::addGap);
        Position position =
                NameStates.position(standby).orElseThrow().joined(loaded).with(Position.Flag.INCOMPLETE);
        open(subscription.caller(), subscription.options(), new Remainder(messages, Optional.of(position)));
    }

    /** The options of the session. It always acknowledges, so that it keeps what no application has processed. */
    private static SubscribeOptions held(SubscribeOptions wanted, boolean wantsRetained) {
        return new SubscribeOptions(
                wanted.clientId(),
                wanted.filters(),
                "",
                wanted.maxQueued(),
                wanted.batches(),
                wantsRetained,
                wanted.acknowledgement().or(() -> Optional.of(UNACKNOWLEDGED)),
                wanted.backpressure(),
                0,
                true);
    }

    private void open(Caller caller, SubscribeOptions options, Remainder rest) {
        isStarted = false;
        subscription = services.opener().hold(caller, options, sink, rest, journal);
        journal.onHeadChanged();
    }

    /** Gives the name to an application, and ends the stream that has it. */
    void take(Title granted, NameHolder next) {
        boolean isSame = holder != null && holder.id().equals(next.id());
        dismiss(isSame ? EndReason.RESUMED_ELSEWHERE : EndReason.TAKEN_OVER);
        epoch = granted;
        if (next.isClosed()) {
            services.bus().publish(Roaming.PROTECTION, new Roaming.Protection(epoch, false));
            copy();
            return;
        }
        SubscribeOptions present = subscription.options();
        boolean lacksWritten = lacksWritten(next);
        if (lacksWritten
                && journal.pages().isEmpty()
                && System.currentTimeMillis() - sink.written().timestampMs() < LOGGED_MS) {
            leaveSession();
            open(next.caller(), held(next.options(), false), new Remainder(List.of(), next.position()));
        } else {
            if (lacksWritten) {
                addUnknownGap();
            }
            if (!held(next.options(), present.retained()).equals(present)) {
                open(next.caller(), held(next.options(), false), matching(leaveSession(), next.options()));
            }
        }
        sink.setWritten(NameSink.Written.NONE);
        connect(next);
    }

    /** Whether an application that does not acknowledge states that the end of the last stream has not reached it. */
    private boolean lacksWritten(NameHolder next) {
        NameSink.Written last = sink.written();
        return next.options().acknowledgement().isEmpty()
                && next.position()
                        .filter(has -> has.numbers().getOrDefault(last.origin(), has.floor()) < last.number())
                        .isPresent();
    }

    private void addUnknownGap() {
        sink.addGap(new Notice.Gap(Loss.UNKNOWN_POSITION, "", 0, 0));
    }

    /** The messages of the new filters. The rights of the holder were checked for these only. */
    private static Remainder matching(Remainder rest, SubscribeOptions options) {
        return new Remainder(
                rest.messages().stream()
                        .filter(message ->
                                options.filters().stream().anyMatch(filter -> Topic.matches(filter, message.topic())))
                        .toList(),
                rest.position());
    }

    /** Sets the holder of a name that has none. */
    void connect(NameHolder next) {
        holder = next;
        hasHadHolder = true;
        journal.onHeadChanged();
        sinceNs = System.nanoTime();
        subscription.assignTo(next.caller(), next.id());
        next.listen(this::onWritable, () -> {
            if (next.equals(holder)) {
                release();
            }
        });
        copy();
        beginStream();
    }

    private void onWritable() {
        if (sink.forgetReported()) {
            journal.onHeadChanged();
        }
        sink.session().onWritable();
    }

    private void beginStream() {
        if (isStarted && holder != null && sink.isAway() && subscription.isOpen()) {
            SubscribeOptions options = holder.options();
            sink.addDropped(subscription.takeLosses());
            subscription.redeliver();
            copy();
            sink.attach(
                    holder.stream(),
                    options,
                    new Notice.SubscriptionInfo(subscription.id(), options.filters(), false, 0, false)
                            .at(
                                    subscription.processed().filter(any -> options.positions()),
                                    services.self().value())
                            .named(name));
            journal.onHeadChanged();
            subscription.flush();
        }
    }

    @Override
    public void onStarted() {
        HeldSubscription started = subscription;
        // The first event tells the application that the name exists. If the disk fails, it exists in memory.
        services.store().committed().onComplete(commit -> {
            isStarted |= started.equals(subscription);
            services.vertx().runOnContext(v -> beginStream());
        });
    }

    /** Ends the stream, if there is one. */
    Future<Void> dismiss(EndReason reason) {
        String quoted = "the name '" + SafeText.excerpt(name) + "' ";
        return dismiss(
                reason,
                switch (reason) {
                    case TAKEN_OVER -> takenOver(name);
                    case NOT_FOUND -> quoted + "was deleted by an operator";
                    default -> "";
                });
    }

    static String takenOver(String name) {
        return "the name '" + SafeText.excerpt(name) + "' was taken over by a newer connection"
                + "; give each running process a name of its own";
    }

    private Future<Void> dismiss(EndReason reason, String detail) {
        NameHolder last = holder;
        if (last == null) {
            return Future.succeededFuture();
        }
        release();
        return last.stream().end(reason, detail);
    }

    private void release() {
        holder = null;
        sinceNs = System.nanoTime();
        sink.detach();
        journal.onHeadChanged();
        services.bus().publish(Roaming.PROTECTION, new Roaming.Protection(epoch, false));
    }

    @Override
    public void pause() {
        dismiss(EndReason.UNSUBSCRIBED);
        copy();
    }

    @Override
    public Future<Void> onEnded(EndReason reason, String detail) {
        Future<Void> sent = dismiss(reason, detail);
        isDeleted = reason == EndReason.UNSUBSCRIBED;
        subscription.end(false);
        onEnded.accept(this);
        return sent;
    }

    /**
     * Ends the name, and drops its messages.
     *
     * @param isWanted whether nobody misses them
     */
    void end(EndReason reason, boolean isWanted) {
        isDeleted = reason == EndReason.NOT_FOUND;
        dismiss(reason);
        subscription.end(isWanted);
        onEnded.accept(this);
    }

    /** Ends a name without a holder on this node, and returns what another one needs to continue it. */
    Parcel leave() {
        journal.freeze();
        Remainder rest = leaveSession();
        List<QueuedMessage> messages = rest.messages();
        List<Integer> retained = IntStream.range(0, messages.size())
                .filter(i -> messages.get(i).kind() == QueuedMessage.Kind.RETAINED)
                .boxed()
                .toList();
        return new Parcel(
                epoch,
                state(rest.position(), retained),
                messages.stream().map(QueuedMessage::envelope).toList());
    }

    private Remainder leaveSession() {
        subscription.redeliver();
        sink.addDropped(subscription.takeLosses());
        return subscription.leave();
    }

    /** The state with which the name continues at a position. */
    Bytes state(Optional<Position> position, List<Integer> retained) {
        SubscribeOptions options = subscription.options();
        Stored.Name.Builder state = Stored.Name.newBuilder()
                .setName(name)
                .setCaller(StoredCallers.toStored(subscription.caller()))
                .addAllFilters(options.filters())
                .setMaxQueued(options.maxQueued())
                .setBackpressure(options.backpressure().map(Enum::name).orElse(""))
                .setAwayMs(awayMs())
                .setPosition(position.map(Position::text).orElse(""))
                .addAllRetained(retained)
                .setDropped(sink.dropped())
                .setWrittenOrigin(sink.written().origin())
                .setWrittenNumber(sink.written().number())
                .setWrittenTimestampMs(sink.written().timestampMs());
        for (Notice.Gap gap : sink.gaps()) {
            state.addGapsBuilder()
                    .setReason(gap.reason().name())
                    .setOrigin(gap.origin())
                    .setFromMs(gap.fromMs())
                    .setUntilMs(gap.untilMs());
        }
        return Bytes.wrap(state.build().toByteArray());
    }

    private static Stream<Notice.Gap> gaps(Stored.Name state) {
        return state.getGapsList().stream()
                .map(gap -> new Notice.Gap(
                        Loss.valueOf(gap.getReason()), gap.getOrigin(), gap.getFromMs(), gap.getUntilMs()));
    }

    /** Brings the copy of the standby up to date, if the position has moved. */
    void copyIfChanged() {
        if (progress() != copiedProgress) {
            copy();
        }
    }

    /** A number that changes whenever the position or the losses do. */
    private long progress() {
        return subscription.progress() + sink.dropped() + sink.gaps().size();
    }

    private void copy() {
        Optional<Position> position = subscription.processed();
        if (position.isPresent()) {
            copiedProgress = progress();
            services.bus()
                    .publish(
                            Roaming.NAME_CHANGED,
                            Testament.newBuilder()
                                    .setTitle(epoch)
                                    .setWill(EnvelopeEncoder.toProto(state(position, List.of())))
                                    .build());
        }
    }

    /** Begins no further delivery, so that the holder can finish those that it has. */
    void stop() {
        sink.stop();
    }

    /** Whether the holder has nothing to process or to acknowledge on this node. */
    boolean isIdle() {
        return sink.isAway()
                || subscription.waiting() == 0
                || (sink.freeDeliveries() == 0 && !subscription.hasDelivered());
    }

    /** 0 while it has a holder. */
    long awayMs() {
        return holder == null ? (System.nanoTime() - sinceNs) / NS_PER_MS : 0;
    }

    /** Whether its subscriber or an operator has ended it. */
    boolean isDeleted() {
        return isDeleted;
    }

    /** The number of messages that its subscriber has yet to process. */
    int waiting() {
        return subscription.waiting();
    }

    /** See {@code Mailbox.oldestTimestampMs}. */
    long oldestTimestampMs() {
        return subscription.oldestTimestampMs();
    }

    boolean hasHolder() {
        return holder != null;
    }

    @Override
    public Title epoch() {
        return epoch;
    }

    @Override
    public boolean isConnected() {
        return holder != null;
    }

    @Override
    public boolean isHeadOutdated() {
        if (sink.isAway()) {
            sink.addDropped(subscription.takeLosses());
        }
        return storedDropped != sink.dropped() || storedGaps != sink.gaps().size();
    }

    @Override
    public Bytes head() {
        storedDropped = sink.dropped();
        storedGaps = sink.gaps().size();
        return state(Optional.empty(), List.of());
    }

    @Override
    public List<String> filters() {
        return subscription == null ? List.of() : subscription.options().filters();
    }

    @Override
    public long filtersDigest() {
        return Pages.digest(filters().stream());
    }

    @Override
    public boolean wants(Envelope message) {
        return subscription.options().filters().stream().anyMatch(filter -> Topic.matches(filter, message.topic()));
    }

    @Override
    public List<FullSessions.Filter> fullFilters() {
        return subscription.options().filters().stream()
                .map(filter -> FullSessions.Filter.newBuilder()
                        .setFilter(filter)
                        .setName(name)
                        .build())
                .toList();
    }

    String name() {
        return name;
    }

    String principal() {
        return subscription.caller().principal();
    }

    /** The name as operators see it. */
    Roll.Client view(String node, long keptMs) {
        return Roll.Client.newBuilder()
                .setId(SafeText.excerpt(name))
                .setNode(node)
                .setPrincipal(principal())
                .setAddress(subscription.caller().address())
                .setConnected(holder != null)
                .setFilters(subscription.options().filters().size())
                .setQueued(subscription.waiting())
                .setSinceMs((System.nanoTime() - sinceNs) / NS_PER_MS)
                .setExpiresInMs(holder == null ? Math.max(0, keptMs - awayMs()) : 0)
                .build();
    }
}
