package io.nexusd.frontend.admin.console;

import io.nexusd.model.MonotonicClock;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * All open event streams. Once a second it ends those whose caller has lost the right, lacks TLS, or whose credential has expired, and closes those that
 * are not read.
 */
final class OpenStreams {
    private static final long CHECK_MS = 1_000;

    /** Decides whether the caller of an open stream may still read it. */
    @FunctionalInterface
    interface Judge {
        Optional<Refusal> refusal(Access access);
    }

    private record Open(Caller caller, Judge judge) {}

    private final Ticker checks;
    private final Supplier<Access> access;
    private final Audit audit;
    private final Map<EventStream, Open> streams = new LinkedHashMap<>();

    OpenStreams(Vertx vertx, Supplier<Access> access, Audit audit) {
        this.checks = new Ticker(vertx, CHECK_MS, () -> !streams.isEmpty(), this::check);
        this.access = access;
        this.audit = audit;
    }

    void add(EventStream stream, Caller caller, Judge judge) {
        streams.put(stream, new Open(caller, judge));
        stream.onClosed(() -> streams.remove(stream));
        checks.start();
    }

    void endAll(String reason) {
        Map.copyOf(streams).keySet().forEach(stream -> stream.end(reason));
    }

    void check() {
        Access now = access.get();
        Map.copyOf(streams).forEach((stream, open) -> {
            Optional<Refusal> refusal =
                    now.expiry(open.caller()).or(() -> open.judge().refusal(now));
            if (refusal.isPresent()) {
                audit.revoked(open.caller(), refusal.get());
                stream.end(refusal.get().text());
            } else {
                stream.closeIfStuck(MonotonicClock.nowMs());
            }
        });
    }
}
