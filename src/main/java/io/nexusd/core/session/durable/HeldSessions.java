package io.nexusd.core.session.durable;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.PassedMessages;
import io.nexusd.core.session.storage.SessionStore;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The sessions of one kind that this node holds for the mesh: those of MQTT clients, or subscriptions with a name. In: the decisions of the
 * router, and sessions from other nodes. Out: claims, and the sessions that end or leave. Lives on the event loop of the sessions.
 *
 * @param <S> a session
 */
public final class HeldSessions<S> {
    /** What differs between the kinds. */
    public interface Kind<S> {
        /** Whether an epoch is of this kind. */
        boolean has(Title epoch);

        /** The most sessions that this node takes over from others. */
        long capacity();

        /**
         * Continues a session whose client is away.
         *
         * @param arrivedNs the time from which those in the parcel count
         * @param journal to which the session attaches itself
         * @throws IllegalArgumentException for a parcel that no valid node sends
         */
        S open(Parcel parcel, long arrivedNs, Journal journal);

        /** Ends a session, because a later one has arrived under its key. It is to be {@link HeldSessions#remove}d. */
        void onReplaced(S session);

        /** Gives up a session whose client has connected to another node. It is to be {@link HeldSessions#remove}d. */
        void onWanted(S session, Roaming.Release release);

        /** Ends a stored session, because a later one has arrived under its key, and returns what that has to {@link #absorb}. */
        Optional<Parcel> vacate(S session);

        /**
         * Adds what an earlier session of the same principal has and this one lacks.
         *
         * @throws IllegalArgumentException for a parcel that no valid node sends
         */
        void absorb(S session, Parcel earlier);

        Title epoch(S session);

        /** The clock of the mesh before which a filter of a session takes no message, or 0. The wall clock may be behind it. */
        default long beginning(S session) {
            return 0;
        }

        /** Gives up a session that outlasts its connection, so that it is opened again with a journal. */
        void reopen(S session);

        /** Reports that a session and its messages are lost. */
        void onLost(Parcel parcel, String reason);

        /** Sessions were added or removed, or wait to be opened. */
        void onChanged();
    }

    private final Vertx vertx;
    private final Bus bus;
    private final Meters meters;
    private final SessionStore store;
    private final Kind<S> kind;
    private final Account memory;
    private final Map<String, S> byKey = new HashMap<>();
    /** One for each connection that waits for its session. */
    private final Map<Long, Consumer<Roaming.Decided>> claims = new HashMap<>();

    /** The journals of the sessions that were stored before they came to this node, if it stores none. */
    private final Map<String, Journal> unstored = new HashMap<>();

    private final Arrivals arrivals = new Arrivals();
    private long lastClaim;
    private boolean isSealed;
    private boolean isOpening;

    public HeldSessions(Vertx vertx, Bus bus, Meters meters, SessionStore store, Kind<S> kind) {
        this.store = store;
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.kind = kind;
        memory = bus.memory().open(Holder.SUBSCRIPTIONS);
    }

    public void listen() {
        store.whenTurnedOn(() -> opened().forEach(kind::reopen));
        store.register(kind::has, (parcel, baseNs, journal) -> {
            S session = kind.open(parcel, baseNs, journal);
            add(parcel.epoch(), session);
            return kind.beginning(session);
        });
        bus.on(Roaming.DECIDED, decided -> {
            if (kind.has(decided.epoch())) {
                claims.remove(decided.id()).accept(decided);
            }
        });
        bus.on(Roaming.RELEASE, release -> {
            if (kind.has(release.epoch())) {
                onRelease(release);
            }
        });
        bus.on(Roaming.ARRIVED, parcel -> {
            if (kind.has(parcel.epoch())) {
                onArrived(parcel);
            }
        });
        bus.on(Roaming.OUTDATED, parcel -> {
            if (kind.has(parcel.epoch())) {
                onOutdated(parcel);
            }
        });
    }

