package io.nexusd.testkit;

import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.IterableConsumer;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** A NATS server with JetStream on a free port of the loopback interface. Its streams survive {@link #kill} and {@link #start}. */
public final class NatsServer implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration READ_LIMIT = Duration.ofSeconds(20);
    private static final int CLUSTER_ATTEMPTS = 3;

    private final String program;
    private final Path directory;
    private final int port = FreePort.tcp();
    private final List<String> options;
    private Process process;

    /**
     * Starts a server. The calling test is left out if there is no program for it.
     *
     * @param directory an empty directory for its streams and its log
     * @param options further options of the program
     */
    public NatsServer(Path directory, String... options) {
        this("nats-server", directory, List.of(options));
        awaitReady();
    }

    private NatsServer(String program, Path directory, List<String> options) {
        Needs.NATS_SERVER.require();
        this.program = program;
        this.directory = directory;
        this.options = options;
        launch();
    }

    /** Starts a single server or a cluster with the program that {@code -Dnexusd.nats} names, so that a second version is tested. */
    public static List<NatsServer> ofOtherVersion(Path directory, int size, String... options) {
        // On a busy machine, JetStream sometimes forms a cluster that never places a stream on all servers.
        for (int attempt = 1; ; attempt++) {
            List<NatsServer> servers = launchOtherVersion(
                    attempt == 1 ? directory : directory.resolve("attempt-" + attempt), size, options);
            try {
                if (size > 1) {
                    servers.get(0).awaitPlacement(size);
                }
                return servers;
            } catch (ConditionTimeoutException e) {
                servers.forEach(NatsServer::close);
                if (attempt == CLUSTER_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void awaitPlacement(int replicas) {
        StreamConfiguration probe = StreamConfiguration.builder()
                .name("placement")
                .replicas(replicas)
                .build();
        await().atMost(START_LIMIT).ignoreExceptions().until(() -> {
            try (Connection connection = connect()) {
                connection.jetStreamManagement().addStream(probe);
                return connection.jetStreamManagement().deleteStream(probe.getName());
            }
        });
    }

    private static List<NatsServer> launchOtherVersion(Path directory, int size, String... options) {
        List<String> routes = Stream.generate(() -> "nats://127.0.0.1:" + FreePort.tcp())
                .limit(size)
                .toList();
        List<NatsServer> servers = new ArrayList<>();
        try {
            for (int i = 0; i < size; i++) {
                servers.add(new NatsServer(
                        System.getProperty("nexusd.nats", "nats-server"),
                        directory.resolve("nats-" + i),
                        Stream.concat(
                                        Stream.of(options),
                                        size == 1
                                                ? Stream.empty()
                                                : Stream.of(
                                                        "--name",
                                                        String.valueOf(i),
                                                        "--cluster_name",
                                                        "test",
                                                        "--cluster",
                                                        routes.get(i),
                                                        "--routes",
                                                        String.join(",", routes)))
                                .toList()));
            }
            servers.forEach(NatsServer::awaitReady);
        } catch (RuntimeException e) {
            servers.forEach(NatsServer::close);
            throw e;
        }
        return servers;
    }

    /** Starts the server again. */
    public void start() {
        launch();
        awaitReady();
    }

    private void launch() {
        List<String> command = new ArrayList<>(
                List.of(program, "-js", "-sd", directory.toString(), "-a", "127.0.0.1", "-p", "" + port));
        command.addAll(options);
        try {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(Files.createDirectories(directory)
                            .resolve("nats.log")
                            .toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitReady() {
        await("the NATS server").atMost(START_LIMIT).ignoreExceptions().until(() -> {
            try (Connection connection = connect()) {
                connection.jetStreamManagement().getAccountStatistics();
                return true;
            }
        });
    }

    /** Kills the server with SIGKILL. */
    public void kill() {
        try {
            process.destroyForcibly().waitFor(START_LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public long pid() {
        return process.pid();
    }

    /** The address as host:port. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    public Connection connect() throws IOException, InterruptedException {
        return Nats.connect(new Options.Builder()
                .server("nats://" + address())
                .supportUTF8Subjects()
                .errorListener(new ErrorListener() {})
                .build());
    }

    /** Creates a stream for subjects, in files. */
    public void addStream(String name, String... subjects) {
        try (Connection connection = connect()) {
            connection
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name(name)
                            .subjects(subjects)
                            .build());
        } catch (IOException | JetStreamApiException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the number of records in a stream. */
    public long size(String stream) {
        try (Connection connection = connect()) {
            return connection
                    .jetStreamManagement()
                    .getStreamInfo(stream)
                    .getStreamState()
                    .getMsgCount();
        } catch (IOException | JetStreamApiException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns all records of a stream, as a consumer of the client library gets them. */
    public List<Message> records(String stream) {
        return records(stream, record -> record);
    }

    /** As {@link #records(String)}, with what is needed of each record. */
    public <T> List<T> records(String stream, Function<Message, T> content) {
        long size = size(stream);
        long next = 1;
        List<T> records = new ArrayList<>();
        while (records.size() < size) {
            int before = records.size();
            OrderedConsumerConfiguration rest = new OrderedConsumerConfiguration()
                    .deliverPolicy(DeliverPolicy.ByStartSequence)
                    .startSequence(next);
            try (Connection connection = connect();
                    IterableConsumer consumer = connection
                            .getStreamContext(stream)
                            .createOrderedConsumer(rest)
                            .iterate()) {
                // On a busy machine a consumer can end before its last record. Another one continues there.
                for (Message record = consumer.nextMessage(READ_LIMIT);
                        record != null;
                        record = records.size() < size ? consumer.nextMessage(READ_LIMIT) : null) {
                    next = record.metaData().streamSequence() + 1;
                    records.add(content.apply(record));
                }
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            if (records.size() == before) {
                throw new IllegalStateException(before + " of " + size + " records of " + stream);
            }
        }
        return records;
    }

    @Override
    public void close() {
        kill();
    }
}
