package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.client.BeaconListener;
import io.nexusd.cli.client.BeaconListener.Heard;
import io.nexusd.cli.client.DaemonClient;
import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Table;
import io.nexusd.cli.render.Text;
import io.nexusd.codec.Amounts;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Settings.BeaconVerification;
import io.nexusd.proto.admin.GetInfoRequest;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.discovery.Beacon;
import io.nexusd.proto.sidecar.GetPeersRequest;
import io.nexusd.proto.sidecar.GetPeersResponse;
import io.nexusd.proto.sidecar.GetTopicsRequest;
import io.nexusd.proto.sidecar.GetTopicsResponse;
import io.nexusd.security.BeaconKeys;
import io.nexusd.security.CredentialFiles;
import io.nexusd.transport.connect.ClientOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the daemons that send beacons. Details that a beacon lacks are queried from the daemon if it is reachable. */
@Command(
        name = "DISCOVER",
        aliases = {"DISC", "LS"},
        description = "Lists the daemons that announce themselves by multicast.")
final class Discover extends Subcommand {
    /** Two beacons at the default interval of a second: one may be lost. */
    private static final int DEFAULT_WAIT_MS = 2200;

    /** The minimum time limit of a query; a longer wait for beacons extends it. */
    private static final int MIN_QUERY_TIMEOUT_MS = 1000;

    private static final int PARALLEL_QUERIES = 8;

    @Option(
            names = {"--wait", "--timeout"},
            paramLabel = "TIME",
            converter = Amounts.IntMillis.class,
            description = "Time to wait for beacons: " + Amounts.TIME + " Default: 2200.")
    private int waitMs = DEFAULT_WAIT_MS;

    @Option(
            names = "--mcast-addr",
            paramLabel = "GROUP",
            defaultValue = "",
            description = "Multicast group of the daemons.")
    private String group;

    @Option(names = "--mcast-port", paramLabel = "PORT", description = "Multicast port of the daemons.")
    private int port;

    @Option(
            names = "--discovery-key-file",
            paramLabel = "FILE",
            description =
                    "Keys of the beacons (discovery.keys). With them, only daemons with a valid signature are listed.")
    private String keyFile;

    /**
     * A daemon that was heard. The values that were queried are null if there was no response.
     *
     * @param app null if the daemon announces no application port
     */
    record Found(
            Heard heard, Endpoint app, GetInfoResponse info, Integer topics, Integer subscriptions, Integer peers) {}

    @Override
    void run() {
        atLeast("--wait (--timeout)", waitMs, 1);
        Optional<BeaconKeys> keys = Optional.ofNullable(keyFile).map(Discover::keys);
        List<Found> found = query(
                BeaconListener.listen(
                        group,
                        port,
                        waitMs,
                        beacon -> keys.isEmpty() || keys.get().verify(beacon) == BeaconKeys.Result.VALID),
                Math.max(MIN_QUERY_TIMEOUT_MS, waitMs),
                context().client());
        output().table(table(found));
        if (found.isEmpty()) {
            output().note(
                            "no beacons received: check that daemons run with multicast enabled and that the network forwards it");
        }
    }

    private static BeaconKeys keys(String file) {
        try {
            return BeaconKeys.parse(CredentialFiles.text(file), BeaconVerification.REQUIRED);
        } catch (IllegalArgumentException e) {
            throw new CliException(CliException.USAGE, "--discovery-key-file: '" + file + "' " + e.getMessage());
        } catch (IOException e) {
            throw new CliException(CliException.USAGE, "--discovery-key-file: " + e.getMessage());
        }
    }

    static Table table(List<Found> found) {
        Table table = new Table(
                "index=#",
                "address",
                "name",
                "version",
                "cluster",
                "uptime_ms=uptime",
                "topics",
                "subscriptions",
                "peers",
                "mesh",
                "id~");
        for (int i = 0; i < found.size(); i++) {
            row(table, i + 1, found.get(i));
        }
        return table;
    }

    private static void row(Table table, int index, Found found) {
        GetInfoResponse info = found.info;
        var beacon = found.heard.beacon();
        table.row(
                index,
                found.app == null ? null : found.app.toString(),
                info == null ? null : info.getName(),
                info == null ? null : info.getVersion(),
                beacon.getClusterId() + (beacon.getLeaving() ? " (leaving)" : ""),
                info == null ? null : Cell.duration(info.getNowMs() - info.getStartedAtMs()),
                found.topics,
                found.subscriptions,
                found.peers,
                meshOf(beacon),
                beacon.getInstanceUuid());
    }