    private void onOutdated(Parcel earlier) {
        String key = earlier.epoch().getKey();
        S later = get(key);
        if (later == null && earlier.isStored()) {
            // The later one has just left. The router finds another place.
            bus.publish(
                    Roaming.RELEASED, new Roaming.Released(earlier.epoch(), Optional.of(earlier), Optional.empty()));
        } else if (later == null
                || !kind.epoch(later).getOwner().equals(earlier.epoch().getOwner())
                || !(earlier.isStored() || SessionEpochs.isName(earlier.epoch()))) {
            countLost(earlier, "its node was out of reach when the client connected");
        } else if (earlier.isStored() || store.isOn()) {
            // Otherwise the later name has read the same messages from the logs, or has reported a gap.
            try {
                Journal journal = unstored.getOrDefault(key, store.journal(key));
                journal.addPages(earlier.passed());
                kind.absorb(later, earlier);
                journal.addPassed(earlier.passed());
                store.journal(key).onHeadChanged();
            } catch (IllegalArgumentException e) {
                countLost(earlier, "this node cannot take it over: " + e.getMessage());
            }
        }
    }

    /** Removes a session that was ended on purpose, and has its copies on other disks ended too; see {@link Roaming.Ended}. */
    public void delete(Title epoch, Optional<Testament> will, boolean isFinal) {
        Journal journal = store.journal(epoch.getKey());
        // The ending of a copy would void the pages that the original still awaits.
        boolean endsCopies = journal.isOn() && (isFinal || !journal.awaitsPages());
        remove(epoch, Optional.empty(), will);
        if (endsCopies) {
            bus.publish(Roaming.ENDED, new Roaming.Ended(epoch, isFinal));
        }
    }

    private Parcel withPassed(Parcel parcel) {
        Journal inMemory = unstored.remove(parcel.epoch().getKey());
        if (inMemory != null) {
            return new Parcel(parcel.epoch(), parcel.state(), parcel.messages(), inMemory.encodePassed(), false);
        }
        Journal journal = store.journal(parcel.epoch().getKey());
        return journal.isOn() && journal.isFrozenAs(parcel.epoch())
                ? new Parcel(parcel.epoch(), parcel.state(), parcel.messages(), journal.encodePassed())
                : parcel;
    }

    /** Sends the claim that is made for an id. If it is granted, the session is here, or has to be added or {@link #remove}d. */
    public void claim(LongFunction<Roaming.Claim> claim, Consumer<Roaming.Decided> onDecided) {
        claims.put(++lastClaim, onDecided);
        bus.publish(Roaming.CLAIM, claim.apply(lastClaim));
    }

    /** The number of claims that are not decided. */
    public int claims() {
        return claims.size();
    }

    /** The session with a key; null for none. It is opened if it waits among the arrivals. */
    public S get(String key) {
        open(key);
        return byKey.get(key);
    }

    /** The sessions that are open. */
    public List<S> opened() {
        return List.copyOf(byKey.values());
    }

    /** Opens and returns all sessions. */
    public List<S> all() {
        arrivals.keys().forEach(this::open);
        return opened();
    }

    /** The number of sessions, open or not. */
    public int size() {
        return byKey.size() + arrivals.size();
    }

    public int openedSize() {
        return byKey.size();
    }

    public void add(Title epoch, S session) {
        byKey.put(epoch.getKey(), session);
        kind.onChanged();
    }

    /**
     * Gives up an epoch, and the session if there is one.
     *
     * @param parcel empty unless the session continues on another node
     * @param will for the node that takes the epoch
     */
    public void remove(Title epoch, Optional<Parcel> parcel, Optional<Testament> will) {
        byKey.remove(epoch.getKey());
        if (parcel.isEmpty()) {
            store.delete(epoch.getKey());
            unstored.remove(epoch.getKey());
        }
        kind.onChanged();
        bus.publish(Roaming.RELEASED, new Roaming.Released(epoch, parcel.map(this::withPassed), will));
        charge();
    }

