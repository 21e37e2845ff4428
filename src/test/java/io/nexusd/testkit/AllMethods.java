package io.nexusd.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.nexusd.client.ForeignClient;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Calls of every method of some services. */
public final class AllMethods {
    private static final int LIMIT_S = 30;

    private AllMethods() {}

    /**
     * Calls every method with an empty message, and returns the status of each. A call that is served without an end counts as OK.
     *
     * @param files those that declare the services
     */
    public static Map<String, Code> statuses(ForeignClient client, FileDescriptor... files) {
        Map<String, CompletableFuture<Code>> calls = new TreeMap<>();
        Stream.of(files)
                .flatMap(file -> file.getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .forEach(method -> calls.put(method.getFullName(), call(client, method)));
        Map<String, Code> statuses = new TreeMap<>();
        calls.forEach((method, status) -> statuses.put(method, status.join()));
        assertThat(statuses).isNotEmpty();
        return statuses;
    }

    private static CompletableFuture<Code> call(ForeignClient client, MethodDescriptor method) {
        io.grpc.MethodDescriptor<ByteString, ByteString> described =
                io.grpc.MethodDescriptor.<ByteString, ByteString>newBuilder()
                        .setType(ByteMarshaller.type(method))
                        .setFullMethodName(method.getService().getFullName() + "/" + method.getName())
                        .setRequestMarshaller(ByteMarshaller.INSTANCE)
                        .setResponseMarshaller(ByteMarshaller.INSTANCE)
                        .build();
        CompletableFuture<Code> status = new CompletableFuture<>();
        ClientCall<ByteString, ByteString> call =
                client.calls().newCall(described, CallOptions.DEFAULT.withDeadlineAfter(LIMIT_S, TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ByteString message) {
                        status.complete(Code.OK);
                        call.cancel("served", null);
                    }

                    @Override
                    public void onClose(Status closed, Metadata trailers) {
                        status.complete(closed.getCode());
                    }
                },
                new Metadata());
        call.sendMessage(ByteString.EMPTY);
        call.halfClose();
        // An earlier answer would cancel the call while this thread still uses it.
        call.request(1);
        return status;
    }
}
