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
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.model.Backoff;
import io.nexusd.model.Crc64;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A route from the mesh to an engine. An acknowledged subscription brings the messages; a full window stops it, and what follows waits in the
 * queue of the daemon.
 */
public final class SinkRoute implements Route {
    private static final Logger LOG = LoggerFactory.getLogger(SinkRoute.class);

    private final RouteSettings settings;
    private final String name;
    private final RouteThread thread;
    private final Ledger ledger = new Ledger();
    private final RouteHealth writing;
    /** Apart from the writer, whose successes say nothing about the subscription. */
    private final RouteHealth subscribing;

    private final Backoff backoff = RouteThread.backoff();
    private final NexusdClient client;
    private final RecordWriter writer;
    /** Whether another bridge has taken the durable subscription. */
    private boolean isReplaced;

    /** Starts the route. */
    public SinkRoute(BridgeSettings bridge, RouteSettings settings, Engine engine, MeshIdentity mesh) {
        this.settings = settings;
        name = bridge.bridge().name() + "/" + settings.name();
        thread = RouteThread.start(settings.name());
        writing = new RouteHealth(settings.name());
        subscribing = new RouteHealth(settings.name() + "/subscription");
        Window window = new Window(thread, settings.windowMessages(), settings.windowBytes());
        client = MeshClients.connect(bridge.daemon(), name, settings.windowMessages(), window);
        writer = new RecordWriter(
                thread,
                settings,
                SinkMapper.of(bridge, mesh.ids(), settings),
                engine,
                MeshDeadLetters.of(client, name, settings),
                RecordWriter.OtherWrites.IRRELEVANT,
                window,
                ledger,
                writing);
        thread.execute(writer::open);
        mesh.claim().thenRunAsync(this::begin, thread);
    }

    private void begin() {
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
                    if (failure != null) {
                        onRefused(failure, this::findSubscription);
                    } else {
                        subscribe(options().durable(chooseName(prefix, existing)));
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
        client.subscribeAsync(options.onEvent(event -> onEvent(options, event)), this::onMessage)
                .whenComplete((begun, failure) -> thread.execute(() -> onSubscribed(options, failure)));
    }

    private void onSubscribed(Subscribe options, Throwable failure) {
        if (failure != null) {
            onRefused(failure, () -> subscribe(options));
            return;
        }
        backoff.reset();
        subscribing.running();
        if (isReplaced || !settings.group().isEmpty()) {
            // Only a durable subscription reports whether the mesh has kept its messages.
            ledger.gap();
        }
    }

    private void onRefused(Throwable failure, Runnable retry) {
        subscribing.blocked("the daemon refuses the subscription: " + failure.getMessage());
        thread.schedule(backoff.nextMs(), retry);
    }

    private Subscribe options() {
        return Subscribe.to(settings.filters().toArray(String[]::new))
                .manual()
                .inFlight(settings.windowMessages(), Duration.ZERO);
    }

    private void onMessage(ReceivedMessage received) {
        writer.accept(MeshMessage.of(received, received.headers()), received::acknowledge);
    }

    private void onEvent(Subscribe options, SubscriptionEvent event) {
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
            isReplaced = true;
            subscribe(options());
        } else if (event instanceof SubscriptionEvent.Ended ended) {
            subscribing.blocked("the subscription has ended: " + ended.failure().getMessage());
            thread.schedule(backoff.nextMs(), () -> subscribe(options));
        }
    }

    @Override
    public RouteStatus status() {
        RouteHealth.State subscription = subscribing.state();
        RouteHealth.State state = subscription.phase() == Phase.BLOCKED ? subscription : writing.state();
        boolean isWaiting = state.phase() == Phase.RUNNING && subscription.phase() == Phase.CONNECTING;
        return RouteStatus.of(
                settings,
                isWaiting ? new RouteHealth.State(Phase.CONNECTING, "is not subscribed yet") : state,
                client.connection(),
                ledger.balance());
    }

    @Override
    public CompletionStage<Void> close(Duration limit) {
        thread.execute(subscribing::closed);
        return thread.endAfter(writer.finish(limit), client);
    }
}
