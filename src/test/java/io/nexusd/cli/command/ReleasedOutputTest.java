package io.nexusd.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.Screen;
import io.nexusd.proto.admin.Admin;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Holds the output and the exit codes of the commands for operators to a recording, which {@code -Dnexusd.cli.write=true} writes. */
class ReleasedOutputTest {
    private static final Path RECORDING = Path.of("src/test/resources/cli-output.txt");
    private static final List<String> COMMANDS = List.of(
            "INFO",
            "CLIENT LIST",
            "CLIENT INFO _id",
            "GROUPS",
            "GROUPS PURGE g",
            "GROUPS DELETE g",
            "GROUPS PAUSE g",
            "JOBS LIST g --limit 1",
            "DURABLES",
            "DURABLES DELETE d",
            "MQTT",
            "MQTT END c",
            "MESH PEERS",
            "MESH CONFIG",
            "MESH HEALTH",
            "PUBSUB TOPICS",
            "PUBSUB NUMSUB t",
            "PUBSUB RETAINED",
            "DEBUG LOG",
            "DEBUG SLEEP 1");

    /** Whether responses have a distinct value in each field, or only an empty element in each list of messages. */
    private volatile boolean isFilled;

    @Test
    void shouldPrintWhatWasRecorded() throws IOException {
        Vertx vertx = Vertx.vertx();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        Output output = new Output(out, out, new Screen(() -> 0, false), false);
        try (CommandContext context = new CommandContext(InputStream.nullInputStream(), output)) {
            int port = vertx.createHttpServer()
                    .requestHandler(this::answer)
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort();
            CommandLine parser = Commands.parser(context);
            for (boolean fills : List.of(true, false)) {
                isFilled = fills;
                for (String command : COMMANDS) {
                    for (String line : List.of(command, "--json " + command)) {
                        out.println("> " + line);
                        out.println("exit "
                                + parser.execute(
                                        ("--timeout 60000 -h 127.0.0.1 -p " + port + " " + line).split(" ", -1)));
                    }
                }
            }
        } finally {
            vertx.close().await();
        }
        if (Boolean.getBoolean("nexusd.cli.write")) {
            Files.write(RECORDING, printed.toByteArray());
        }

        assertThat(printed.toString(UTF_8).lines()).containsExactlyElementsOf(Files.readAllLines(RECORDING));
    }

    private void answer(HttpServerRequest request) {
        String method = request.path().substring(request.path().lastIndexOf('/') + 1);
        Descriptor type = Admin.getDescriptor()
                .getServices()
                .get(0)
                .findMethodByName(method)
                .getOutputType();
        byte[] response = sample(type).toByteArray();
        Buffer frame =
                Buffer.buffer().appendByte((byte) 0).appendInt(response.length).appendBytes(response);
        request.end()
                .onSuccess(v -> request.response()
                        .putHeader("content-type", "application/grpc")
                        .putTrailer("grpc-status", "0")
                        .end(frame));
    }

    private Message sample(Descriptor type) {
        Message.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals("last_seen_ms")) {
                // In the future, so that its age is always 0.
                message.setField(field, Long.MAX_VALUE);
            } else if (field.isRepeated() && (isFilled || field.getType() == FieldDescriptor.Type.MESSAGE)) {
                message.addRepeatedField(field, value(field));
            } else if (isFilled) {
                message.setField(field, value(field));
            }
        }
        return message.build();
    }

    private Object value(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> "nexusd_" + field.getName();
            case INT -> field.getNumber();
            case LONG -> 1000L * field.getNumber();
            case DOUBLE -> 0.5;
            case BOOLEAN -> true;
            case MESSAGE -> sample(field.getMessageType());
            default -> field.getDefaultValue();
        };
    }
}
