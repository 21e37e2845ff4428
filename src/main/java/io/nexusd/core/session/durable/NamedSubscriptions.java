package io.nexusd.core.session.durable;

import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.registry.SessionRegistry;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.ClientIdPattern;
import io.nexusd.model.SessionEpochs;
import io.nexusd.model.Settings;
import io.nexusd.proto.notes.Wire.Roll;
import io.nexusd.proto.notes.Wire.RollCall;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.security.Sha256;
import io.nexusd.telemetry.LogValue;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.RateLimitedLog;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscriptions with a name on this node. Gives each stream its name, wherever that is, and ends the names that nobody has asked for in
 * time. Lives on the event loop of the sessions, and has no timer while it has no names.
 */
public final class NamedSubscriptions implements HeldSessions.Kind<NamedSubscription> {
    private static final Logger LOG = LoggerFactory.getLogger(NamedSubscriptions.class);
    private static final long TICK_MS = 250;
    private static final long NO_TIMER = -1;
    /** With more names than this, their copies are renewed less often, and a kill repeats more. */
    private static final int COPIES_PER_TICK = 500;
    /** The time for which a draining node delivers. What is left moves with the name. */
    private static final long DRAIN_DELIVERY_NS = 2_000_000_000L;

    private static final long LOG_WINDOW_MS = 10_000;
    private static final int LOG_LINES = 20;
    private static final int DIGEST_LENGTH = 32;

    private final NamedSubscription.Services services;
    private final SessionRegistry registry;
    private final RateLimitedLog losses;
    private final NameMeters gauges;
    private final Supplier<Settings> settings;
    private final HeldSessions<NamedSubscription> held;
    private boolean keeperLacksPlace;
    private long timer = NO_TIMER;
    private long ticks;
    private long sealedNs;

    public NamedSubscriptions(
            NamedSubscription.Services services, SessionRegistry registry, Supplier<Settings> settings, Meters meters) {
        this.services = services;
        this.registry = registry;
        this.settings = settings;
        gauges = new NameMeters(meters);
        losses = new RateLimitedLog(
                services.vertx(),
                LOG_LINES,
                LOG_WINDOW_MS,
                more -> LOG.warn("further durable subscriptions have lost their messages subscriptions={}", more));
        held = new HeldSessions<>(services.vertx(), services.bus(), meters, services.store(), this);
    }

    public void listen() {
        held.listen();
        services.bus().on(Roaming.KEEPER_PLACE, place -> keeperLacksPlace = place.isLacking());
        services.bus().answer(Roaming.NAMES, selection -> Future.succeededFuture(select(selection)));
    }

    /**
     * Gives a stream its name, or ends it with the reason.
     *
     * @param isResumed whether the holder has had the name, so that it yields to one that has taken it since
     */
    public void claim(NameHolder holder, boolean isResumed) {
        if (held.claims() >= capacity()) {
            throw limit(held.claims() + " streams that wait for their names");
        }
        holder.stream().open(holder.options(), holder);
        String principal = holder.caller().principal();
        String key = SessionEpochs.NAME_PREFIX + digest(holder.options().durable() + "\n" + principal);
        held.claim(
                id -> new Roaming.Claim(id, key, digest(principal), false, false, digest(holder.id()), isResumed),
                decided -> {
                    switch (decided.outcome()) {
                        case GRANTED -> grant(holder, decided.epoch());
                        case FOREIGN, SUPERSEDED ->
                            holder.stream()
                                    .end(
                                            EndReason.TAKEN_OVER,
                                            NamedSubscription.takenOver(
                                                    holder.options().durable()));
                        case UNDECIDED -> holder.stream().end(EndReason.NOT_READY);
                    }
                });
    }

    private static String digest(String text) {
        return Sha256.hex(text).substring(0, DIGEST_LENGTH);
    }

