package io.nexusd.transport.listen;

import io.netty.channel.Channel;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Configuration.NotApplied;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ListenerBound;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.http2.ConnectionWrites;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener whose address can change while it serves. The new socket is opened before the old one is closed, unless both need the same
 * port; calls over the old socket continue until they end. If the new address cannot be bound, the old one stays in use, the problem is
 * reported, and binding is retried. A few connections share the first event loop; more are distributed over all of them. In: addresses.
 * Out: LISTENER_BOUND, NOT_APPLIED. Runs on the event loop of its verticle.
 */
public final class RebindableListener {
    private static final Logger LOG = LoggerFactory.getLogger(RebindableListener.class);

    private static final long RETRY_MS = 5_000;
    /** The maximum number of polls until the kernel has freed the port of a closed socket. */
    private static final int PORT_FREE_TRIES = 50;

    private static final long PORT_FREE_POLL_MS = 20;
    private static final long NO_TIMER = -1;

    /** An address as it is configured; port 0 takes any free one. */
    private record BindAddress(String host, int port) {
        @Override
        public String toString() {
            return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
        }
    }

    private final Vertx vertx;
    private final Bus bus;
    private final ListenerRole listener;
    /** The section of the configuration with the keys of this listener. */
    private final String section;

    private final String keys;
    private final String remedy;
    private final List<ServerLoop> loops;
    private final Executor home;
    /** The open connections, each with the socket of this or an earlier address that accepted it. */
    private final Map<HttpConnection, BoundSocket> connections = new HashMap<>();

    private BiFunction<String, Integer, Future<BoundSocket>> binder;
    private long noticeMs;
    private Runnable onRetired = () -> {};
    private BoundSocket socket;
    private int sharedPorts;
    private BindAddress current;
    private BindAddress wanted;
    /** Whether the daemon may run without this listener, because its port is a default. */
    private boolean isOptional;

    private boolean moving;
    private boolean closed;
    private String reported = "";
    private long retryTimer = NO_TIMER;

    /** Creates a closed listener whose connections are served on the calling verticle's event loop. */
    public RebindableListener(Vertx vertx, Bus bus, ListenerRole listener, Handler<HttpServerRequest> requests) {
        this(vertx, bus, listener, List.of(new ServerLoop(vertx.getOrCreateContext(), requests)));
    }

    /** Creates a closed listener with one or more event loops, of which the calling verticle's is the first. */
    public RebindableListener(Vertx vertx, Bus bus, ListenerRole listener, List<ServerLoop> loops) {
        this.vertx = vertx;
        this.bus = bus;
        this.listener = listener;
        this.loops = List.copyOf(loops);
        ListenSocket.Service service = new ListenSocket.Service(vertx, listener, this.loops, this::onConnection);
        binder = (host, port) -> ListenSocket.open(service, host, port);
        home = EventLoops.on(this.loops.get(0).context());
        section = listener.name().toLowerCase(Locale.ROOT);
        keys = section + ".bind:" + section + ".port";
        remedy = "free the port or configure another one"
                + (listener == ListenerRole.ADMIN || listener == ListenerRole.MQTT
                        ? ", or turn it off with " + section + ".port 0"
                        : "");
    }

    /** Creates a closed listener for a protocol other than HTTP. The receiver owns each connection, on the calling verticle's event loop. */
    public static RebindableListener ofChannels(Vertx vertx, Bus bus, ListenerRole role, Consumer<Channel> receiver) {
        Context context = vertx.getOrCreateContext();
        RebindableListener created =
                new RebindableListener(vertx, bus, role, List.of(new ServerLoop(context, request -> {})));
        created.binder = (host, port) -> ChannelSocket.open(context, role, receiver, host, port);
        return created;
    }

    /**
     * Delays closing the old socket after a move, so that peers that know only the old address can learn the new one.
     *
     * @param handler runs just before the old socket is closed
     */
    public RebindableListener onRetired(long afterMs, Runnable handler) {
        noticeMs = afterMs;
        onRetired = handler;
        return this;
    }

    /** Opens the first address; fails with a text that names the keys and a remedy. */
    public Future<Void> open(String host, int port) {
        wanted = new BindAddress(host, port);
        BindAddress first = wanted;
        return bind(first)
                .onSuccess(fresh -> {
                    use(first, fresh);
                    LOG.info("listening listener={} address={}", section, new BindAddress(first.host(), fresh.port()));
                })
                .recover(e -> Future.failedFuture(new IllegalStateException(problem(first, e) + "; " + remedy, e)))
                .mapEmpty();
    }

    /** As {@link #open}, but a port that another process uses is no failure: the listener stays off, reports it and retries. */
    public Future<Void> openWhenFree(String host, int port) {
        return open(host, port).recover(e -> {
            if (!TakenPorts.isTaken(e.getCause())) {
                return Future.failedFuture(e);
            }
            isOptional = true;
            failed(wanted, e.getCause());
            return Future.succeededFuture();
        });
    }

    /** Moves to another address as soon as it can be bound. */
    public void move(String host, int port) {
        BindAddress next = new BindAddress(host, port);
        isOptional = isOptional && next.equals(wanted);
        wanted = next;
        settle();
    }

    /** Stops listening until the next move. */
    public void turnOff() {
        wanted = null;
        settle();
    }

