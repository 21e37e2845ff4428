package io.nexusd.systemd;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Configuration.ReloadResult;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ListenerBound;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.model.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd of readiness, status, reloads and the drain, by the protocol of sd_notify(3). Sends the watchdog notification as long
 * as the liveness probe succeeds, so that systemd restarts a daemon with a blocked event loop. Owns the notification socket. Deployed
 * only if systemd requests notifications, and before all other verticles, so that it misses no event.
 */
public final class SystemdVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdVerticle.class);
    private static final long RETRY_MS = 100;
    /** Maximum number of notifications that wait while the receiver's queue is full; the oldest are dropped. */
    private static final int MAX_UNSENT = 32;
    /** Time after the drain for closing sockets and ending the JVM. */
    private static final int EXIT_MS = 5000;

    private final Bus bus;
    private final ServiceManager manager;
    private final Map<ListenerRole, String> addresses = new EnumMap<>(ListenerRole.class);
    private final Deque<String> unsent = new ArrayDeque<>();
    private NotificationSocket socket;
    private boolean wasReady;
    private boolean isDraining;
    private boolean isRetrying;
    private boolean isCheckingLiveness;
    private boolean hasFailed;
    private String readiness = "starting";
    private String lastReload = "";

    public SystemdVerticle(Bus bus, ServiceManager manager) {
        this.bus = bus;
        this.manager = manager;
    }

    @Override
    public Future<?> start() {
        try {
            socket = NotificationSocket.open(manager.socket());
        } catch (IOException e) {
            LOG.warn("service manager notifications disabled socket={} error=\"{}\"", manager.socket(), e.getMessage());
            return Future.succeededFuture();
        }
        report(status());
        bus.on(Lifecycle.LISTENER_BOUND, this::onListenerBound);
        bus.on(Lifecycle.READINESS_CHANGED, this::onReadinessChanged);
        bus.on(Lifecycle.DRAINING, draining -> {
            if (draining.stops()) {
                onDraining(draining.timeoutMs());
            }
        });
        bus.on(Configuration.RELOADING, this::onReloading);
        bus.on(Configuration.RELOADED, this::onReloaded);
        if (manager.watchdogUs() > 0) {
            vertx.setPeriodic(Math.max(1, manager.watchdogUs() / 2000), timer -> onWatchdogDue());
        }
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() throws IOException {
        if (socket != null) {
            socket.close();
        }
        return Future.succeededFuture();
    }

    private void onListenerBound(ListenerBound bound) {
        addresses.put(bound.listener(), new Endpoint(bound.host(), bound.port()).toString());
        if (wasReady) {
            report(status());
        }
    }

    private void onReadinessChanged(ReadinessChanged changed) {
        if (isDraining) {
            return;
        }
        readiness = changed.ready() ? "ready" : "not ready: " + String.join(", ", changed.reasons());
        if (changed.ready() && !wasReady) {
            wasReady = true;
            report("READY=1\n" + status());
        } else {
            report(status());
        }
    }

    /** Extends the stop timeout of systemd, which may be shorter than the configured drain timeout. */
    private void onDraining(int timeoutMs) {
        isDraining = true;
        readiness = "draining, timeout " + timeoutMs + " ms";
        long us = 1000L * (timeoutMs + EXIT_MS);
        report("STOPPING=1\nEXTEND_TIMEOUT_USEC=" + us + "\n" + status());
    }

    /** System.nanoTime reads the monotonic clock, by which systemd distinguishes reloads. */
    private void onReloading() {
        if (wasReady) {
            report("RELOADING=1\nMONOTONIC_USEC=" + System.nanoTime() / 1000 + "\nSTATUS=reloading the configuration");
        }
    }

    private void onReloaded(ReloadResult result) {
        lastReload = result.successful() ? "" : "; the last reload was rejected, see the log";
        report(wasReady ? "READY=1\n" + status() : status());
    }

    /** Runs the liveness check. If there is no response, nothing is sent, and the watchdog expires. */
    private void onWatchdogDue() {
        if (isCheckingLiveness) {
            return;
        }
        isCheckingLiveness = true;
        bus.request(Lifecycle.LIVENESS).onComplete(liveness -> {
            isCheckingLiveness = false;
            boolean isAlive = liveness.succeeded() && liveness.result().stuck().isEmpty();
            // While notifications are waiting, do not add another one.
            if (isAlive && unsent.isEmpty()) {
                report("WATCHDOG=1");
            }
        });
    }

    private String status() {
        StringBuilder status = new StringBuilder("STATUS=").append(readiness);
        if (readiness.equals("ready")) {
            status.append("; applications on ").append(addresses.get(ListenerRole.APP));
            status.append(", nodes on ").append(addresses.get(ListenerRole.MESH));
        }
        return status.append(lastReload).toString();
    }

    private void report(String state) {
        if (unsent.size() == MAX_UNSENT) {
            unsent.remove();
        }
        unsent.add(state);
        sendUnsent();
    }

    private void sendUnsent() {
        try {
            while (!unsent.isEmpty()) {
                if (!socket.send(unsent.peek())) {
                    retryLater();
                    return;
                }
                unsent.remove();
            }
            hasFailed = false;
        } catch (IOException e) {
            unsent.clear();
            if (!hasFailed) {
                hasFailed = true;
                LOG.warn(
                        "notifying the service manager failed socket={} error=\"{}\"",
                        manager.socket(),
                        e.getMessage());
            }
        }
    }

    private void retryLater() {
        if (!isRetrying) {
            isRetrying = true;
            vertx.setTimer(RETRY_MS, timer -> {
                isRetrying = false;
                sendUnsent();
            });
        }
    }
}
