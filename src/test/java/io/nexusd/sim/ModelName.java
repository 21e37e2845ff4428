package io.nexusd.sim;

import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The durable subscription of the {@link ReferenceModel}. Its processes come and go, each at any node. */
final class ModelName {
    private static final String TOPIC = "model/named";

    /** Enough to get what has waited. */
    private static final Duration VISIT = Duration.ofSeconds(1);

    /** Within {@code history.linger-ms}. */
    private static final long LOGGED_NS = 25 * Reach.SECOND;

    private final Simulation sim;
    private final Random random;
    private final Publisher publisher;
    private final Set<Publication> received = new HashSet<>();
    private long lastGapNs;
    private boolean isInterrupted;

    /** The moments at which a process has had the name for {@link #VISIT}. */
    private final NavigableSet<Long> visitsNs = new TreeSet<>();

    /** Null while none runs. */
    private Application process;

    ModelName(Simulation sim, Random random) {
        this.sim = sim;
        this.random = random;
        publisher = sim.publisher(sim.anyOrder(random));
        sim.await("the name of the model", come()::isDone);
    }

    void publish() {
        publisher.publish(TOPIC, 1 + random.nextInt(3));
    }

    /** Ends the process, and returns its daemon if it had one. */
    List<Daemon> leave() {
        List<Daemon> last = Stream.ofNullable(process)
                .map(Application::daemon)
                .filter(Objects::nonNull)
                .toList();
        Optional.ofNullable(process).ifPresent(this::exit);
        return last;
    }

