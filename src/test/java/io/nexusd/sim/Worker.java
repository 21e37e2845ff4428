package io.nexusd.sim;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A member of a group that acknowledges its jobs, and records them for the checker. */
public final class Worker {
    private static final int CONCURRENCY = 8;

    /** One call of the handler. */
    record Run(String worker, Daemon at, long startNs, long endNs) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%s at %s from %.4f to %.4f", worker, at, startNs / 1e9, endNs / 1e9);
        }
    }

    private final Simulation sim;
    private final Application application;
    private final Ledger.Group group;
    private final List<Publication> started = new ArrayList<>();
    private final List<Publication> done = new ArrayList<>();
    private Function<Publication, Duration> jobTime = job -> Duration.ofMillis(1);
    private Predicate<Publication> fails = job -> false;
    private Predicate<Publication> isHopeless = job -> false;

    Worker(Simulation sim, Application application, String name, String filter, UnaryOperator<Subscribe> changes) {
        this.sim = sim;
        this.application = application;
        group = sim.ledger.addGroup(name, filter, Timeline.OPEN);
        Subscribe options = changes.apply(Subscribe.to(filter)
                .group(name)
                .manual()
                .concurrency(CONCURRENCY)
                .awaitInterest(Subscriber.INTEREST_WAIT)
                .onEvent(this::onEvent));
        application.await(client -> client.subscribeAsync(options, this::onJob));
        group.sinceNs = Math.min(group.sinceNs, sim.world.nowNs());
        sim.note(application.host.name() + " works for " + name + " at " + application.host.lastSender());
    }

    /** To a node that thaws, a worker that has given up its connection looks like one that was killed. */
    private void onEvent(SubscriptionEvent event) {
        sim.world.journal().add(application.host.name(), event.toString());
        Daemon daemon = application.daemon();
        if (event instanceof SubscriptionEvent.Interrupted
                && daemon != null
                && daemon.end == null
                && sim.nodeOf(daemon).isPaused()) {
            sim.timeline.mark(Timeline.Kind.WORKER, application.host.name());
        }
    }

    /** Sets the time of later jobs; the default is a millisecond. */
    public Worker takes(Duration time) {
        return takes(job -> time);
    }

    Worker takes(Function<Publication, Duration> time) {
        jobTime = time;
        return this;
    }

    /** Rejects the jobs for which a test holds at their end. */
    public Worker rejects(Predicate<Publication> test) {
        fails = test;
        return this;
    }

    /** Gives up the jobs for which a test holds at their end. */
    Worker givesUp(Predicate<Publication> test) {
        isHopeless = test;
        return this;
    }

    private void onJob(ReceivedMessage message) {
        Publication job = sim.ledger.onArrival(message);
        long startNs = sim.world.nowNs();
        long timeNs = jobTime.apply(job).toNanos();
        started.add(job);
        List<Run> runs = group.runs.computeIfAbsent(job, first -> new ArrayList<>());
        Run run = new Run(application.host.name(), application.daemon(), startNs, startNs + timeNs);
        runs.add(run);
        application.host.after(timeNs, () -> {
            if (isHopeless.test(job)) {
                message.giveUp();
            } else if (fails.test(job)) {
                message.reject();
            } else {
                done.add(job);
                group.done.computeIfAbsent(job, first -> new ArrayList<>()).add(run);
                message.acknowledge();
            }
        });
    }

    public List<Publication> started() {
        return started;
    }

    public List<Publication> done() {
        return done;
    }

    public Application application() {
        return application;
    }
}
