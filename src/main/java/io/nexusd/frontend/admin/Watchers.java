package io.nexusd.frontend.admin;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Tap;
import io.nexusd.bus.Tap.TappedMessage;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalStatus;
import io.nexusd.frontend.admin.inspect.MessageWatch;
import io.nexusd.proto.admin.WatchEvent;
import io.nexusd.proto.admin.WatchRequest;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The calls of the method Watch: each is a viewer of the {@link MessageWatch}. On the event loop of the sessions. */
final class Watchers {
    /** The caller of an open call and the filters that it watches. */
    private record Watcher(Caller caller, List<String> filters) {}

    private final MessageWatch messages;
    private final Supplier<Access> access;
    private final Audit audit;
    private final Map<ServerCall, Watcher> calls = new LinkedHashMap<>();

    Watchers(Bus bus, Supplier<Access> access, Audit audit) {
        messages = new MessageWatch(bus, Tap.Frontend.ADMIN_SERVICE);
        this.access = access;
        this.audit = audit;
    }

    void endAll(GrpcStatus status, String text) {
        List.copyOf(calls.keySet()).forEach(call -> call.end(status, text));
    }

    /** Ends the calls whose filters the access rules do not allow now. */
    void applyAccess() {
        Map.copyOf(calls)
                .forEach((call, watcher) -> access.get()
                        .watching(watcher.caller(), watcher.filters())
                        .ifPresent(refusal -> {
                            audit.revoked(watcher.caller(), refusal);
                            GrpcStatusException status = RefusalStatus.of(refusal);
                            call.end(status.status(), status.getMessage());
                        }));
    }

    /** Serves a call until either side ends it. */
    void watch(Caller caller, WatchRequest request, ServerCall call) {
        MessageWatch.Watch watch =
                messages.open(request.getFiltersList(), new CallViewer(call, request.getMaxPayloadBytes()));

        Optional<Refusal> refusal = access.get().watching(caller, request.getFiltersList());
        if (refusal.isPresent()) {
            watch.close();
            audit.refused(caller, refusal.get());
            throw RefusalStatus.of(refusal.get());
        }
        calls.put(call, new Watcher(caller, List.copyOf(request.getFiltersList())));
        call.onClosed(reason -> {
            calls.remove(call);
            watch.close();
        });
        call.onWritable(watch::onWritable);
        call.onRenewed(renewed -> {
            calls.replace(call, new Watcher(renewed, List.copyOf(request.getFiltersList())));
            applyAccess();
        });
        // The first event, which is empty, shows that the tap is on.
        call.write(GrpcFrames.frame(WatchEvent.getDefaultInstance()));
    }

    /** A call that collects messages and writes them together. */
    private static final class CallViewer implements MessageWatch.Viewer {
        /** The size at which collected messages are written. It limits by how much a write may exceed the window of the stream. */
        private static final int WRITE_BYTES = 64 * 1024;

        private final ServerCall call;
        private final int maxPayloadBytes;
        private Buffer frames = Buffer.buffer();

        CallViewer(ServerCall call, int maxPayloadBytes) {
            this.call = call;
            this.maxPayloadBytes = maxPayloadBytes > 0 ? maxPayloadBytes : Integer.MAX_VALUE;
        }

        @Override
        public boolean isWritable() {
            return call.writable();
        }

        @Override
        public void write(TappedMessage message, long missed) {
            frames.appendBuffer(GrpcFrames.frame(WatchEvent.newBuilder()
                    .setMessage(MessageWatch.view(message, maxPayloadBytes))
                    .setMissed(missed)
                    .build()));
            if (frames.length() > WRITE_BYTES) {
                flush();
            }
        }

        @Override
        public void writeMissed(long missed) {
            call.write(
                    GrpcFrames.frame(WatchEvent.newBuilder().setMissed(missed).build()));
        }

        @Override
        public void flush() {
            if (frames.length() > 0) {
                call.write(frames);
                frames = Buffer.buffer();
            }
        }
    }
}