    private void grant(NameHolder holder, Title epoch) {
        NamedSubscription known = held.get(epoch.getKey());
        if (known != null) {
            known.take(epoch, holder);
        } else if (held.isSealed() || holder.isClosed()) {
            refuse(holder, epoch, EndReason.DRAINING, "");
        } else {
            try {
                begin(holder, epoch);
            } catch (SessionException e) {
                refuse(holder, epoch, EndReason.LIMIT, e.getMessage());
            }
        }
    }

    private void refuse(NameHolder holder, Title epoch, EndReason reason, String detail) {
        held.remove(epoch, Optional.empty(), Optional.empty());
        holder.stream().end(reason, detail);
    }

    /** Only a new name is subject to the limits, so that a full node still serves the successors. */
    private void begin(NameHolder holder, Title epoch) {
        if (registry.limited() + held.size() >= settings.get().app().maxSubscriptions()) {
            throw limit(registry.limited() + held.size() + " subscriptions");
        }
        if (services.store().isStoring()
                ? keeperLacksPlace
                : settings.get().data().lacksPlace()) {
            throw new SessionException(
                    SessionException.Reason.LIMIT,
                    "the server cannot keep a durable subscription: " + Settings.Data.NO_PLACE);
        }
        services.store().refusal().ifPresent(problem -> {
            throw new SessionException(SessionException.Reason.LIMIT, problem);
        });
        registry.quotas().admit(holder.caller(), registry::remove);
        registry.subscriptionMemory().admitName(holder.options().filters());
        NamedSubscription named = NamedSubscription.begin(services, epoch, holder, this::onEnded);
        held.add(epoch, named);
        named.connect(holder);
    }

    private static SessionException limit(String what) {
        return new SessionException(
                SessionException.Reason.LIMIT,
                "this node has " + what + ", as many as are allowed (app.max-subscriptions); end one or use another"
                        + " node");
    }

    private void onEnded(NamedSubscription named) {
        if (named.isDeleted()) {
            held.delete(named.epoch(), Optional.empty(), true);
        } else {
            held.remove(named.epoch(), Optional.empty(), Optional.empty());
        }
    }

    @Override
    public boolean has(Title epoch) {
        return SessionEpochs.isName(epoch);
    }

    @Override
    public long capacity() {
        return 2L * settings.get().app().maxSubscriptions();
    }

    @Override
    public NamedSubscription open(Parcel parcel, long arrivedNs, Journal journal) {
        return NamedSubscription.unpack(services, parcel, arrivedNs, journal, this::onEnded);
    }

    @Override
    public void absorb(NamedSubscription named, Parcel earlier) {
        named.absorb(earlier);
    }

    @Override
    public Optional<Parcel> vacate(NamedSubscription named) {
        named.dismiss(EndReason.TAKEN_OVER);
        return Optional.of(named.leave());
    }

    @Override
    public Title epoch(NamedSubscription named) {
        return named.epoch();
    }

    @Override
    public void reopen(NamedSubscription named) {
        send(named, EndReason.NOT_READY);
    }

    @Override
    public void onReplaced(NamedSubscription named) {
        named.end(EndReason.TAKEN_OVER, true);
    }

    @Override
    public void onWanted(NamedSubscription named, Roaming.Release release) {
        if (release.moves()) {
            send(named, EndReason.TAKEN_OVER);
        } else if (release.cause() == Roaming.Cause.OUTDATED && services.store().isOn()) {
            lose(named, EndReason.TAKEN_OVER, "another node has a later copy");
        } else {
            // This is the copy of a standby, and the later one reads the same logs.
            onReplaced(named);
        }
    }

    private Future<Void> send(NamedSubscription named, EndReason reason) {
        Future<Void> sent = named.dismiss(reason);
        held.remove(named.epoch(), Optional.of(named.leave()), Optional.empty());
        return sent;
    }

    @Override
    public void onLost(Parcel parcel, String reason) {
        if (!parcel.messages().isEmpty() && losses.tryAcquire()) {
            LOG.warn(
                    "a subscription with a name has lost its messages messages={} reason={}",
                    parcel.messages().size(),
                    reason);
        }
    }

    @Override
    public void onChanged() {
        if (timer == NO_TIMER && held.size() > 0) {
            timer = services.vertx().setPeriodic(TICK_MS, id -> tick());
        }
    }

