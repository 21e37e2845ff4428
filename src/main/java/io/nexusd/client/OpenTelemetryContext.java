package io.nexusd.client;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.HashMap;
import java.util.Map;

/** The current span of OpenTelemetry in the headers of W3C Trace Context. Loaded only where that library is present. */
final class OpenTelemetryContext implements TraceContext {
    private static final TextMapGetter<ReceivedMessage> HEADERS = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // The versions of applications may still require it.
        public Iterable<String> keys(ReceivedMessage message) {
            return message.headers().keySet();
        }

        @Override
        public String get(ReceivedMessage message, String name) {
            return message.header(name);
        }
    };

    @Override
    public Map<String, String> current() {
        if (!Span.current().getSpanContext().isValid()) {
            return Map.of();
        }
        Map<String, String> headers = new HashMap<>();
        W3CTraceContextPropagator.getInstance().inject(Context.current(), headers, Map::put);
        return Map.copyOf(headers);
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The caller closes it.
    public Scope open(ReceivedMessage message) {
        if (message.header("traceparent") == null) {
            return NONE.open(message);
        }
        return W3CTraceContextPropagator.getInstance()
                .extract(Context.current(), message, HEADERS)
                .makeCurrent()::close;
    }
}
