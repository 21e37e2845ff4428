package io.nexusd.sim;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An application with one subscription, which records what it gets for the checker. */
public final class Subscriber extends Receiver {
    static final Duration INTEREST_WAIT = Duration.ofSeconds(5);

    /** How long the client waits for a silent address. */
    private static final long DIAL_NS = 5 * Reach.SECOND;

    /** An event that reports a loss, and the daemon that has sent it. */
    record Gap(SubscriptionEvent event, Daemon reporter, long atNs) {
        /** The id of the node whose messages are missing; empty if it names none. */
        String source() {
            return event instanceof SubscriptionEvent.Gap gap ? gap.sourceNode() : "";
        }

        boolean isOfLostNode() {
            return event instanceof SubscriptionEvent.Gap gap && gap.reason().contains("node_lost");
        }
    }

    final List<Gap> reported = new ArrayList<>();

    /** Whether all members had confirmed the subscription when it began. */
    final boolean isKnownToAll;

    private final List<SubscriptionEvent> events = new ArrayList<>();
    private final Application application;
    private final List<Timeline.Period> searches = new ArrayList<>();
    private long interruptedNs;

    Subscriber(Simulation sim, Application application, String filter) {
        super(sim, application.host, filter);
        this.application = application;
        Subscribe options = Subscribe.to(filter).awaitInterest(INTEREST_WAIT).onEvent(this::onEvent);
        isKnownToAll = application
                .await(client -> client.subscribeAsync(options, this::onMessage))
                .informed()
                .isComplete();
        sinceNs = sim.world.nowNs();
        machines.add(application.daemon().ip);
        sim.note(name() + " has subscribed to " + filter + " at " + host.lastSender());
        sim.ledger.subscribers.add(this);
    }

    private void onMessage(ReceivedMessage message) {
        Publication publication = sim.ledger.onArrival(message);
        if (publication != null) {
            onArrival(publication);
        }
    }

    private void onEvent(SubscriptionEvent event) {
        events.add(event);
        if (event instanceof SubscriptionEvent.Gap || event instanceof SubscriptionEvent.Dropped) {
            reported.add(new Gap(event, application.daemon(), sim.world.nowNs()));
        } else if (event instanceof SubscriptionEvent.Interrupted) {
            interruptedNs = sim.world.nowNs();
        } else if (event instanceof SubscriptionEvent.Resumed
                && sim.world.nowNs() - interruptedNs >= DIAL_NS
                && hasMetSilence()) {
            searches.add(new Timeline.Period(interruptedNs, sim.world.nowNs() - DIAL_NS));
        }
        machines.add(application.daemon().ip);
        sim.world.journal().add(name(), event + " at " + host.lastSender());
    }

    /** Whether it has dialed a machine that was off or frozen since the last interruption. */
    private boolean hasMetSilence() {
        Reach reach = new Reach(sim);
        return sim.daemons.values().stream()
                // The client begins to dial just before it reports the interruption.
                .filter(daemon -> host.hasDialed(daemon.ip, interruptedNs - World.MS))
                .anyMatch(daemon -> (daemon.end == Timeline.Kind.VANISH && reach.restartNs(daemon) > interruptedNs)
                        || sim.timeline.any(
                                span -> span.kind == Timeline.Kind.PAUSE && span.touches(daemon.ip),
                                interruptedNs,
                                sim.world.nowNs()));
    }

    @Override
    List<Timeline.Period> outages() {
        return searches;
    }

    public List<SubscriptionEvent> events() {
        return List.copyOf(events);
    }

    /** The events that report a loss. */
    public List<SubscriptionEvent> gaps() {
        return reported.stream().map(Gap::event).toList();
    }

    public Application application() {
        return application;
    }
}