    /** Whether the connection came over an address from before the last move. */
    public boolean isOverOldAddress(HttpConnection connection) {
        BoundSocket acceptedBy = connections.get(connection);
        return acceptedBy != null && acceptedBy != socket;
    }

    /** Closes the socket and all connections. */
    public Future<Void> close() {
        closed = true;
        cancelRetry();
        Future<Void> done = socket == null ? Future.succeededFuture() : socket.close();
        return done.eventually(() -> {
            List.copyOf(connections.keySet()).forEach(HttpConnection::close);
            return Future.succeededFuture();
        });
    }

    private void settle() {
        if (moving || closed) {
            return;
        }
        cancelRetry();
        if (wanted == null) {
            if (socket != null) {
                LOG.info("listener closed listener={} address={}", section, current);
                socket.retire();
                socket = null;
                current = null;
            }
            report("");
        } else if (wanted.equals(current)) {
            report("");
        } else {
            moveNow(wanted);
        }
    }

    private void moveNow(BindAddress next) {
        moving = true;
        BoundSocket before = socket;
        boolean samePort = before != null && next.port() == before.port();
        bind(next)
                .recover(e -> samePort && TakenPorts.isTaken(e) ? takeOver(before, next) : Future.failedFuture(e))
                .onComplete(result -> {
                    moving = false;
                    if (result.failed()) {
                        failed(next, result.cause());
                        return;
                    }
                    if (closed) {
                        result.result().close();
                        return;
                    }
                    BindAddress old = current;
                    use(next, result.result());
                    LOG.info(
                            "listener moved listener={} old={} new={}",
                            section,
                            old == null ? "off" : old,
                            new BindAddress(next.host(), socket.port()));
                    if (before != null) {
                        retireAfterNotice(before);
                    }
                    report("");
                    settle();
                });
    }

    private void failed(BindAddress next, Throwable e) {
        if (closed) {
            return;
        }
        if (next.equals(wanted)) {
            report(problem(next, e) + "; " + (current == null ? "it stays off" : "it still listens on " + current)
                    + " and tries again; " + remedy);
            retryTimer = vertx.setTimer(RETRY_MS, timer -> {
                retryTimer = NO_TIMER;
                settle();
            });
        } else {
            settle();
        }
    }

    /** The old socket is closed first where both addresses need the same port, as 127.0.0.1 and 0.0.0.0 do. */
    private Future<BoundSocket> takeOver(BoundSocket before, BindAddress next) {
        BindAddress old = new BindAddress(current.host(), before.port());
        BindAddress configured = current;
        before.retire();
        socket = null;
        return bindWhenFree(next, PORT_FREE_TRIES)
                .recover(e -> bindWhenFree(old, PORT_FREE_TRIES).compose(again -> {
                    use(configured, again);
                    return Future.failedFuture(e);
                }));
    }

    private Future<BoundSocket> bindWhenFree(BindAddress address, int triesLeft) {
        return vertx.timer(PORT_FREE_POLL_MS, TimeUnit.MILLISECONDS)
                .compose(tick -> bind(address))
                .recover(e -> TakenPorts.isTaken(e) && triesLeft > 1
                        ? bindWhenFree(address, triesLeft - 1)
                        : Future.failedFuture(e));
    }

    private Future<BoundSocket> bind(BindAddress address) {
        int port = address.port();
        if (port == 0 && loops.size() > 1) {
            // Vert.x shares any free port among servers that ask for the same negative one.
            sharedPorts++;
            port = -sharedPorts;
        }
        return binder.apply(address.host(), port);
    }

    /** Called on the event loop of the connection. */
    private void onConnection(HttpConnection connection, ListenSocket acceptedBy) {
        ConnectionWrites.apply(connection);
        connection.closeHandler(closed -> home.execute(() -> connections.remove(connection)));
        home.execute(() -> {
            connections.put(connection, acceptedBy);
            if (connections.size() >= FirstLoop.CONNECTIONS) {
                acceptedBy.useAllLoops();
            }
        });
    }

    private void use(BindAddress address, BoundSocket fresh) {
        socket = fresh;
        current = address;
        bus.publish(Lifecycle.LISTENER_BOUND, new ListenerBound(listener, address.host(), fresh.port()));
    }

    private void retireAfterNotice(BoundSocket old) {
        if (noticeMs == 0) {
            onRetired.run();
            old.retire();
        } else {
            vertx.setTimer(noticeMs, timer -> {
                onRetired.run();
                old.retire();
            });
        }
    }

    private void report(String problem) {
        if (!problem.isEmpty() && !reported.equals(problem)) {
            LOG.warn("listener not {}: {}", current == null ? "open" : "moved", problem);
        }
        // An optional listener fails at startup, before the receivers may be deployed, so its report is repeated.
        if (!reported.equals(problem) || (isOptional && !problem.isEmpty())) {
            bus.publish(Configuration.NOT_APPLIED, new NotApplied(keys, problem, isOptional));
        }
        reported = problem;
    }

    private void cancelRetry() {
        if (retryTimer != NO_TIMER) {
            vertx.cancelTimer(retryTimer);
            retryTimer = NO_TIMER;
        }
    }

    private String problem(BindAddress address, Throwable e) {
        return "cannot listen on " + keys + " " + address + " (" + e.getMessage() + ")";
    }
}
