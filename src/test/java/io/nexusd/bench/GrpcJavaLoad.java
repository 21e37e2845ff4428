package io.nexusd.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.nexusd.client.ForeignClient;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Loads a daemon through grpc-java, without any code of the project's clients. At full speed it uses PublishBatchStream and batches of
 * events; at a fixed rate, PublishStream and single events.
 */
@Command(name = "grpc-java-load")
final class GrpcJavaLoad extends ThreadedLoad {
    private static final int BATCH_BYTES = 64 * 1024;

    @Option(names = "--payloads-only", description = "Decode only payloads, instead of using generated classes.")
    private boolean isPayloadsOnly;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @Override
    void subscribe(String server, SubscriberStats tally) {
        SubscribeRequest request = SubscribeRequest.newBuilder()
                .addTopics("bench/+")
                .setAcceptBatches(ratePerSecond == 0)
                .build();
        if (isPayloadsOnly) {
            PayloadStamps stamps = new PayloadStamps((intendedNs, rest) -> count(tally, intendedNs, rest));
            subscribe(server, stamps.in(ForeignClient.SUBSCRIBE), request, event -> {});
        } else {
            subscribe(server, ForeignClient.SUBSCRIBE, request, event -> onEvent(tally, event));
        }
    }

    private <R> void subscribe(
            String server, MethodDescriptor<SubscribeRequest, R> method, SubscribeRequest request, Consumer<R> events) {
        ClientCalls.asyncServerStreamingCall(
                connect(server).newCall(method, CallOptions.DEFAULT), request, observer(events));
    }

    private void onEvent(SubscriberStats tally, MessageEvent event) {
        List<Message> messages = event.hasMessage()
                ? List.of(event.getMessage())
                : event.getMessageBatch().getMessagesList();
        for (Message message : messages) {
            ByteString payload = message.getPayload();
            count(tally, PayloadStamp.intendedNs(payload, 0), PayloadStamp.rest(payload, 0));
        }
    }

    @Override
    Outlet outlet(String server) {
        List<String> topics = topics("bench/");
        if (ratePerSecond > 0) {
            StreamObserver<PublishRequest> stream = open(server, ForeignClient.PUBLISH_STREAM, this::onResponse);
            return (topic, payload) -> stream.onNext(request(topics.get(topic), payload));
        }
        StreamObserver<PublishBatch> stream = open(
                server,
                ForeignClient.PUBLISH_BATCH_STREAM,
                batch -> batch.getResponsesList().forEach(this::onResponse));
        PublishBatch.Builder batch = PublishBatch.newBuilder();
        return new Outlet() {
            @Override
            public void publish(int topic, byte[] payload) {
                batch.addRequests(request(topics.get(topic), payload));
                if (batch.getRequestsCount() * payloadBytes >= BATCH_BYTES) {
                    flush();
                }
            }

            @Override
            public void flush() {
                if (batch.getRequestsCount() > 0) {
                    stream.onNext(batch.build());
                    batch.clear();
                }
            }
        };
    }

    private <Q, R> StreamObserver<Q> open(String server, MethodDescriptor<Q, R> method, Consumer<R> responses) {
        ManagedChannel channel = connect(server);
        return isPayloadsOnly
                ? ClientCalls.asyncBidiStreamingCall(
                        channel.newCall(PayloadStamps.withoutResponses(method), CallOptions.DEFAULT),
                        observer(response -> {}))
                : ClientCalls.asyncBidiStreamingCall(channel.newCall(method, CallOptions.DEFAULT), observer(responses));
    }

    private PublishRequest request(String topic, byte[] payload) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .setPayload(UnsafeByteOperations.unsafeWrap(payload))
                .build();
    }

    private void onResponse(PublishResponse response) {
        if (!response.getSuccess()) {
            fail(new IllegalStateException("a message was refused: " + response.getErrorMessage()));
        }
    }

    @Override
    void disconnect() throws InterruptedException {
        for (ManagedChannel channel : channels) {
            channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        }
    }

    private ManagedChannel connect(String server) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(server)
                .usePlaintext()
                .directExecutor()
                .build();
        channels.add(channel);
        return channel;
    }

    private <R> StreamObserver<R> observer(Consumer<R> handler) {
        return new StreamObserver<>() {
            @Override
            public void onNext(R value) {
                handler.accept(value);
            }

            @Override
            public void onError(Throwable cause) {
                fail(cause);
            }

            @Override
            public void onCompleted() {
                fail(new IllegalStateException("the daemon has ended a stream"));
            }
        };
    }
}
