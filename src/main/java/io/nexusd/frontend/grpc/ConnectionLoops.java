package io.nexusd.frontend.grpc;

import io.nexusd.transport.grpc.Admission;
import io.vertx.core.Future;
import java.util.function.Predicate;

/** The event loops that serve the connections of applications. */
@FunctionalInterface
public interface ConnectionLoops {
    /** Runs a test on each event loop. Completes on that of the caller, with whether it held on any. */
    Future<Boolean> anyMatch(Predicate<Admission> test);
}
