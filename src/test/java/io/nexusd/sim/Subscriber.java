package io.nexusd.sim;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.model.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** An application with one subscription, which records what it gets for the checker. */
public final class Subscriber {
    static final Duration INTEREST_WAIT = Duration.ofSeconds(5);

    /** A message or an event, with its time. */
    record Timed<T>(T what, long atNs) {}

    final String filter;
    final long sinceNs;
    final List<Timed<Publication>> arrivals = new ArrayList<>();
    final List<Timed<SubscriptionEvent>> events = new ArrayList<>();
    final Set<Publication> received = new HashSet<>();

    /** Its own machine, and the nodes that it has used. */
    final Set<String> machines = new HashSet<>();

    private final Simulation sim;
    private final Application application;

    Subscriber(Simulation sim, Application application, String filter) {
        this.sim = sim;
        this.application = application;
        this.filter = filter;
        Subscribe options = Subscribe.to(filter).awaitInterest(INTEREST_WAIT).onEvent(this::onEvent);
        application.await(client -> client.subscribeAsync(options, this::onMessage));
        sinceNs = sim.world.nowNs();
        machines.addAll(List.of(name(), application.daemon().ip));
        sim.note(name() + " has subscribed to " + filter + " at " + application.host.lastSender());
        sim.ledger.subscribers.add(this);
    }

    private void onMessage(ReceivedMessage message) {
        Publication publication = sim.ledger.onArrival(message);
        if (publication != null) {
            arrivals.add(new Timed<>(publication, sim.world.nowNs()));
            received.add(publication);
        }
    }

    private void onEvent(SubscriptionEvent event) {
        events.add(new Timed<>(event, sim.world.nowNs()));
        machines.add(application.daemon().ip);
        sim.world.journal().add(name(), event + " at " + application.host.lastSender());
    }

    boolean isOwed(Publication publication) {
        return publication.sentNs >= sinceNs && application.host.isAlive() && Topic.matches(filter, publication.topic);
    }

    /** The messages of the {@link Publisher}s, in the order of their arrival. */
    public List<Publication> messages() {
        return arrivals.stream().map(Timed::what).toList();
    }

    public List<SubscriptionEvent> events() {
        return events.stream().map(Timed::what).toList();
    }

    /** The events that report a loss. */
    public List<SubscriptionEvent> gaps() {
        return events().stream().filter(Subscriber::isGap).toList();
    }

    static boolean isGap(SubscriptionEvent event) {
        return event instanceof SubscriptionEvent.Gap || event instanceof SubscriptionEvent.Dropped;
    }

    public Application application() {
        return application;
    }

    String name() {
        return application.host.name();
    }
}
