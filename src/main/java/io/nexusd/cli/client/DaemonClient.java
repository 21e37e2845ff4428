package io.nexusd.cli.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.nexusd.cli.CliException;
import io.nexusd.codec.BoundedResponse;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.model.Endpoint;
import io.nexusd.proto.admin.WatchRequest;
import io.nexusd.transport.FileAccess;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.connect.HttpClients;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.StreamTokens;
import io.nexusd.transport.grpc.UnaryCalls;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A blocking client of one daemon, on one connection. Every failure is a {@link CliException}. It serves the AdminService and the health check,
 * whose protobuf types the Java client does not expose; commands for messages use the Java client.
 */
public final class DaemonClient implements AutoCloseable {
    private static final int CLOSE_WITHIN_MS = 200;
    private static final int MAX_MESSAGE_BYTES = 512 * 1024 * 1024;

    private final Vertx vertx;
    /** Kept because a client that is garbage-collected closes its connections. */
    private final Connector client;

    private final HttpClientConnection connection;
    private final Endpoint daemon;
    private final StreamTokens streams;
    /** Methods whose incomplete responses were reported. */
    private final Set<String> reportedPaths = new HashSet<>();

    private volatile Consumer<String> onIncomplete = text -> {};
    private int timeoutMs;
    /** Written on the event loop. */
    private volatile boolean open = true;
    /** Fails when the connection is closed, whichever side has closed it. */
    private final CompletableFuture<Object> closed = new CompletableFuture<>();
    /** The reason that the daemon states when it closes the connection. Used on the event loop. */
    private String reason = "";

