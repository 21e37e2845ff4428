package io.nexusd.cli.command;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Text;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.proto.admin.Admin;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Calls any operation of the AdminService, so that a new one needs no command of its own. */
@Command(name = "CALL", description = "Calls a method of the AdminService, and prints its response as JSON.")
final class Invoke extends Subcommand {
    @Parameters(index = "0", paramLabel = "method", description = "Such as GetMeshMemory.")
    private String name;

    @Parameters(index = "1", arity = "0..1", defaultValue = "{}", description = "Its request, as a JSON object.")
    private String request;

    @Override
    void run() {
        List<MethodDescriptor> unary = Admin.getDescriptor().getServices().get(0).getMethods().stream()
                .filter(one -> !one.isServerStreaming())
                .toList();
        MethodDescriptor method = unary.stream()
                .filter(one -> one.getName().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new CliException(
                        CliException.USAGE,
                        "the method '" + Text.safe(name) + "' is unknown; there are "
                                + unary.stream().map(MethodDescriptor::getName).toList()));
        Message stated = read(DynamicMessage.newBuilder(method.getInputType()));
        Message response = DynamicMessage.getDefaultInstance(method.getOutputType());
        JsonObject json = ProtoJson.write(daemon().admin(method.getName(), stated, response.getParserForType()));
        if (output().isJson()) {
            output().object(json);
        } else {
            json.encodePrettily().lines().map(Text::safe).forEach(output()::line);
        }
    }

    private Message read(Message.Builder message) {
        try {
            return ProtoJson.read(new JsonObject(request), message).build();
        } catch (DecodeException | ClassCastException e) {
            throw new CliException(
                    CliException.USAGE, "the request is no JSON object; write one such as '{\"topic\": \"a\"}'");
        } catch (GrpcStatusException e) {
            throw new CliException(CliException.USAGE, e.getMessage());
        }
    }
}
