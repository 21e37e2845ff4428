package io.nexusd.spring;

import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.nexusd.client.ClientBuilder;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.TraceContext;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;

/** Passes the traces of Micrometer Tracing in headers, and gives each handler a span. Customizers of the application can replace it. */
final class MicrometerContext implements TraceContext, NexusdClientCustomizer, Ordered {
    private final Supplier<Tracer> tracer;
    private final Supplier<Propagator> propagator;

    /** The beans are created at their first use, since the meters of the client may be among their dependencies. */
    MicrometerContext(ObjectProvider<Tracer> tracers, ObjectProvider<Propagator> propagators) {
        tracer = SingletonSupplier.of(() -> tracers.getIfUnique(() -> Tracer.NOOP));
        propagator = SingletonSupplier.of(() -> propagators.getIfUnique(() -> Propagator.NOOP));
    }

    @Override
    public void customize(ClientBuilder builder) {
        builder.tracing(this);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Map<String, String> current() {
        Span span = tracer.get().currentSpan();
        if (span == null) {
            return Map.of();
        }
        Map<String, String> headers = new HashMap<>();
        propagator.get().inject(span.context(), headers, Map::put);
        return Map.copyOf(headers);
    }

    @Override
    public Scope open(ReceivedMessage message) {
        Span span = propagator
                .get()
                .extract(message, ReceivedMessage::header)
                .name("nexusd process")
                .kind(Span.Kind.CONSUMER)
                .tag("messaging.destination.name", message.topic())
                .start();
        Tracer.SpanInScope scope = tracer.get().withSpan(span);
        return () -> {
            scope.close();
            span.end();
        };
    }
}