    private void tick() {
        held.tick();
        List<NamedSubscription> all = held.opened();
        long keptMs = settings.get().history().durableSubscriptionTtlMs();
        int turns = 1 + all.size() / COPIES_PER_TICK;
        ticks++;
        for (int i = 0; i < all.size(); i++) {
            NamedSubscription named = all.get(i);
            if (!named.hasHolder() && named.awayMs() >= keptMs) {
                if (named.waiting() > 0) {
                    gauges.onExpired();
                }
                lose(
                        named,
                        EndReason.UNSUBSCRIBED,
                        "it has expired after " + keptMs
                                + " ms without its subscriber (history.durable-subscription-ttl-ms)");
            } else if ((i + ticks) % turns == 0) {
                named.copyIfChanged();
            }
        }
        if (ticks % (1000 / TICK_MS) == 0 || held.size() == 0) {
            gauges.update(held.opened(), System.currentTimeMillis());
        }
        if (held.size() == 0) {
            services.vertx().cancelTimer(timer);
            timer = NO_TIMER;
        }
    }

    private void lose(NamedSubscription named, EndReason end, String reason) {
        if (named.waiting() > 0 && losses.tryAcquire()) {
            LOG.warn(
                    "a durable subscription has lost its messages name={} messages={} reason={}",
                    new LogValue(SafeText.excerpt(named.name())),
                    named.waiting(),
                    reason);
        }
        named.end(end, false);
    }

    /** Takes no further names, because the node drains, and passes on those without a holder. */
    public void seal() {
        if (!held.isSealed()) {
            held.seal();
            sealedNs = System.nanoTime();
            held.opened().stream()
                    .filter(named -> !named.hasHolder())
                    .forEach(named -> send(named, EndReason.DRAINING));
        }
    }

    /**
     * Passes names on to other nodes, and ends their streams.
     *
     * @param isAll whether those go too whose holders are still processing messages
     * @return for each stream, when it has sent everything
     */
    public List<Future<Void>> handOver(boolean isAll) {
        seal();
        List<Future<Void>> sent = new ArrayList<>();
        for (NamedSubscription named : held.opened()) {
            if (System.nanoTime() - sealedNs >= DRAIN_DELIVERY_NS) {
                named.stop();
            }
            if (isAll || named.isIdle()) {
                sent.add(send(named, EndReason.DRAINING));
            }
        }
        return sent;
    }

    /** Several principals can have the same name, so a page can end between two of them. */
    private static boolean isAfterLastPage(Roll.Client row, RollCall selection) {
        int byName = row.getId().compareTo(selection.getAfter());
        String principal = selection.getAfterPrincipal();
        return (byName == 0 && !principal.isEmpty()) ? row.getPrincipal().compareTo(principal) > 0 : byName > 0;
    }

    private Roll select(RollCall selection) {
        ClientIdPattern pattern = new ClientIdPattern(selection.getNamePattern());
        List<NamedSubscription> matching = held.all().stream()
                .filter(named -> pattern.matches(named.name()))
                .filter(named -> selection.getPrincipal().isEmpty()
                        || selection.getPrincipal().equals(named.principal()))
                .filter(named -> !selection.getAwayOnly() || !named.hasHolder())
                .toList();
        int connected =
                (int) matching.stream().filter(NamedSubscription::hasHolder).count();
        Settings present = settings.get();
        List<Roll.Client> first = matching.stream()
                .map(named ->
                        named.view(present.node().name(), present.history().durableSubscriptionTtlMs()))
                .filter(view -> isAfterLastPage(view, selection))
                .sorted(Comparator.comparing(Roll.Client::getId).thenComparing(Roll.Client::getPrincipal))
                .limit(selection.getLimit())
                .toList();
        if (selection.getEnds()) {
            matching.forEach(named -> named.end(EndReason.NOT_FOUND, true));
        }
        return Roll.newBuilder()
                .addAllFirst(first)
                .setConnected(connected)
                .setAway(matching.size() - connected)
                .build();
    }
}