    void comeOrGo() {
        if (process == null) {
            recover();
        } else {
            exit(process);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A process that fails exits, and the next call replaces it.
    void recover() {
        if (process == null) {
            come();
        }
    }

    private CompletableFuture<?> come() {
        Application started = sim.application(sim.anyOrder(random));
        process = started;
        isInterrupted = false;
        Subscribe options = Subscribe.to(TOPIC)
                .durable("model")
                .awaitInterest(Subscriber.INTEREST_WAIT)
                .onEvent(event -> onEvent(started, event));
        return started.call(client -> client.subscribeAsync(
                        options, message -> received.add(sim.ledger.onArrival(message)))
                .whenComplete((subscription, failure) -> {
                    sim.world
                            .journal()
                            .add(
                                    started.host.name(),
                                    "asked for the name at " + started.daemon() + ", failure: " + failure);
                    if (failure != null) {
                        sim.after(Duration.ZERO, () -> exit(started));
                    } else {
                        watch(started);
                    }
                })
                .toCompletableFuture());
    }

    private void watch(Application visitor) {
        Daemon before = visitor.daemon();
        sim.after(VISIT, () -> {
            if (visitor.equals(process)) {
                if (before.stopNs == Timeline.OPEN && !isInterrupted) {
                    visitsNs.add(sim.world.nowNs());
                }
                watch(visitor);
            }
        });
    }

    private void onEvent(Application at, SubscriptionEvent event) {
        sim.world.journal().add(at.host.name(), event.toString());
        if (event instanceof SubscriptionEvent.Gap || event instanceof SubscriptionEvent.Dropped) {
            lastGapNs = sim.world.nowNs();
        } else if (event instanceof SubscriptionEvent.Ended) {
            sim.after(Duration.ZERO, () -> exit(at));
        } else if (event instanceof SubscriptionEvent.Interrupted || event instanceof SubscriptionEvent.Resumed) {
            isInterrupted = event instanceof SubscriptionEvent.Interrupted;
        }
    }

    private void exit(Application ending) {
        if (ending.equals(process)) {
            sim.world.journal().add(ending.host.name(), "exits");
            ending.host.exit();
            process = null;
        }
    }

    void check(Reach servers, ReferenceModel.Findings findings, Excuses excuses) {
        List<Publication> lost = publisher.confirmed().stream()
                .filter(message -> !received.contains(message))
                .toList();
        findings.report(
                "messages of a running origin lost without a gap for the name",
                lost.stream().filter(message -> lastGapNs < message.sentNs && message.origin.end == null));
        findings.report(
                "messages lost without a cause for the name",
                lost.stream().filter(message -> !excuses.apply(Excuse.DURABLE_BUFFER_LOST, !isKept(servers, message))));
    }

    /** Whether a disk, running servers or the log of its origin have kept a message until a process could take it. */
    private boolean isKept(Reach servers, Publication message) {
        Reach all = new Reach(sim);
        long arrivedNs = servers.arrivalNs(message.answeredNs);
        long dueNs = visitsNs.tailSet(arrivedNs).stream()
                .filter(ns ->
                        !sim.timeline.any(span -> span.kind != Timeline.Kind.WORKER, ns - 2 * Reach.REDIAL_NS, ns))
                .findFirst()
                .orElse(sim.world.nowNs());
        List<Daemon> ended = servers.ended(message.sentNs, dueNs);
        boolean isUndivided = servers.isUndivided(message.sentNs, dueNs);
        boolean hasArrived = servers.isUndivided(message.sentNs, arrivedNs)
                && all.ended(message.sentNs, arrivedNs).isEmpty();
        boolean isStored = sim.hasDisks()
                && servers.ended(message.sentNs, sim.world.nowNs()).stream().allMatch(servers::hasSaved);
        boolean isLogged = message.origin.stopNs > dueNs
                && dueNs - message.sentNs < LOGGED_NS
                && servers.isUndivided(0, dueNs)
                && servers.ended(0, dueNs).stream().allMatch(server -> hasPassedOnTheName(all, server));
        // A visit without a server leaves the name in the memory of a sidecar.
        long lastVisitNs = visitsNs.headSet(message.sentNs, true).descendingSet().stream()
                .filter(ns -> servers.daemons().stream().anyMatch(server -> server.startNs <= ns && ns < server.endNs))
                .findFirst()
                .orElse(0L);
        boolean hasName = servers.daemons().stream()
                .filter(daemon -> daemon.endNs >= lastVisitNs && daemon.stopNs <= message.sentNs)
                .allMatch(daemon -> servers.hasSaved(daemon) || hasPassedOnTheName(all, daemon));
        boolean isUnawaited = servers.daemons().stream()
                .anyMatch(server -> server.endNs >= lastVisitNs && hasLeftTheNameUnknown(servers, server, message));
        return isLogged || (hasName && hasArrived && !isUnawaited && (isStored || (isUndivided && ended.isEmpty())));
    }

    /** A name is on one disk. Its other copy is in the memory of a standby or of its sidecar, which must last until the takeover. */
    private static boolean hasPassedOnTheName(Reach all, Daemon server) {
        return all.ofServers().hasSuccessor(server)
                && !(server.wasKilled()
                        && hasTheName(server.heldAlone)
                        && all.ended(server.endNs, server.endNs + 2 * Reach.REDIAL_NS).stream()
                                .anyMatch(other -> !other.equals(server)
                                        && other.wasKilled()
                                        && (!other.isSidecar || hasTheName(other.held))));
    }

    static boolean hasTheName(Contents contents) {
        return contents.sessions().stream().anyMatch(key -> key.toString().startsWith("n"));
    }

    /**
     * Whether a server has ended with the name, its successor has yet to read the directory, and the origin of a message need not have waited for
     * that: the origin cannot have known the name.
     */
    private static boolean hasLeftTheNameUnknown(Reach servers, Daemon server, Publication message) {
        long atNs = message.sentNs;
        boolean isDown = server.stopNs <= atNs
                && servers.daemons().stream()
                        .noneMatch(next -> next.ip.equals(server.ip)
                                && next.startNs > server.startNs
                                && next.openNs <= atNs - Reach.REDIAL_NS);
        return isDown
                && hasTheName(server.held)
                && (servers.arrivalNs(message.origin.openNs) + Reach.REDIAL_NS > server.stopNs
                        || !servers.isUndivided(server.stopNs, server.stopNs));
    }
}
