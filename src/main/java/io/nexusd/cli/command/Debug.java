package io.nexusd.cli.command;

import io.nexusd.cli.render.Fields;
import io.nexusd.cli.render.Layout;
import io.nexusd.codec.Amounts;
import io.nexusd.proto.admin.GetObjectRequest;
import io.nexusd.proto.admin.GetObjectResponse;
import io.nexusd.proto.admin.LogLevelRequest;
import io.nexusd.proto.admin.LogLevelResponse;
import io.nexusd.proto.admin.SleepRequest;
import io.nexusd.proto.admin.SleepResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands for troubleshooting. */
@Command(
        name = "DEBUG",
        description = "Troubleshooting.",
        subcommands = {Debug.Log.class, Debug.ObjectOf.class, Debug.Sleep.class})
final class Debug {
    /** Shows or sets the log level. */
    @Command(
            name = "LOG",
            description = "Shows the log level, or sets it until the key log.level changes or the daemon restarts.")
    static final class Log extends Subcommand {
        @Parameters(
                arity = "0..1",
                defaultValue = "",
                paramLabel = "level",
                description = "TRACE, DEBUG, INFO, WARN, ERROR or FATAL.")
        private String level;

        @Override
        void run() {
            LogLevelResponse response = daemon().admin(
                            "LogLevel",
                            LogLevelRequest.newBuilder().setLevel(level).build(),
                            LogLevelResponse.parser());
            output().rows(new Layout<>("LogLevel"), List.of(response));
        }
    }

    /** Shows the state of one topic, subscription or peer. */
    @Command(name = "OBJECT", description = "Shows the state of a topic, a subscription or a peer in the daemon.")
    static final class ObjectOf extends Subcommand {
        @Parameters(
                paramLabel = "key",
                description = "A topic, a subscription id, or the name, endpoint or id of a peer.")
        private String key;

        @Override
        void run() {
            GetObjectResponse object = daemon().admin(
                            "GetObject",
                            GetObjectRequest.newBuilder().setKey(key).build(),
                            GetObjectResponse.parser());
            Fields fields = new Fields().add("kind", object.getKind());
            object.getFieldsList().forEach(field -> fields.add(field.getName(), field.getValue()));
            output().fields(fields);
        }
    }

    /** Requests a delayed response. */
    @Command(name = "SLEEP", description = "Requests a delayed response; other requests are not affected.")
    static final class Sleep extends Subcommand {
        @Parameters(
                paramLabel = "time",
                converter = Amounts.Millis.class,
                description = "Delay: " + Amounts.TIME + " If it exceeds --timeout the command times out.")
        private long durationMs;

        @Override
        void run() {
            SleepResponse response = daemon().admin(
                            "Sleep",
                            SleepRequest.newBuilder().setDurationMs(durationMs).build(),
                            SleepResponse.parser());
            output().rows(new Layout<>("Sleep"), List.of(response));
        }
    }
}
