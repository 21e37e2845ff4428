package io.nexusd.sim;

import io.nexusd.model.Topic;
import io.nexusd.sim.world.Host;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What a subscriber of any protocol has got, for the checker. */
abstract class Receiver {
    /** A message or an event, with its time. */
    record Timed<T>(T what, long atNs) {}

    final Simulation sim;
    final Host host;
    final String filter;
    final List<Timed<Publication>> arrivals = new ArrayList<>();
    final Set<Publication> received = new HashSet<>();

    /** Its own machine, and the nodes that it has used. */
    final Set<String> machines = new HashSet<>();

    /** It is owed what is published from then on. */
    long sinceNs = Timeline.OPEN;

    Receiver(Simulation sim, Host host, String filter) {
        this.sim = sim;
        this.host = host;
        this.filter = filter;
        machines.add(host.name());
    }

    final void onArrival(Publication publication) {
        arrivals.add(new Timed<>(publication, sim.world.nowNs()));
        received.add(publication);
    }

    final boolean isOwed(Publication publication) {
        return publication.sentNs >= sinceNs && host.isAlive() && Topic.matches(filter, publication.topic);
    }

    /** Whether it has got another subscription in this time, and was told so. */
    boolean hasStartedOver(long fromNs, long toNs) {
        return false;
    }

    /** The messages of the {@link Publisher}s, in the order of their arrival. */
    public final List<Publication> messages() {
        return arrivals.stream().map(Timed::what).toList();
    }

    final String name() {
        return host.name();
    }

    /** The times in which its subscription was only on the disk of a draining or stopped node, or its client dialed silent machines. */
    List<Timeline.Period> outages() {
        return List.of();
    }
}
