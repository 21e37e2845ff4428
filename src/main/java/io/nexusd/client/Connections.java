package io.nexusd.client;

import io.nexusd.client.ConnectionState.Phase;
import io.nexusd.model.DaemonAddress;
import io.nexusd.model.MonotonicClock;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.connect.HttpClients;
import io.nexusd.transport.grpc.StreamHeartbeat;
import io.nexusd.transport.grpc.StreamTokens;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of a client to one of its daemons, which is replaced for ever when it breaks. When a daemon refuses calls because it is
 * stopping, the next one is connected at once, while streams that are still served end on the old connection. Lives on the event loop of its
 * client.
 */
final class Connections implements Link.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    /** The current content of the credential files. */
    private record Access(ClientOptions options, Optional<String> token) {}

    private static final long CLOSE_WITHIN_MS = 1000;

    /** A shorter outage is the ordinary effect of a rollout, and causes no warning. */
    private static final long QUIET_OUTAGE_MS = 2000;

    private final ClientLoop loop;
    private final ClientSettings settings;
    private final ClientCounters counters;
    private final ReconnectBackoff backoff;
    /** Wait for the next connection. */
    private final ArrayDeque<Consumer<Link>> waiting = new ArrayDeque<>();

    private boolean isTokenReadable = true;
    private int next;
    private boolean failsFast;
    /** When the last connection that served calls was lost. */
    private long lostMs = MonotonicClock.nowMs();
    /** Null while there is none. */
    private Link current;
    /** The last state, which threads of the application may read. */
    private volatile ConnectionState state;

    /** The current connection, and those to stopping daemons, on which streams are still served. */
    private final Set<Link> open = new HashSet<>();

    private int windowBytes = HttpClients.APPLICATION_WINDOW_BYTES;

    // The largest numbers so far.
    private int subscriptions;
    private int standingCalls;
    /** Whether there was a connection. */
    private boolean isUsed;

    /** Whether there will be no other connection. */
    private boolean closed;

    private boolean ended;
    /** Runs when the client is closed and has no connection any more; null before it is closed. */
    private Runnable onAllClosed;

    private Consumer<String> onFailed = reason -> {};
    /** The attempts to connect without success. */
    private int failedAttempts;

    /** Whether the loss of the connection was logged. */
    private boolean lossLogged;

    Connections(ClientLoop loop, ClientSettings settings, ClientCounters counters) {
        this.loop = loop;
        this.settings = settings;
        this.counters = counters;
        failsFast = settings.failsFast();
        backoff =
                new ReconnectBackoff(settings.addresses().size(), settings.maxBackoffMs(), ThreadLocalRandom.current());
        state = new ConnectionState(
                Phase.CONNECTING, settings.addresses().get(0).toString(), "not connected yet");
    }

    /**
     * Begins to connect.
     *
     * @param whenFailed receives the reason when a client that fails fast has no connection
     */
    void start(Consumer<String> whenFailed) {
        onFailed = whenFailed;
        if (settings.credentials().tokenFile() != null) {
            loop.runAfter(StreamTokens.CHECK_MS, this::followToken);
        }
        connect();
        loop.runAfter(settings.keepAliveMs(), this::check);
        loop.runAfter(StreamHeartbeat.INTERVAL_MS, this::checkStreams);
    }

    /** Replaces lost connections from now on. */
    void stopFailingFast() {
        failsFast = false;
    }

    ConnectionState state() {
        return state;
    }

    /** Passes the connection to the action, at once or when there is one. */
    void whenConnected(Consumer<Link> action) {
        if (current != null) {
            action.accept(current);
        } else {
            waiting.add(action);
        }
    }

    /** As {@link #whenConnected}, for a call that may end before there is a connection. */
    void whenConnected(CompletableFuture<?> call, Consumer<Link> action) {
        if (current == null) {
            call.whenComplete((result, failure) -> loop.run(() -> waiting.remove(action)));
        }
        whenConnected(action);
    }

    /**
     * Enlarges the flow control window of the connection, so that the windows of all streams fit: unread messages of slow streams must not
     * stop others.
     */
    void streams(int number) {
        subscriptions = Math.max(subscriptions, number);
        long needed = (subscriptions + standingCalls + 2L) * HttpClients.APPLICATION_WINDOW_BYTES;
        windowBytes = (int) Math.max(windowBytes, Math.min(Integer.MAX_VALUE, needed));
        if (current != null) {
            current.windowBytes(windowBytes);
        }
    }

    /** As {@link #streams}, for the streams that are no subscriptions. */
    void standingCalls(int number) {
        if (number > standingCalls) {
            standingCalls = number;
            streams(subscriptions);
        }
    }

    /** Closes all connections: when their calls have ended, or at last after a time. */
    void close(Runnable then) {
        closed = true;
        onAllClosed = then;
        change(new ConnectionState(Phase.CLOSED, "", "the client is closed"));
        List.copyOf(open).forEach(link -> link.leave("the client was closed"));
        loop.runAfter(CLOSE_WITHIN_MS, () -> List.copyOf(open).forEach(link -> link.close("the client was closed")));
        endIfClosed();
    }

    private void endIfClosed() {
        if (onAllClosed != null && open.isEmpty() && !ended) {
            ended = true;
            onAllClosed.run();
        }
    }

    private void connect() {
        if (closed) {
            return;
        }
        long delayMs = backoff.nextDelayMs(MonotonicClock.nowMs() - lostMs);
        if (delayMs > 0) {
            loop.runAfter(delayMs, this::dial);
        } else {
            dial();
        }
    }

    private void dial() {
        if (closed) {
            return;
        }
        DaemonAddress daemon = settings.addresses().get(next);
        next = (next + 1) % settings.addresses().size();
        loop.vertx()
                .executeBlocking(() -> readFiles(daemon))
                .compose(access -> dial(daemon, access))
                .onSuccess(this::connected)
                .onFailure(e -> disconnected(daemon, String.valueOf(e.getMessage())));
    }

    private Access readFiles(DaemonAddress daemon) {
        Credentials credentials =
                daemon.socket().map(settings.credentials()::withSocket).orElse(settings.credentials());
        return new Access(credentials.load(), credentials.currentToken());
    }

    private Future<Link> dial(DaemonAddress daemon, Access access) {
        Connector connector = HttpClients.application(loop.vertx(), settings.connectTimeoutMs(), access.options());
        return connector
                .connectToAny(daemon.endpoint(), settings.connectTimeoutMs())
                // A halted process accepts connections and does not answer.
                .timeout(settings.connectTimeoutMs(), TimeUnit.MILLISECONDS)
                .map(connection -> {
                    Link link = new Link(this, connector, connection, daemon);
                    link.token(access.token());
                    if (settings.credentials().tokenFile() != null) {
                        link.renewStreams(reason -> loop.callbacks()
                                .run(() -> LOG.warn("open streams keep their previous token reason={}", reason)));
                    }
                    return link;
                })
                .onFailure(e -> connector.close());
    }

    private void connected(Link link) {
        if (closed) {
            link.close("the client is closed");
            return;
        }
        if (link.isClosed()) {
            disconnected(link.daemon(), "the daemon has closed the connection");
            return;
        }
        open.add(link);
        isUsed = true;
        current = link;
        counters.connected();
        link.windowBytes(windowBytes);
        if (lossLogged) {
            loop.runAfter(Link.MIN_USEFUL_MS, () -> logRecovery(link));
        }
        change(new ConnectionState(Phase.CONNECTED, link.daemon().toString(), ""));
        for (int i = waiting.size(); i > 0 && current != null; i--) {
            waiting.remove().accept(current);
        }
    }

    /** Not at once, since a draining daemon accepts connections too. */
    private void logRecovery(Link link) {
        if (link == current && lossLogged) {
            loop.callbacks().run(() -> LOG.info("connected to the daemon address={}", link.daemon()));
            lossLogged = false;
        }
    }

    private void disconnected(DaemonAddress daemon, String reason) {
        if (!closed && !lossLogged && (!isUsed || MonotonicClock.nowMs() - lostMs >= QUIET_OUTAGE_MS)) {
            loop.callbacks()
                    .run(() ->
                            LOG.warn("no connection to the daemon, trying again address={} reason={}", daemon, reason));
            lossLogged = true;
        }
        failedAttempts++;
        if (!closed
                && failsFast
                && (isUsed || failedAttempts == settings.addresses().size())) {
            closed = true;
            change(new ConnectionState(Phase.CLOSED, daemon.toString(), reason));
            // After the calls of the connection have ended.
            loop.run(() -> onFailed.accept(reason));
            return;
        }
        if (!closed) {
            change(new ConnectionState(Phase.CONNECTING, daemon.toString(), reason));
        }
        connect();
    }

    @Override
    public void onRefused(Link link, String reason) {
        if (link == current) {
            loop.run(() -> link.leave(reason));
            lost(link, reason);
        }
    }

    @Override
    public void onGoAway(Link link, String reason) {
        // A client that fails fast has one connection only, whose calls continue.
        if (!failsFast) {
            onRefused(link, reason);
        }
    }

    @Override
    public void onClosed(Link link, String reason) {
        open.remove(link);
        if (link == current) {
            lost(link, reason);
        }
        endIfClosed();
    }

    private void lost(Link link, String reason) {
        current = null;
        if (link.wasUseful()) {
            backoff.reset();
            lostMs = MonotonicClock.nowMs();
        }
        disconnected(link.daemon(), reason);
    }

    /** Checks the connection, and repeats itself. */
    private void check() {
        if (closed) {
            return;
        }
        open.forEach(link -> link.check(loop, settings.keepAliveMs()));

        loop.runAfter(settings.keepAliveMs(), this::check);
    }

    private void checkStreams() {
        if (!closed) {
            open.forEach(link -> link.checkStreams(loop));
            loop.runAfter(StreamHeartbeat.INTERVAL_MS, this::checkStreams);
        }
    }

    /** Reads the token file, and repeats itself. */
    private void followToken() {
        if (closed) {
            return;
        }
        loop.vertx().executeBlocking(settings.credentials()::currentToken).onComplete(read -> {
            if (read.succeeded()) {
                List.copyOf(open).forEach(link -> link.token(read.result()));
            } else if (isTokenReadable) {
                loop.callbacks()
                        .run(() -> LOG.warn(
                                "the token is not renewed reason={}",
                                read.cause().getMessage()));
            }
            isTokenReadable = read.succeeded();
            if (!closed) {
                loop.runAfter(StreamTokens.CHECK_MS, this::followToken);
            }
        });
    }

    private void change(ConnectionState changed) {
        ConnectionState before = state;
        state = changed;
        if (before.phase() != changed.phase()) {
            loop.callbacks().run(() -> {
                try {
                    settings.onState().accept(changed);
                } catch (RuntimeException e) {
                    LOG.warn("the listener for the state of the connection has failed", e);
                }
            });
        }
    }
}
