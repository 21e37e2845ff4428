package io.nexusd.bridge.route;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.mapping.MeshMessage;
import io.nexusd.bridge.mapping.SinkMapper;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.route.RouteStatus.Phase;
import io.nexusd.client.DurableNames;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.model.Crc64;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A route from the mesh to an engine. An acknowledged subscription brings the messages; a full window stops it, and what follows waits in the
 * queue of the daemon.
 */
public final class SinkRoute implements Route {
    private static final Logger LOG = LoggerFactory.getLogger(SinkRoute.class);
    private static final String REFUSAL = "the daemon refuses the subscription: ";
    private static final DurableNames NO_NAMES = new DurableNames(List.of(), List.of());

    private final RouteSettings settings;
    private final String name;
    private final RouteThread thread;
    private final Ledger ledger = new Ledger();
    private final RouteHealth health;
    private final NexusdClient client;
    private final RecordWriter writer;
    private volatile CompletionStage<Subscription> subscription = new CompletableFuture<>();

    /** Starts the route. */
    public SinkRoute(BridgeSettings bridge, RouteSettings settings, Engine engine) {
        this.settings = settings;
        name = bridge.bridge().name() + "/" + settings.name();
        thread = RouteThread.start(settings.name());
        health = new RouteHealth(settings.name());
        Window window = new Window(thread, settings.windowMessages(), settings.windowBytes());
        client = MeshClients.connect(bridge.daemon(), name, settings.windowMessages(), window);
        writer = new RecordWriter(
                thread,
                settings,
                SinkMapper.of(bridge, settings),
                engine,
                MeshDeadLetters.of(client, name, settings),
                window,
                ledger,
                health);
        thread.execute(writer::open);
        if (settings.group().isEmpty()) {
            findSubscription();
        } else {
            subscribe(options().group(settings.group()));
        }
    }

    /** The route continues its durable subscription, whatever filters and window it had when that began. */
    private void findSubscription() {
        String prefix = "bridge/" + name + "/";
        client.listDurablesAsync(prefix)
                .whenComplete((existing, failure) -> thread.execute(() -> {
                    if (failure != null && MeshClients.isDenied(failure)) {
                        onRefused(failure, this::findSubscription);
                    } else {
                        // A daemon of release 0.6 cannot list them.
                        subscribe(options().durable(chooseName(prefix, failure == null ? existing : NO_NAMES)));
                    }
                }));
    }

    /** A subscription that has a subscriber and other filters belongs to another bridge with the same name and route. */
    private String chooseName(String prefix, DurableNames existing) {
        // Release 0.6 looks only for this name, and tells two bridges with the same name and route apart by it.
        String usual = prefix + settings.windowMessages() + "/" + Long.toHexString(Crc64.ofLines(settings.filters()));
        List<String> away = existing.away();
        boolean hasUsual = away.contains(usual) || existing.connected().contains(usual);
        String chosen = hasUsual || away.isEmpty() ? usual : away.getFirst();
        List<String> others =
                away.stream().filter(other -> !other.equals(chosen)).toList();
        if (!others.isEmpty()) {
            LOG.warn(
                    "the route has further durable subscriptions, which collect messages route={} used={} others={}; unless"
                            + " another bridge reads them, remove them with DURABLES DELETE",
                    name,
                    chosen,
                    others);
        }
        return chosen;
    }

    private void subscribe(Subscribe options) {
        subscription = client.subscribeAsync(options, this::onMessage);
        subscription.whenComplete((begun, failure) -> thread.execute(() -> onSubscribed(options, failure)));
    }

    private void onSubscribed(Subscribe options, Throwable failure) {
        if (failure != null) {
            onRefused(failure, () -> subscribe(options));
            return;
        }
        if (health.state().problem().startsWith(REFUSAL)) {
            health.running();
        }
        if (!settings.group().isEmpty()) {
            // The daemon keeps nothing for a group without members, and nobody knows whether it had another one.
            ledger.gap();
        }
    }

    private void onRefused(Throwable failure, Runnable retry) {
        health.blocked(REFUSAL + failure.getMessage());
        if (MeshClients.isDenied(failure)) {
            thread.schedule(MeshClients.DENIED_RETRY_MS, retry);
        }
    }

    private Subscribe options() {
        return Subscribe.to(settings.filters().toArray(String[]::new))
                .manual()
                .inFlight(settings.windowMessages(), Duration.ZERO)
                .onEvent(this::onEvent);
    }

    private void onMessage(ReceivedMessage received) {
        writer.accept(MeshMessage.of(received, received.headers()), received::acknowledge);
    }

    private void onEvent(SubscriptionEvent event) {
        if (event instanceof SubscriptionEvent.Dropped dropped) {
            ledger.lost(Dropped.QUEUE_FULL, dropped.dropped());
            ledger.expired(dropped.expired());
        } else if (event instanceof SubscriptionEvent.Gap gap) {
            if (gap.missed() < 0) {
                ledger.gap();
            } else {
                ledger.lost(Dropped.MISSED, gap.missed());
            }
        } else if (event instanceof SubscriptionEvent.Ended ended
                && ended.failure().isNameTaken()) {
            // The other bridge may be a successor, or one that is to write every message too.
            LOG.warn(
                    "another bridge has the same name and route; continuing without a named subscription route={}",
                    name);
            ledger.gap();
            subscribe(options());
        } else if (event instanceof SubscriptionEvent.Ended ended) {
            health.blocked("the subscription has ended: " + ended.failure().getMessage());
        }
    }

    @Override
    public RouteStatus status() {
        RouteHealth.State state = health.state();
        boolean isWaiting = state.phase() == Phase.RUNNING
                && !subscription.toCompletableFuture().isDone();
        return RouteStatus.of(
                settings,
                isWaiting ? new RouteHealth.State(Phase.CONNECTING, "is not subscribed yet") : state,
                client.connection(),
                ledger.balance());
    }

    @Override
    public CompletionStage<Void> close(Duration limit) {
        return thread.endAfter(writer.finish(limit), client);
    }
}
