package io.nexusd.sim;

import io.nexusd.client.Subscribe;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The successive processes of one durable subscription. */
final class NamedSubscriber {
    static final String TOPIC = "named";

    private final Simulation sim;
    private final Set<Publication> received = new HashSet<>();
    private Application application;

    NamedSubscriber(Simulation sim) {
        this.sim = sim;
    }

    /** Starts a process, and waits until it has subscribed. */
    void start(int... nodes) {
        Application started = sim.application(nodes);
        application = started;
        Subscribe options = Subscribe.to(TOPIC)
                .durable("name")
                .awaitInterest(Subscriber.INTEREST_WAIT)
                .onEvent(event -> sim.world.journal().add(started.host.name(), event.toString()));
        started.await(client -> client.subscribeAsync(options, message -> received.add(sim.ledger.onArrival(message))));
        sim.note(started.host.name() + " has the name at " + started.daemon());
    }

    Application application() {
        return application;
    }

    /** Fails unless its processes get all these messages. */
    void await(List<Publication> messages) {
        sim.await("the messages of the name", Checker.LAST_NOTICE, () -> received.containsAll(messages));
    }
}
