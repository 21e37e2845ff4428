package io.nexusd.transport;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Access to event loops. Vert.x lets no public method choose the event loop of a context. */
public final class EventLoops {
    private static final int KEEP_MS = 1000;

    private EventLoops() {}

    /** Makes the closing of Vert.x wait for work that needs its event loops, for a second at most. */
    public static void keepUntil(Vertx vertx, Future<?> work) {
        CloseFuture closing = ((VertxInternal) vertx).closeFuture();
        CompletableFuture<Void> done = new CompletableFuture<>();
        Closeable hook = waiting ->
                done.completeOnTimeout(null, KEEP_MS, TimeUnit.MILLISECONDS).thenRun(waiting::succeed);
        closing.add(hook);
        work.onComplete(result -> {
            closing.remove(hook);
            done.complete(null);
        });
    }

    /** An executor that runs actions on the event loop of a context, in order. */
    public static Executor on(Context context) {
        return action -> context.runOnContext(v -> action.run());
    }

    /** Returns a handler that calls another at once, in the present context. It must be called on the event loop of that context. */
    public static <T> Handler<T> inPresentContext(Handler<T> handler) {
        ContextInternal context = ContextInternal.current();
        return event -> context.dispatch(event, handler);
    }

    /** Returns a context on the next event loop, also if the calling thread belongs to another Vert.x instance. */
    public static Context newContext(Vertx vertx) {
        VertxInternal owner = (VertxInternal) vertx;
        return owner.contextBuilder()
                .withEventLoop((EventLoop) owner.nettyEventLoopGroup().next())
                .build();
    }

    /** Returns up to {@code atMost} contexts on different event loops, of which the given one is the first. */
    public static List<Context> beginningWith(Context first, int atMost) {
        ContextInternal home = (ContextInternal) first;
        VertxInternal vertx = home.owner();
        List<Context> contexts = new ArrayList<>(List.of(first));
        for (EventExecutor loop : vertx.nettyEventLoopGroup()) {
            if (loop != home.nettyEventLoop() && contexts.size() < atMost) {
                contexts.add(
                        vertx.contextBuilder().withEventLoop((EventLoop) loop).build());
            }
        }
        return contexts;
    }

    /** Returns a context of the same deployment as {@code own}, on another event loop than that of {@code busy}. There must be two. */
    public static Context awayFrom(Context busy, Context own) {
        ContextInternal other = (ContextInternal) beginningWith(busy, 2).get(1);
        return ((ContextInternal) own)
                .toBuilder().withEventLoop(other.nettyEventLoop()).build();
    }

    /** Returns a promise whose listeners run in the present context, if there is one. */
    public static <T> Promise<T> promiseInPresentContext() {
        ContextInternal context = ContextInternal.current();
        return context == null ? Promise.promise() : context.promise();
    }
}