    private void onRelease(Roaming.Release release) {
        S session = get(release.epoch().getKey());
        if (session != null) {
            kind.onWanted(session, release);
        } else if (!isSealed) {
            // Otherwise a drain has given the session up already, and the router takes that as the answer.
            remove(release.epoch(), Optional.empty(), Optional.empty());
        }
    }

    private void onArrived(Parcel parcel) {
        S present = get(parcel.epoch().getKey());
        Optional<Parcel> earlier = Optional.empty();
        if (present != null
                && store.journal(parcel.epoch().getKey()).isOn()
                && kind.epoch(present).getOwner().equals(parcel.epoch().getOwner())) {
            earlier = kind.vacate(present).map(this::withPassed);
            byKey.remove(parcel.epoch().getKey());
        } else if (present != null) {
            kind.onReplaced(present);
        }
        long nowNs = System.nanoTime();
        if (store.isOn() && (isSealed || parcel.isStored() || earlier.isPresent())) {
            // The router has checked the room. A draining node stores it too, since its sender deletes it.
            open(parcel, nowNs);
            earlier.ifPresent(this::onOutdated);
            if (isSealed && byKey.containsKey(parcel.epoch().getKey())) {
                kind.onWanted(
                        byKey.get(parcel.epoch().getKey()),
                        new Roaming.Release(parcel.epoch(), true, Roaming.Cause.TAKEOVER));
            }
        } else if (isSealed) {
            remove(parcel.epoch(), Optional.of(parcel), Optional.empty());
        } else if (size() >= kind.capacity()) {
            refuse(parcel, "it has " + kind.capacity() + " sessions, twice its limit");
        } else if (!store.isOn() && arrivals.defer(parcel, nowNs)) {
            kind.onChanged();
        } else {
            open(parcel, nowNs);
        }
    }

    /** Begins the journal of a session. One that {@code mayMerge} with a stored copy notes its messages even if it stays in memory. */
    public Journal newJournal(String key, boolean mayMerge) {
        Journal journal = store.open(key);
        if (!journal.isOn() && mayMerge) {
            journal = Journal.unstored();
            unstored.put(key, journal);
            charge();
        }
        return journal;
    }

    private void open(String key) {
        arrivals.take(key).ifPresent(arrival -> open(arrival.parcel(), arrival.atNs()));
    }

    private void open(Parcel parcel, long arrivedNs) {
        try {
            Journal journal =
                    newJournal(parcel.epoch().getKey(), !parcel.passed().isEmpty());
            journal.addPages(parcel.passed());
            journal.addPassed(parcel.passed());
            add(parcel.epoch(), kind.open(parcel, arrivedNs, journal));
        } catch (IllegalArgumentException e) {
            refuse(parcel, e.getMessage());
        }
    }

    /** Opens the arrivals that are due in batches, between which the event loop serves its connections. */
    private void openDue() {
        List<String> due = arrivals.due(System.nanoTime());
        due.forEach(this::open);
        isOpening = !due.isEmpty();
        if (isOpening) {
            vertx.setTimer(1, timer -> openDue());
        }
        charge();
    }

    private void charge() {
        memory.set(arrivals.bytes() + (long) PassedMessages.MAX_BYTES * unstored.size());
    }

    private void refuse(Parcel parcel, String reason) {
        countLost(parcel, "this node cannot take it over: " + reason);
        remove(parcel.epoch(), Optional.empty(), Optional.empty());
    }

    private void countLost(Parcel parcel, String reason) {
        meters.targets(parcel.messages().size());
        parcel.messages().forEach(message -> meters.dropped(Meters.Dropped.DISCONNECTED, message.topic(), 1));
        kind.onLost(parcel, reason);
    }

    /** Takes no further sessions, because the node drains, and passes on those that are not open. */
    public void seal() {
        isSealed = true;
        arrivals.keys().forEach(key -> arrivals.take(key).ifPresent(arrival -> onArrived(arrival.parcel())));
    }

    public boolean isSealed() {
        return isSealed;
    }

    /** To be called a few times a second while there are sessions. */
    public void tick() {
        if (!isOpening) {
            openDue();
        }
    }
}
