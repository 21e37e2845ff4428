package io.nexusd.tracing;

import io.nexusd.model.Envelope;
import io.nexusd.telemetry.Spans;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Creates spans for messages whose headers name a sampled span (W3C trace context), and exports them to a collector with OTLP over HTTP. The
 * exporter has its own thread and a bounded queue. It drops spans when the queue is full; messages never wait for it.
 */
final class OtlpSpans implements Spans.Maker, AutoCloseable {
    private static final String TRACEPARENT = "traceparent";
    private static final Duration EXPORT_EVERY = Duration.ofSeconds(1);
    private static final int EXPORT_TIMEOUT_S = 5;
    private static final int CLOSE_TIMEOUT_S = 2;

    private static final TextMapGetter<Map<String, String>> HEADERS = new TextMapGetter<>() {
        @Override
        public String get(Map<String, String> headers, String key) {
            return headers == null ? null : headers.get(key);
        }
    };

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    OtlpSpans(String endpoint, String nodeId, String nodeName, String version, OtelEnvironment environment)
            throws IOException {
        OtlpHttpSpanExporter exporter = exporter(endpoint, environment);
        AttributesBuilder stated = Attributes.builder();
        environment.resource().forEach(stated::put);
        provider = SdkTracerProvider.builder()
                .setResource(Resource.create(Attributes.of(
                                AttributeKey.stringKey("service.name"), "nexusd",
                                AttributeKey.stringKey("service.version"), version,
                                AttributeKey.stringKey("service.instance.id"), nodeId,
                                AttributeKey.stringKey("nexusd.node"), nodeName))
                        .merge(Resource.create(stated.build())))
                .setSampler(Sampler.parentBased(Sampler.alwaysOff()))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                        .setScheduleDelay(EXPORT_EVERY)
                        .build())
                .build();
        tracer = provider.get("io.nexusd");
    }

    private static OtlpHttpSpanExporter exporter(String endpoint, OtelEnvironment environment) throws IOException {
        OtlpHttpSpanExporterBuilder exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(OtelEnvironment.withoutUser(endpoint))
                .setTimeout(EXPORT_TIMEOUT_S, TimeUnit.SECONDS);
        Map<String, String> headers = environment.headers();
        headers.forEach(exporter::addHeader);
        String user = URI.create(endpoint).getUserInfo();
        if (user != null && headers.keySet().stream().noneMatch("authorization"::equalsIgnoreCase)) {
            exporter.addHeader(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
        }
        environment.option("COMPRESSION", "gzip|none", "gzip or none").ifPresent(exporter::setCompression);
        environment
                .option("TIMEOUT", "[1-9][0-9]{0,8}", "a positive number of milliseconds")
                .ifPresent(ms -> exporter.setTimeout(Duration.ofMillis(Long.parseLong(ms))));
        environment.file("CERTIFICATE").ifPresent(exporter::setTrustedCertificates);
        return exporter.build();
    }

    @Override
    public Spans.Span begin(Spans.Step step, Envelope envelope) {
        return begin(step, envelope.topic(), envelope.messageId(), envelope.headers());
    }

    @Override
    public Spans.Span beginPublish(String topic, String messageId, Map<String, String> headers) {
        return begin(Spans.Step.PUBLISH, topic, messageId, headers);
    }

    private Spans.Span begin(Spans.Step step, String topic, String messageId, Map<String, String> headers) {
        if (!headers.containsKey(TRACEPARENT)) {
            return null;
        }
        Context parent = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS);
        SpanContext parentContext = Span.fromContext(parent).getSpanContext();
        if (!parentContext.isValid() || !parentContext.isSampled()) {
            return null;
        }
        String name = step.name().toLowerCase(Locale.ROOT);
        Span span = tracer.spanBuilder(name + " " + topic)
                .setParent(parent)
                .setSpanKind(kind(step))
                .setAttribute("messaging.system", "nexusd")
                .setAttribute("messaging.operation.name", name)
                .setAttribute("messaging.destination.name", topic)
                .setAttribute("messaging.message.id", messageId)
                .startSpan();
        return new OtlpSpan(span, headers);
    }

    private static SpanKind kind(Spans.Step step) {
        return switch (step) {
            case PUBLISH -> SpanKind.SERVER;
            case ROUTE -> SpanKind.INTERNAL;
            case FORWARD -> SpanKind.PRODUCER;
            case DELIVER -> SpanKind.CONSUMER;
        };
    }

    private record OtlpSpan(Span span, Map<String, String> original) implements Spans.Span {
        @Override
        public Map<String, String> headers() {
            // Only traceparent names the span. The tracestate of the publisher is kept.
            Map<String, String> named = new HashMap<>(original);
            SpanContext own = span.getSpanContext();
            named.put(
                    TRACEPARENT,
                    "00-" + own.getTraceId() + "-" + own.getSpanId() + "-"
                            + own.getTraceFlags().asHex());
            return named;
        }

        @Override
        public void put(String key, String value) {
            span.setAttribute(key, value);
        }

        @Override
        public void put(String key, long value) {
            span.setAttribute(key, value);
        }

        @Override
        public void end() {
            span.end();
        }
    }

    @Override
    public void close() {
        provider.shutdown().join(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
    }
}
