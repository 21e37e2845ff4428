package io.nexusd.measure.storm;

import io.nexusd.client.NexusdClient;
import io.nexusd.measure.Table;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.PodDaemon;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Large backlogs of stored sessions through a rollout and a kill, on nodes with the heap of the default pod. */
@Command(name = "nexusd-storm --backlogs")
public final class LargeBacklogs implements Callable<Integer> {

    private static final int POD_MIB = 512;
    private static final String TOPIC = "events";

    @Option(names = "--backlogs", hidden = true)
    boolean isSelected;

    @Option(
            names = "--messages",
            defaultValue = "1000000",
            description = "The backlog of one durable subscription, 0 for no such run; ${DEFAULT-VALUE}.")
    int messages;

    @Option(
            names = "--devices",
            defaultValue = "10000",
            description = "The sleeping MQTT devices, 0 for no such run; ${DEFAULT-VALUE}.")
    int devices;

    @Option(names = "--each", defaultValue = "100", description = "The backlog of each device; ${DEFAULT-VALUE}.")
    int each;

    private final Table counts = Events.table("Large backlogs");
    private final Table steps = new Table("Steps", "step", "seconds", "largest resident set of a server, MiB");
    private long stepNs;
    private boolean hasFailed;

    @Override
    public Integer call() throws InterruptedException {
        if (messages > 0) {
            runSubscription();
        }
        if (devices > 0) {
            runDevices();
        }
        steps.print();
        counts.print();
        return hasFailed ? 1 : 0;
    }

    private Site start() {
        Site site = new Site(daemon -> PodDaemon.sized(daemon, POD_MIB));
        site.awaitMesh();
        stepNs = System.nanoTime();
        return site;
    }

    private void runSubscription() throws InterruptedException {
        try (Site site = start();
                Events events = new Events(site.ofPublisher, number -> TOPIC)) {
            events.subscribe(site.servers.getFirst(), TOPIC).close();
            fillAndDisturb(site, events, messages, "nexusd_durable_subscriptions");
            try (NexusdClient _ = events.subscribe(site.servers.getLast(), TOPIC)) {
                events.awaitAll();
            }
            end(site, events, "one durable subscription");
        }
    }

    private void runDevices() throws InterruptedException {
        SleepingDevices fleet = new SleepingDevices(devices);
        try (Site site = start();
                Events events = new Events(site.ofPublisher, fleet::topicOf)) {
            fleet.subscribe(site.servers.getFirst());
            onStep(site, devices + " devices subscribe");
            fillAndDisturb(site, events, devices * each, "nexusd_mqtt_sessions");
            fleet.wake(site.servers, events);
            end(site, events, devices + " devices");
        }
    }

    /** The kill hits the server on which a gauge of sessions is highest. */
    private void fillAndDisturb(Site site, Events events, int backlog, String gauge) throws InterruptedException {
        events.fill(backlog);
        hasFailed |= events.failed() > 0;
        onStep(site, "publish " + backlog + " messages");
        events.begin();
        for (Disturbance fault : List.of(Disturbance.ROLLOUT, Disturbance.KILL)) {
            fault.inject(site, site.withMost(gauge));
            site.awaitMesh();
            onStep(site, fault.toString());
        }
        events.finish();
    }

    private void end(Site site, Events events, String session) {
        onStep(site, "deliver");
        events.addTo(counts, session);
        hasFailed |= events.missing() > 0;
    }

    private void onStep(Site site, String step) {
        long peakMib = site.servers.stream()
                .mapToLong(server -> PodDaemon.peakMib(server.process()))
                .max()
                .orElseThrow();
        steps.row(step, Waiting.secondsSince(stepNs), peakMib);
        hasFailed |= peakMib > POD_MIB;
        stepNs = System.nanoTime();
    }
}
