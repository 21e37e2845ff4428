package io.nexusd.launch;

import io.nexusd.transport.EventLoops;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** Deploys several verticles on one event loop, so that messages between them do not wake another thread. */
final class SharedLoop {
    /** The context of the first verticle, which is deployed before the others. */
    private volatile Context context;

    private final UnaryOperator<Context> choice;

    SharedLoop() {
        this(UnaryOperator.identity());
    }

    private SharedLoop(UnaryOperator<Context> choice) {
        this.choice = choice;
    }

    /** Another event loop than this one, for verticles that are deployed after its first. */
    SharedLoop other() {
        return new SharedLoop(own -> EventLoops.awayFrom(context, own));
    }

    /** Wraps a verticle so that it is deployed on the shared event loop. */
    Deployable with(Deployable verticle) {
        return new Deployable() {
            @Override
            public Future<?> deploy(Context own) {
                if (context == null) {
                    context = choice.apply(own);
                }
                return runOnLoop(() -> verticle.deploy(context));
            }

            @Override
            public Future<?> undeploy(Context own) {
                return runOnLoop(() -> verticle.undeploy(context));
            }
        };
    }

    private Future<Void> runOnLoop(Callable<Future<?>> action) {
        Promise<Void> done = Promise.promise();
        context.runOnContext(v -> {
            try {
                action.call().<Void>mapEmpty().onComplete(done);
            } catch (Exception e) {
                done.fail(e);
            }
        });
        return done.future();
    }
}
