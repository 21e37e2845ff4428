package io.nexusd.transport.connect;

import io.netty.channel.DefaultChannelId;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClientOptions;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Initializes the libraries of a connection on a spare processor, while a command parses its arguments. */
public final class ClientClasses {
    private ClientClasses() {}

    /** Begins the work. Await its end before using Vert.x: two threads that initialize the same classes can deadlock. */
    public static CompletableFuture<Void> initialize() {
        return Runtime.getRuntime().availableProcessors() == 1
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(ClientClasses::use, work -> new Thread(work, "client-classes").start());
    }

    @SuppressWarnings("ReturnValueIgnored") // Only the classes are wanted.
    private static void use() {
        Vertx.currentContext();
        new VertxOptions();
        new HttpClientOptions();
        UUID.randomUUID();
        DefaultChannelId.newInstance();
        new Http2ConnectionHandlerBuilder()
                .server(false)
                .frameListener(new Http2FrameAdapter())
                .build();
    }
}
