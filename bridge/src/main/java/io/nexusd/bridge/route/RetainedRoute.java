package io.nexusd.bridge.route;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.bridge.mapping.MeshMessage;
import io.nexusd.bridge.mapping.SinkMapper;
import io.nexusd.bridge.mapping.Skipped;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.route.RouteStatus.Phase;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.RetainedVersion;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.model.Backoff;
import io.nexusd.model.PresentValues;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A route that keeps the retained messages of the mesh in a table of an engine. It begins with the table: what the mesh lacks is restored.
 * Then it subscribes, and writes what the table lacks, and each change. After an interruption in which changes can be missed, it begins again.
 */
public final class RetainedRoute implements Route, TableReader.Listener {
    /** The delay before the table is compared after an interruption. Further ones within this time are handled together. */
    private static final long INTERRUPTED_MS = 200;
    /** The same after messages were dropped, which tend to be followed by others. */
    private static final long OVERLOADED_MS = 10_000;
    /** How long a key may lack its newest record. Another bridge with the same route that lags behind mends it by itself. */
    private static final long OVERWRITTEN_MS = 2000;

    private final RouteSettings settings;
    private final RouteThread thread;
    private final Ledger ledger = new Ledger();
    private final RouteHealth writing;
    private final RouteHealth reading;
    private final NexusdClient client;
    private final StoredVersions versions = new StoredVersions();
    private final RecordWriter writer;
    private final TableReader reader;
    private final Backoff backoff = RouteThread.backoff();
    /** Null until the table has been read for the first time. */
    private Subscription subscription;

    private boolean willCompare;

    /** Starts the route. */
    public RetainedRoute(BridgeSettings bridge, RouteSettings settings, Engine engine, MeshIdentity mesh) {
        this.settings = settings;
        String name = bridge.bridge().name() + "/" + settings.name();
        thread = RouteThread.start(settings.name());
        writing = new RouteHealth(settings.name());
        reading = new RouteHealth(settings.name() + "/restore");
        Window window = new Window(thread, settings.windowMessages(), settings.windowBytes());
        client = MeshClients.connect(bridge.daemon(), name, settings.windowMessages(), window);
        writer = new RecordWriter(
                thread,
                settings,
                SinkMapper.of(bridge, mesh.ids(), settings),
                engine,
                MeshDeadLetters.of(client, name, settings),
                new TableWrites(),
                window,
                ledger,
                writing);
        reader = new TableReader(
                thread,
                settings,
                engine,
                client::restoreAsync,
                () -> client.statistics().connections(),
                versions,
                ledger,
                reading,
                this);
        thread.execute(writer::open);
        mesh.claim().thenRunAsync(reader::start, thread);
        thread.execute(() -> checkOverwritten(Optional.empty()));
    }

    private final class TableWrites implements RecordWriter.OtherWrites {
        @Override
        public boolean areKnown() {
            return reader.isFollowing();
        }

        @Override
        public boolean replace(MeshMessage message) {
            return versions.isReplaced(message.topic(), message.timestampMs());
        }
    }

    /** A write that is in transit cannot be taken back, and may be stored after a newer one. */
    private void checkOverwritten(Optional<Map.Entry<String, Long>> before) {
        Optional<Map.Entry<String, Long>> now = reader.isFollowing() ? versions.firstOverwritten() : Optional.empty();
        if (now.isPresent() && now.equals(before)) {
            compareAfter(0);
        }
        thread.schedule(OVERWRITTEN_MS, () -> checkOverwritten(now));
    }

    @Override
    public void onLoaded() {
        String[] filters = settings.filters().toArray(String[]::new);
        client.subscribeAsync(Subscribe.to(filters).withRetained().onEvent(this::onEvent), this::onMessage)
                .whenComplete((begun, failure) -> thread.execute(() -> onSubscribed(begun, failure)));
    }

    private void onSubscribed(Subscription begun, Throwable failure) {
        if (failure != null) {
            reading.blocked("the daemon refuses the subscription: " + failure.getMessage());
            compareAfter(backoff.nextMs());
            return;
        }
        backoff.reset();
        if (subscription != null) {
            subscription.close();
        }
        subscription = begun;
        if (reader.isSameConnection()) {
            reading.running();
        } else {
            compareAfter(INTERRUPTED_MS);
        }
    }

    private void onEvent(SubscriptionEvent event) {
        if (event instanceof SubscriptionEvent.Gap) {
            compareAfter(INTERRUPTED_MS);
        } else if (event instanceof SubscriptionEvent.Dropped dropped && dropped.dropped() > 0) {
            compareAfter(OVERLOADED_MS);
        } else if (event instanceof SubscriptionEvent.Ended ended) {
            reading.blocked("the subscription has ended: " + ended.failure().getMessage());
            compareAfter(backoff.nextMs());
        }
    }

    private void compareAfter(long delayMs) {
        if (!willCompare) {
            willCompare = true;
            thread.schedule(delayMs, () -> {
                willCompare = false;
                reader.start();
            });
        }
    }

    private void onMessage(ReceivedMessage received) {
        if (received.topic().startsWith(MeshIds.TOPICS)) {
            return;
        }
        // A present value must not outlast its client.
        if (!received.isRetained() || PresentValues.isMarked(received.id())) {
            ledger.matched();
            ledger.skipped(Skipped.FILTER);
        } else {
            Map<String, String> headers = BridgeHeaders.protect(received.headers());
            if (received.ttlMs() > 0) {
                headers.put(
                        BridgeHeaders.EXPIRES,
                        String.valueOf(received.publishedAt().toEpochMilli() + received.ttlMs()));
            }
            accept(MeshMessage.of(received, headers));
        }
    }

    @Override
    public void onCleared(String topic, RetainedVersion version) {
        accept(new MeshMessage(
                version.id(), topic, new byte[0], "", "", Map.of(), version.timestampMs(), version.sourceNode()));
    }

    private void accept(MeshMessage message) {
        boolean isClearing = message.payload().length == 0;
        RetainedVersion version =
                new RetainedVersion(message.timestampMs(), message.source(), message.id(), isClearing);
        if (versions.add(message.topic(), version)) {
            writer.accept(message, () -> {});
        } else {
            ledger.matched();
            ledger.skipped(Skipped.KNOWN);
        }
    }

    @Override
    public RouteStatus status() {
        RouteHealth.State state = writing.state().phase() == Phase.RUNNING ? reading.state() : writing.state();
        // Nothing is restored while there is no daemon, which is then the problem.
        boolean isWaiting =
                state.phase() == Phase.CONNECTING && !client.connection().isConnected();
        return RouteStatus.of(
                settings,
                isWaiting ? new RouteHealth.State(Phase.RUNNING, "") : state,
                client.connection(),
                ledger.balance());
    }

    @Override
    public CompletionStage<Void> close(Duration limit) {
        thread.execute(reader::close);
        return thread.endAfter(writer.finish(limit), client);
    }
}
