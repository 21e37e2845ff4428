package io.nexusd.measure.storm;

import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.JetStream;
import io.nats.client.api.StorageType;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.measure.WorkQueueStream;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.ShellCommand;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The rate of a durable subscriber that acknowledges each message, live and catching up: first with three servers of NexusD, then with a JetStream
 * stream of three replicas on files. Both have the same windows, and their clients connect to the servers.
 */
@Command(name = "nexusd-compare --durable")
public final class DurableRace implements Callable<Integer> {

    private static final String TOPIC = "events";
    private static final int REPLICAS = 3;

    /** A system with its durable subscription. */
    private interface Contender {

        /** Publishes messages, and waits for their confirmations. */
        void publish(int count) throws Exception;

        AutoCloseable subscribe() throws Exception;

        /** Waits until the subscriber has had all messages. */
        void awaitAll();
    }

    enum Product {
        NEXUSD,
        JETSTREAM
    }

    /** Messages a second, and the CPU time of all servers for one message. */
    private record Result(double rate, double cpuUs) {}

    @Option(names = "--durable", hidden = true)
    boolean isSelected;

    @Option(
            names = "--messages",
            defaultValue = "300000",
            description = "The messages of each measurement; ${DEFAULT-VALUE}.")
    int messages;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "The rounds after one that warms up; ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "NEXUSD,JETSTREAM",
            description = "The systems to measure; ${DEFAULT-VALUE}.")
    List<Product> systems;

    private final Table rates = table("A durable subscriber, messages a second");
    private final Table costs = table("CPU time of the three servers, microseconds for a message");

    private static Table table(String title) {
        return new Table(title, "system", "round", "live", "publishing while it is away", "catching up");
    }

    @Override
    public Integer call() throws Exception {
        if (systems.contains(Product.NEXUSD)) {
            measureNexusd();
        }
        if (systems.contains(Product.JETSTREAM)) {
            measureJetStream();
        }
        rates.print();
        costs.print();
        return 0;
    }

    private void measure(String system, List<Long> pids, Contender contender) throws Exception {
        for (int round = 0; round <= rounds; round++) {
            Result live;
            try (AutoCloseable _ = contender.subscribe()) {
                Usage usage = begin(system + ": live", pids);
                contender.publish(messages);
                contender.awaitAll();
                live = end(usage);
            }
            Usage usage = begin(system + ": away", pids);
            contender.publish(messages);
            Result away = end(usage);
            usage = begin(system + ": catching up", pids);
            try (AutoCloseable _ = contender.subscribe()) {
                contender.awaitAll();
                Result returned = end(usage);
                Object name = round == 0 ? "warm-up" : round;
                rates.row(system, name, live.rate(), away.rate(), returned.rate());
                costs.row(system, name, live.cpuUs(), away.cpuUs(), returned.cpuUs());
            }
        }
    }

    private static Usage begin(String step, List<Long> pids) {
        System.err.println(step + ", processes " + pids);
        return new Usage(pids);
    }

    private Result end(Usage usage) {
        return new Result(messages / usage.seconds(), 1e6 * usage.cpuSeconds() / messages);
    }

    private void measureNexusd() throws Exception {
        try (Site site = new Site()) {
            site.awaitMesh();
            try (Events events = new Events(site.servers.getFirst(), number -> TOPIC)) {
                List<Long> pids = site.servers.stream()
                        .map(server -> server.process().pid())
                        .toList();
                measure("NexusD", pids, new Contender() {
                    @Override
                    public void publish(int count) {
                        events.fill(count);
                        requireNoFailure(events.failed());
                    }

                    @Override
                    public AutoCloseable subscribe() {
                        return events.subscribe(site.servers.getLast(), TOPIC);
                    }

                    @Override
                    public void awaitAll() {
                        Waiting.until("all messages", () -> events.missing() == 0);
                    }
                });
            }
        }
    }

    private static void requireNoFailure(int failed) {
        if (failed > 0) {
            throw new IllegalStateException(failed + " publishes have failed");
        }
    }

    private void measureJetStream() throws Exception {
        Path directory = Launch.directory("durable");
        List<NatsServer> servers = NatsServer.ofOtherVersion(directory, REPLICAS);
        Connection publisher = servers.getFirst().connect();
        try {
            WorkQueueStream.create(publisher, TOPIC, StorageType.File, REPLICAS);
            measure(
                    "JetStream",
                    servers.stream().map(NatsServer::pid).toList(),
                    new JetStreamContender(publisher.jetStream(), servers.getLast()));
        } finally {
            publisher.close();
            servers.forEach(NatsServer::close);
            ShellCommand.run("rm", "-rf", directory.toString());
        }
    }

    private static final class JetStreamContender implements Contender {
        private final JetStream stream;
        private final NatsServer ofSubscriber;
        private final Semaphore window = new Semaphore(Events.UNCONFIRMED);
        private final AtomicInteger failed = new AtomicInteger();
        private final BitSet seen = new BitSet();
        private int published;

        JetStreamContender(JetStream stream, NatsServer ofSubscriber) {
            this.stream = stream;
            this.ofSubscriber = ofSubscriber;
        }

        @Override
        public void publish(int count) {
            for (int i = 0; i < count; i++) {
                Waiting.acquire("a confirmation", window, 1);
                byte[] payload = ByteBuffer.allocate(Events.PAYLOAD_BYTES)
                        .putInt(published++)
                        .array();
                var _ = stream.publishAsync(TOPIC, payload).whenComplete((receipt, failure) -> {
                    failed.addAndGet(failure == null ? 0 : 1);
                    window.release();
                });
            }
            Waiting.acquire("the last confirmations", window, Events.UNCONFIRMED);
            window.release(Events.UNCONFIRMED);
            requireNoFailure(failed.get());
        }

        @Override
        public AutoCloseable subscribe() throws Exception {
            Connection connection = ofSubscriber.connect();
            ConsumeOptions pulls =
                    ConsumeOptions.builder().batchSize(Events.UNCONFIRMED).build();
            connection.getConsumerContext(TOPIC, WorkQueueStream.CONSUMER).consume(pulls, message -> {
                message.ack();
                onReceived(ByteBuffer.wrap(message.getData()).getInt());
            });
            return () -> {
                // Lost acknowledgements would take the window of the next subscriber.
                connection.flush(Waiting.LIMIT);
                connection.close();
            };
        }

        private synchronized void onReceived(int number) {
            seen.set(number);
        }

        private synchronized int received() {
            return seen.cardinality();
        }

        @Override
        public void awaitAll() {
            Waiting.until("all messages", () -> received() == published);
        }
    }
}
