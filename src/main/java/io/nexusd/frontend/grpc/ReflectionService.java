package io.nexusd.frontend.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.ControlCall;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.reflection.v1.ErrorResponse;
import io.vertx.grpc.reflection.v1.FileDescriptorResponse;
import io.vertx.grpc.reflection.v1.ListServiceResponse;
import io.vertx.grpc.reflection.v1.ServerReflectionRequest;
import io.vertx.grpc.reflection.v1.ServerReflectionResponse;
import io.vertx.grpc.reflection.v1.ServiceResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The gRPC reflection service, which describes the services of the application port to tools. It answers any number of requests on one
 * stream, as tools send them; the reflection service of vertx-grpc ends the stream after one response.
 */
final class ReflectionService {
    private static final int MAX_REQUEST_BYTES = 1024 * 1024;

    private final List<String> services;
    private final Map<String, FileDescriptor> filesByName = new LinkedHashMap<>();
    private final Map<String, FileDescriptor> filesBySymbol = new HashMap<>();

    ReflectionService(List<ServiceDescriptor> served) {
        services = served.stream().map(ServiceDescriptor::getFullName).sorted().toList();
        served.forEach(service -> add(service.getFile()));
    }

    /**
     * The method of the service, under its current and its earlier name.
     *
     * @param service supplies the service at the first call, because loading the descriptors of all messages would slow the start
     */
    static List<GrpcMethod> methods(Supplier<ReflectionService> service) {
        return Stream.of(ServiceNames.REFLECTION, ServiceNames.REFLECTION_ALPHA)
                .map(name -> new GrpcService(name, Loop.CONNECTION, settings -> MAX_REQUEST_BYTES, false)
                        .control(
                                "ServerReflectionInfo",
                                Shape.BIDI_STREAM,
                                Requirement.IDENTITY,
                                ServerReflectionRequest.parser(),
                                (caller, request, call) -> service.get().serve(request, call)))
                .toList();
    }

    private void serve(ServerReflectionRequest request, ControlCall call) {
        if (!call.writable()) {
            throw new GrpcStatusException(GrpcStatus.RESOURCE_EXHAUSTED, "too many unread responses");
        }
        call.send(answer(request));
    }

    ServerReflectionResponse answer(ServerReflectionRequest request) {
        ServerReflectionResponse.Builder answer = ServerReflectionResponse.newBuilder()
                .setValidHost(request.getHost())
                .setOriginalRequest(request);
        switch (request.getMessageRequestCase()) {
            case LIST_SERVICES -> {
                ListServiceResponse.Builder list = ListServiceResponse.newBuilder();
                services.forEach(
                        name -> list.addService(ServiceResponse.newBuilder().setName(name)));
                answer.setListServicesResponse(list);
            }
            case FILE_CONTAINING_SYMBOL ->
                file(answer, filesBySymbol.get(request.getFileContainingSymbol()), request.getFileContainingSymbol());
            case FILE_BY_FILENAME ->
                file(answer, filesByName.get(request.getFileByFilename()), request.getFileByFilename());
            default -> error(answer, GrpcStatus.UNIMPLEMENTED, request.getMessageRequestCase() + " is not supported");
        }
        return answer.build();
    }

    private static void file(ServerReflectionResponse.Builder answer, FileDescriptor file, String wanted) {
        if (file == null) {
            error(answer, GrpcStatus.NOT_FOUND, "no file or symbol '" + wanted + "'");
            return;
        }
        Map<String, ByteString> withImports = new LinkedHashMap<>();
        collect(file, withImports);
        answer.setFileDescriptorResponse(
                FileDescriptorResponse.newBuilder().addAllFileDescriptorProto(withImports.values()));
    }

    private static void collect(FileDescriptor file, Map<String, ByteString> files) {
        if (files.putIfAbsent(file.getName(), file.toProto().toByteString()) == null) {
            file.getDependencies().forEach(imported -> collect(imported, files));
        }
    }

    private static void error(ServerReflectionResponse.Builder answer, GrpcStatus status, String text) {
        answer.setErrorResponse(
                ErrorResponse.newBuilder().setErrorCode(status.code).setErrorMessage(text));
    }

    private void add(FileDescriptor file) {
        if (filesByName.putIfAbsent(file.getName(), file) != null) {
            return;
        }
        file.getServices().forEach(service -> {
            symbol(service);
            service.getMethods().forEach(this::symbol);
        });
        file.getMessageTypes().forEach(this::symbol);
        file.getEnumTypes().forEach(this::symbol);
        file.getDependencies().forEach(this::add);
    }

    private void symbol(GenericDescriptor descriptor) {
        filesBySymbol.put(descriptor.getFullName(), descriptor.getFile());
    }
}
