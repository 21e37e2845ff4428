package io.nexusd.bus;

import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.telemetry.Spans;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The typed event bus, the only channel between verticles. One instance serves one Vertx.
 *
 * <p>Order: the messages of one sender to one address arrive in the order in which they were sent, and a reply arrives after
 * everything that the answering verticle sent to the caller before it.
 *
 * <p>Flow: the bus has no back-pressure, so senders bound the number of requests in flight.
 *
 * <p>Failures: an exception of a handler is logged and counted; it ends neither the registration of the handler nor the verticle.
 *
 * <p>Immutability: records pass by reference, so that a burst of messages costs as much as one of them. Every record therefore
 * copies its collections in its compact constructor with {@code List.copyOf}, {@code Set.copyOf} or {@code Map.copyOf}, and its
 * other components are immutable. These methods return an immutable collection as it is. The lists of each message are such
 * collections already where it matters (a route is looked up in a cache of immutable lists), so what remains is one copy of an
 * array for each burst.
 */
public final class Bus {
    private static final Logger LOG = LoggerFactory.getLogger(Bus.class);
    static final int HANDLER_FAILED = 1;

    private final Vertx vertx;
    private final EventBus eventBus;
    private final DeliveryOptions options = new DeliveryOptions()
            .setLocalOnly(true)
            .setCodecName(ReferenceCodec.NAME)
            .setSendTimeout(Query.AT_ONCE_MS);

    /** Read by the admin view on another event loop. */
    private final AtomicLong handlerFailures = new AtomicLong();

    private final Spans spans = new Spans();
    private final MemoryBudget memory;

    /** Creates the bus of a process that may use all of its heap. */
    public Bus(Vertx vertx) {
        this(vertx, new MemoryBudget(Heap.capacity()));
    }

    public Bus(Vertx vertx, MemoryBudget memory) {
        this.vertx = vertx;
        this.memory = memory;
        eventBus = vertx.eventBus();
        eventBus.registerCodec(new ReferenceCodec());
    }

    /** Sends the record to every receiver of the address. An address without receivers is not an error. */
    public <T> void publish(Address<T> address, T record) {
        eventBus.publish(address.name(), record, options);
    }

    /** Sends a message without content. */
    public void publish(Address<Void> address) {
        eventBus.publish(address.name(), null, options);
    }

    /** Receives on the calling verticle's event loop until that verticle is undeployed. */
    public <T> void on(Address<T> address, Consumer<T> handler) {
        receive(address.name(), handler);
    }

    private <T> void receive(String address, Consumer<T> handler) {
        eventBus.<T>localConsumer(address, message -> {
            try {
                handler.accept(message.body());
            } catch (RuntimeException e) {
                failed(address, e);
            }
        });
    }

    /** Receives messages without content; otherwise as {@link #on(Address, Consumer)}. */
    public void on(Address<Void> address, Runnable handler) {
        on(address, nothing -> handler.run());
    }

    /**
     * Sends a request to the verticle that answers the query. The reply arrives on the caller's event loop, after everything that
     * the answering verticle sent to the caller before it. The future fails when no verticle answers the query, when its handler
     * fails, or when a query that is not patient times out.
     */
    public <Q, R> Future<R> request(Query<Q, R> query, Q record) {
        return request(query.name(), query.isPatient(), record);
    }

    private <Q, R> Future<R> request(String address, boolean isPatient, Q record) {
        if (!isPatient) {
            return eventBus.<R>request(address, record, options).map(reply -> reply.body());
        }
        PatientRequest<Q, R> request = new PatientRequest<>(vertx, record);
        Future<Void> sent = eventBus.sender(address, options).write(request);
        return sent.failed() ? sent.mapEmpty() : request.reply();
    }

    /** Sends a request without content; otherwise as {@link #request(Query, Object)}. */
    public <R> Future<R> request(Query<Void, R> query) {
        return request(query, null);
    }

    /** Answers the query on the calling verticle's event loop. A query has one answering verticle. */
    public <Q, R> void answer(Query<Q, R> query, Function<Q, Future<R>> handler) {
        if (query.isPatient()) {
            replyPatiently(query.name(), handler);
        } else {
            reply(query.name(), handler);
        }
    }

    private <Q, R> void replyPatiently(String address, Function<Q, Future<R>> handler) {
        eventBus.<PatientRequest<Q, R>>localConsumer(address, message -> {
            PatientRequest<Q, R> request = message.body();
            handle(address, handler, request.record()).onComplete(request);
        });
    }

    private <Q, R> Future<R> handle(String address, Function<Q, Future<R>> handler, Q record) {
        try {
            return handler.apply(record);
        } catch (RuntimeException e) {
            failed(address, e);
            return Future.failedFuture(e);
        }
    }

    private <Q, R> void reply(String address, Function<Q, Future<R>> handler) {
        eventBus.<Q>localConsumer(address, message -> {
            handle(address, handler, message.body()).onComplete(result -> {
                if (result.succeeded()) {
                    message.reply(result.result(), options);
                } else {
                    message.fail(HANDLER_FAILED, String.valueOf(result.cause().getMessage()));
                }
            });
        });
    }

    /** Answers requests without content; otherwise as {@link #answer(Query, Function)}. */
    public <R> void answer(Query<Void, R> query, Supplier<Future<R>> handler) {
        answer(query, nothing -> handler.get());
    }

    /** Answers every PING on the calling event loop, in the name of this loop, and sends a first PONG now. */
    public void answerPings(String eventLoop) {
        Lifecycle.Pong pong = new Lifecycle.Pong(eventLoop);
        on(Lifecycle.PING, () -> publish(Lifecycle.PONG, pong));
        publish(Lifecycle.PONG, pong);
    }

    /** Whether a request failed because no verticle answers the query, as during start and stop. */
    public static boolean isUnanswered(Throwable failure) {
        return failure instanceof ReplyException reply && reply.failureType() == ReplyFailure.NO_HANDLERS;
    }

    /** The tracing of spans, which bypasses the bus. */
    public Spans spans() {
        return spans;
    }

    /** The memory budget of the node, whose counters bypass the bus. */
    public MemoryBudget memory() {
        return memory;
    }

    /** The number of exceptions of handlers since the start. */
    public long handlerFailures() {
        return handlerFailures.get();
    }

    private void failed(String address, RuntimeException e) {
        handlerFailures.incrementAndGet();
        LOG.error("bus handler failed address={}", address, e);
    }
}