    public DaemonClient(Endpoint daemon, int timeoutMs, ClientOptions given) {
        ClientOptions options = given.refreshed();
        this.daemon = daemon;
        this.timeoutMs = timeoutMs;
        vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setFileSystemOptions(FileAccess.withoutCache()));
        client = HttpClients.command(vertx, timeoutMs, options);
        try {
            connection = await(client.connectToAny(daemon, timeoutMs), timeoutMs);
            connection.goAwayHandler(goAway -> reason =
                    goAway.getDebugData() == null ? "" : goAway.getDebugData().toString());
            connection.closeHandler(v -> {
                open = false;
                closed.completeExceptionally(new IOException(
                        reason.isEmpty() ? "the connection was closed; does the port require TLS (--ca)?" : reason));
            });
        } catch (CliException e) {
            close();
            throw e;
        }
        streams = new StreamTokens(
                connection,
                daemon,
                options.token(),
                problem -> onIncomplete.accept("open streams keep their previous token: " + problem));
        if (options.tokenFile().isPresent()) {
            followToken(options);
        }
    }

    private void followToken(ClientOptions last) {
        vertx.timer(StreamTokens.CHECK_MS)
                .compose(due -> vertx.executeBlocking(last::refreshed))
                .onSuccess(current -> {
                    if (open) {
                        streams.use(current.token());
                        followToken(current);
                    }
                });
    }

    public Endpoint daemon() {
        return daemon;
    }

    public boolean isOpen() {
        return open;
    }

    public void timeoutMs(int ms) {
        timeoutMs = ms;
    }

    /** Calls a unary method of the SidecarService. */
    public <T> T sidecar(String method, MessageLite request, Parser<T> parser) {
        return call(ServiceNames.path(ServiceNames.SIDECAR, method), request, parser, timeoutMs);
    }

    /** Calls a unary method of the AdminService. */
    public <T> T admin(String method, MessageLite request, Parser<T> parser) {
        return call(ServiceNames.path(ServiceNames.ADMIN, method), request, parser, timeoutMs);
    }

    /** As above, with a time limit of its own. */
    public <T> T admin(String method, MessageLite request, Parser<T> parser, int withinMs) {
        return call(ServiceNames.path(ServiceNames.ADMIN, method), request, parser, withinMs);
    }

    /** Calls a unary method by its path. */
    public <T> T call(String path, MessageLite request, Parser<T> parser, int withinMs) {
        T response = parsed(
                parser,
                await(
                        onLoop(() ->
                                new UnaryCalls(connection, daemon, MAX_MESSAGE_BYTES).call(path, request, withinMs)),
                        withinMs));
        reportIfIncomplete(path, response);
        return response;
    }

    /** Sets the handler of a warning, given once for each method whose response the daemon has truncated, and for a failed renewal. */
    public void onIncomplete(Consumer<String> handler) {
        onIncomplete = handler;
    }

    private void reportIfIncomplete(String path, Object response) {
        // A truncated response is close to the limit; smaller ones are spared the look-up of the field.
        if (!(response instanceof Message message)
                || message.getSerializedSize() < BoundedResponse.CLIENT_MESSAGE_BYTES / 256) {
            return;
        }
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(BoundedResponse.OMITTED);
        long omitted = field == null ? 0 : (long) message.getField(field);
        if (omitted > 0 && reportedPaths.add(path)) {
            onIncomplete.accept("incomplete: the daemon omitted " + omitted + " entries to keep its response below "
                    + BoundedResponse.CLIENT_MESSAGE_BYTES + " bytes");
        }
    }

    /**
     * Opens the call Watch of the AdminService.
     *
     * @param handlers sets the handlers of the call, on the event loop
     */
    public ClientCall watch(WatchRequest request, Consumer<ClientCall> handlers) {
        return await(
                onLoop(() -> streams.open(ServiceNames.path(ServiceNames.ADMIN, "Watch"), MAX_MESSAGE_BYTES)
                        .map(call -> {
                            handlers.accept(call);
                            call.write(GrpcFrames.frame(request));
                            call.halfClose();
                            return call;
                        })),
                timeoutMs);
    }

    /** Runs the action on the event loop, which owns all calls. */
    public void onEventLoop(Runnable action) {
        vertx.runOnContext(v -> action.run());
    }

    public static <T> T parsed(Parser<T> parser, MessageSlice bytes) {
        try {
            return parser.parseFrom(bytes.array(), bytes.from(), bytes.size());
        } catch (InvalidProtocolBufferException e) {
            throw new CliException(CliException.FAILED, "the response cannot be parsed: " + e.getMessage());
        }
    }

    /**
     * Opens the call on the event loop. Otherwise an early rejection, such as that of an unknown path, could arrive before the
     * handlers are set.
     */
    private <T> Future<T> onLoop(Supplier<Future<T>> call) {
        Promise<T> result = Promise.promise();
        vertx.runOnContext(v -> call.get().onComplete(result));
        return result.future();
    }

    /** Returns the reason of the daemon for closing the connection, if that has ended a call; otherwise the text of the call. */
    public String explained(GrpcStatus status, String text) {
        return status == GrpcStatus.UNAVAILABLE && !reason.isEmpty() ? reason : text;
    }

    private <T> T await(Future<T> future, int withinMs) {
        try {
            CompletableFuture<T> result = future.toCompletionStage().toCompletableFuture();
            CompletableFuture.anyOf(result, closed).get(withinMs, TimeUnit.MILLISECONDS);
            return result.get(withinMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof GrpcStatusException failure
                    ? CliException.of(
                            failure.status(), explained(failure.status(), failure.getMessage()), daemon.toString())
                    : CliException.of(e.getCause(), daemon.toString());
        } catch (TimeoutException e) {
            throw CliException.of(e, daemon.toString());
        } catch (InterruptedException e) {
            throw new CliException(CliException.FAILED, "interrupted");
        }
    }

    @Override
    public void close() {
        open = false;
        try {
            // A JVM that exits while one of its threads is in a network call waits 300 ms for that thread.
            vertx.close().toCompletionStage().toCompletableFuture().get(CLOSE_WITHIN_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The operating system closes the connection when the process exits.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
