package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.client.DaemonClient;
import io.nexusd.cli.render.Table;
import io.nexusd.model.Endpoint;
import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Connects to another daemon. */
@Command(name = "CONNECT", description = "Connects to another daemon, which becomes the target of later commands.")
final class Connect extends Subcommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "host:port", description = "Address of its application port.")
    private String address;

    @Option(names = "-n", paramLabel = "INDEX", description = "Number of the daemon in the output of DISCOVER.")
    private Integer index;

    @Override
    void run() {
        if (address == null && index == null) {
            throw new CliException(CliException.USAGE, "CONNECT needs host:port, or -n with a number from DISCOVER");
        }
        DaemonClient daemon = context().connect(index != null ? Discover.nth(index, context()) : parse(address));
        output().table(new Table("connected").row(daemon.daemon().toString()));
    }

    /** Parses {@code host:port}, or a host, for which the default port is used. */
    private static Endpoint parse(String text) {
        try {
            String host = IpAddress.unbracketed(text);
            return text.contains(":") && IpAddress.parse(host).isEmpty()
                    ? Endpoint.parse(text)
                    : new Endpoint(host, Settings.App.DEFAULT_PORT);
        } catch (IllegalArgumentException e) {
            throw new CliException(CliException.USAGE, "CONNECT needs host:port: " + e.getMessage());
        }
    }

    /** Closes the connection. */
    @Command(name = "DISCONNECT", description = "Closes the connection.")
    static final class Disconnect extends Subcommand {
        @Override
        void run() {
            context().disconnect();
        }
    }
}
