package io.nexusd.measure.storm;

import io.nexusd.client.NexusdClient;
import io.nexusd.measure.Table;
import java.util.List;

/** The stored sessions of a storm: a durable subscription that is read at the workers' sidecar, one that is absent with a backlog, and sleeping devices. */
final class StormSessions implements AutoCloseable {

    private static final String LIVE = "live";
    private static final String ABSENT = "absent";
    private static final int DEVICES = 100;

    private final Site site;
    private final SleepingDevices fleet = new SleepingDevices(DEVICES);
    private final Events live;
    private final Events absent;
    private final Events sleeping;
    private final NexusdClient subscriber;

    /** Fills the backlogs, and goes on to publish for each kind of session. */
    StormSessions(Site site, int backlog) {
        this.site = site;
        live = new Events(site.ofPublisher, number -> LIVE);
        absent = new Events(site.ofPublisher, number -> ABSENT);
        sleeping = new Events(site.ofPublisher, fleet::topicOf);
        fleet.subscribe(site.servers.getLast());
        absent.subscribe(site.servers.getFirst(), ABSENT).close();
        subscriber = live.subscribe(site.ofWorkers, LIVE);
        absent.fill(backlog);
        all().forEach(Events::begin);
    }

    private List<Events> all() {
        return List.of(live, absent, sleeping);
    }

    /** Lets all subscribers take their messages, prints the counts, and returns the number of confirmed messages that are lost. */
    int finish() {
        all().forEach(Events::finish);
        try (NexusdClient _ = absent.subscribe(site.servers.getLast(), ABSENT)) {
            absent.awaitAll();
        }
        fleet.wake(site.servers, sleeping);
        live.awaitAll();
        Table table = Events.table("Stored sessions");
        live.addTo(table, "connected at a sidecar");
        absent.addTo(table, "absent");
        sleeping.addTo(table, DEVICES + " sleeping devices");
        table.print();
        return all().stream().mapToInt(Events::missing).sum();
    }

    @Override
    public void close() {
        subscriber.close();
        all().forEach(Events::close);
    }
}
