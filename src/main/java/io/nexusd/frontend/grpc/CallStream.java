package io.nexusd.frontend.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.StateStream;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;
import java.util.function.Consumer;

/** A gRPC call as the response of a watch or of an announcement. */
record CallStream(ServerCall call) implements StateStream {
    @Override
    public Future<Void> write(Buffer bytes) {
        return call.write(bytes);
    }

    @Override
    public void end(Optional<GrpcStatusException> failure) {
        failure.ifPresentOrElse(call::end, () -> call.end(GrpcStatus.OK, ""));
    }

    @Override
    public void onClosed(Runnable handler) {
        call.onClosed(reason -> handler.run());
        if (call.isOver()) {
            handler.run();
        }
    }

    @Override
    public boolean isCancelled() {
        return call.isCancelled();
    }

    @Override
    public void onRenewed(Consumer<Caller> handler) {
        call.onRenewed(handler);
    }
}