    /** Returns the endpoint in the beacon, which is not verified and may be invalid. */
    private static String meshOf(Beacon beacon) {
        try {
            return Endpoint.advertised(beacon.getRpcIp(), beacon.getRpcPort()).toString();
        } catch (IllegalArgumentException e) {
            return beacon.getRpcIp() + ":" + beacon.getRpcPort();
        }
    }

    /** Returns the application endpoint of the daemon with the given number in the output of DISCOVER. */
    static Endpoint nth(int index, CommandContext context) {
        List<Found> found = query(
                BeaconListener.listen("", 0, DEFAULT_WAIT_MS, beacon -> true), context.timeoutMs(), context.client());
        if (index < 1 || index > found.size()) {
            throw new CliException(
                    CliException.USAGE,
                    "-n is " + index + ", but " + Text.count(found.size(), "daemon") + " responded; see DISCOVER");
        }
        Found chosen = found.get(index - 1);
        if (chosen.app == null) {
            throw new CliException(
                    CliException.USAGE,
                    "-n is " + index + ", but the daemon at "
                            + chosen.heard.from().getHostAddress()
                            + " announces no application port; use -h and -p");
        }
        return chosen.app;
    }

    private static List<Found> query(Collection<Heard> heard, int timeoutMs, ClientOptions client) {
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_QUERIES);
        try {
            List<CompletableFuture<Found>> queries = new ArrayList<>();
            heard.forEach(
                    one -> queries.add(CompletableFuture.supplyAsync(() -> query(one, timeoutMs, client), threads)));
            List<Found> found = new ArrayList<>();
            queries.forEach(one -> found.add(one.join()));
            found.sort(Comparator.comparing(
                            (Found one) -> one.app == null ? one.heard.from().getHostAddress() : one.app.host())
                    .thenComparing(one -> one.app == null ? 0 : one.app.port())
                    .thenComparing(one -> one.heard.beacon().getInstanceUuid()));
            return found;
        } finally {
            threads.shutdown();
        }
    }

    /** Queries one daemon. By default daemons accept applications on the loopback interface only, so that is tried first. */
    private static Found query(Heard heard, int timeoutMs, ClientOptions client) {
        int port = heard.beacon().getAppPort();
        if (port <= 0 || port > 65_535) {
            return fromBeacon(heard);
        }
        List<String> hosts = heard.isLocal()
                ? List.of("127.0.0.1", heard.from().getHostAddress(), "::1")
                : List.of(heard.from().getHostAddress());
        for (String host : hosts) {
            try (DaemonClient daemon =
                    new DaemonClient(new Endpoint(host, port), timeoutMs, client.forDiscovered(heard.isLocal()))) {
                return query(heard, daemon);
            } catch (CliException e) {
                // Try the next address.
                continue;
            }
        }
        return fromBeacon(heard);
    }

    private static Found query(Heard heard, DaemonClient daemon) {
        try {
            GetInfoResponse info =
                    daemon.admin("GetInfo", GetInfoRequest.getDefaultInstance(), GetInfoResponse.parser());
            if (!info.getInstanceUuid().equals(heard.beacon().getInstanceUuid())) {
                throw new CliException(CliException.UNREACHABLE, "another daemon listens at this address");
            }
            return new Found(heard, daemon.daemon(), info, info.getTopics(), info.getSubscriptions(), info.getPeers());
        } catch (CliException e) {
            if (!e.isRefused()) {
                throw e;
            }
            // The AdminService is refused to other hosts; these calls are open to every application.
            var topics = daemon.sidecar("GetTopics", GetTopicsRequest.getDefaultInstance(), GetTopicsResponse.parser());
            var peers = daemon.sidecar("GetPeers", GetPeersRequest.getDefaultInstance(), GetPeersResponse.parser());
            int subscriptions = topics.getTopicsMap().values().stream()
                    .mapToInt(Integer::intValue)
                    .sum();
            return new Found(
                    heard, daemon.daemon(), null, topics.getTopicsCount(), subscriptions, peers.getPeersCount());
        }
    }

    /** Returns the daemon with nothing but the content of its beacon. */
    static Found fromBeacon(Heard heard) {
        int port = heard.beacon().getAppPort();
        boolean announced = port > 0 && port <= 65_535;
        Endpoint app = announced ? new Endpoint(heard.from().getHostAddress(), port) : null;
        return new Found(heard, app, null, null, null, null);
    }
}
