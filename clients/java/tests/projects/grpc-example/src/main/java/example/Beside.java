package example;

import com.google.protobuf.StringValue;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.nexusd.client.Codec;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.TypedTopic;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Scope;
import java.util.concurrent.CompletableFuture;

/** Uses grpc-java, OpenTelemetry and the client in one JVM. */
public class Beside {
    public static void main(String[] args) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(args[0]).usePlaintext().build();
        System.out.println(HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()));
        try (NexusdClient client = NexusdClient.connect(args[0])) {
            TypedTopic<StringValue> names = client.topic("names", Codec.protobuf(StringValue::toByteArray, StringValue::parseFrom));
            CompletableFuture<StringValue> received = new CompletableFuture<>();
            names.subscribe((name, message) -> received.complete(name));
            names.publish(StringValue.of("apple"));
            System.out.println("received " + received.join().getValue());

            CompletableFuture<String> trace = new CompletableFuture<>();
            client.subscribe("traced", message -> trace.complete(Span.current().getSpanContext().getTraceId()));
            SpanContext span = SpanContext.create("ab".repeat(16), "cd".repeat(8), TraceFlags.getSampled(), TraceState.getDefault());
            try (Scope scope = Span.wrap(span).makeCurrent()) {
                client.publish("traced", "");
            }
            System.out.println("trace " + trace.join());
        }
        channel.shutdownNow();
    }
}
