package io.nexusd.measure.compare;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Table;
import io.nexusd.measure.Turns;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the MQTT port of a daemon with Mosquitto, through HiveMQ's client of version 3.1.1, in turns. */
@Command(name = "nexusd-compare --mqtt")
public final class MqttRace implements Callable<Integer> {
    private static final int UNCONFIRMED = 1000;
    /** The publisher stays this many deliveries ahead at most, so that neither server has to drop any. */
    private static final int AHEAD = 20_000;

    private static final int WARM_UP_ROUNDS = Integer.getInteger("nexusd.warm-up-rounds", 6);
    private static final int ROUNDS = Integer.getInteger("nexusd.rounds", 7);
    private static final int DEVICES = 1000;
    private static final long TURN_NS = 1_000_000_000L;

    private record Rate(double perSecond, double cpuSecondsEach) {}

    /**
     * Who publishes and who subscribes. Publishers and topics take turns.
     *
     * @param filter that of a subscriber, with {@code %d} for its number
     * @param copies the deliveries of each message
     */
    private record Shape(String name, int publishers, int topics, int subscribers, String filter, int copies) {}

    private static final List<Shape> SHAPES = List.of(
            new Shape("1,000 devices to one, a topic each", DEVICES, DEVICES, 1, "bench/+", 1),
            new Shape("one to 1,000 devices, a topic each", 1, DEVICES, DEVICES, "bench/%d", 1),
            new Shape("one to one, 1,000 topics", 1, DEVICES, 1, "bench/+", 1),
            new Shape("one to one, one topic", 1, 1, 1, "bench/0", 1),
            new Shape("one to 100, one topic", 1, 1, 100, "bench/0", 100));

    private static final List<Shape> RETAINED_SHAPES = List.of(
            new Shape("retained, one to one, 1,000 topics", 1, DEVICES, 1, "bench/+", 1),
            new Shape("retained, 1,000 devices to one, a topic each", DEVICES, DEVICES, 1, "bench/+", 1));

    @Option(names = "--mqtt", hidden = true)
    boolean isSelected;

    @Override
    public Integer call() throws IOException {
        run(Optional.empty());
        return 0;
    }

    /** With a directory, both servers persist there, and only retained publishes are compared. */
    static void run(Optional<Path> directory) throws IOException {
        int ownPort = FreePort.tcp();
        int otherPort = FreePort.tcp();
        // By default, Mosquitto drops what exceeds 1,000 queued messages, and has 20 in flight.
        Path config = Files.writeString(
                TestDaemon.logDirectory().resolve("mosquitto.conf"),
                "listener " + otherPort
                        + " 127.0.0.1\nallow_anonymous true\nmax_queued_messages 100000\nmax_inflight_messages 1024\n"
                        + directory
                                .map(path -> "user " + System.getProperty("user.name")
                                        + "\npersistence true\nautosave_interval 1\npersistence_location " + path
                                        + "/\n")
                                .orElse(""));
        try (TestDaemon own = Launch.bin(
                                TestDaemon.onLoopback("mqtt-race"),
                                "--mqtt-bind",
                                Fleet.HOST,
                                "--mqtt-port",
                                String.valueOf(ownPort))
                        .environment(
                                "NEXUSD_DATA_DIR",
                                directory
                                        .map(path -> path.resolve("nexusd").toString())
                                        .orElse(""))
                        .start()
                        .awaitReady();
                TestDaemon other = TestDaemon.builder("mosquitto")
                        .command(List.of("/usr/sbin/mosquitto", "-c", config.toString()))
                        .reachedAt("127.0.0.1", otherPort, 0)
                        .start()
                        .awaitServing()) {
            Table table = new Table(
                    "MQTT",
                    "",
                    "NexusD, deliveries/s",
                    "Mosquitto, deliveries/s",
                    "ratio",
                    "server CPU per delivery, ratio");
            Pattern wanted = Pattern.compile(System.getProperty("nexusd.shapes", ""));
            for (Shape shape : (directory.isPresent() ? RETAINED_SHAPES : SHAPES)
                    .stream().filter(one -> wanted.matcher(one.name()).find()).toList()) {
                for (MqttQos qos : directory.isPresent()
                        ? List.of(MqttQos.AT_LEAST_ONCE)
                        : List.of(MqttQos.AT_MOST_ONCE, MqttQos.AT_LEAST_ONCE)) {
                    try (Load first = new Load(ownPort, own.pid(), shape, qos);
                            Load second = new Load(otherPort, other.pid(), shape, qos)) {
                        Turns<Load, Rate> turns =
                                Turns.take(List.of(first, second), WARM_UP_ROUNDS, ROUNDS, Load::turn);
                        table.row(
                                shape.name() + ", QoS " + qos.getCode(),
                                turns.median(first, Rate::perSecond),
                                turns.median(second, Rate::perSecond),
                                turns.ratio(first, second, Rate::perSecond),
                                turns.ratio(first, second, Rate::cpuSecondsEach));
                    }
                }
            }
            table.print();
        }
    }

    /** The publishers and subscribers at one server. */
    private static final class Load implements AutoCloseable {
        private final List<Mqtt3AsyncClient> clients = new ArrayList<>();
        private final Semaphore ahead = new Semaphore(AHEAD);
        private final Semaphore unconfirmed = new Semaphore(UNCONFIRMED);
        private final List<Mqtt3Publish> messages = new ArrayList<>();
        private final Shape shape;
        private final long pid;

        Load(int port, long pid, Shape shape, MqttQos qos) {
            this.pid = pid;
            this.shape = shape;
            for (int i = 0; i < shape.topics(); i++) {
                messages.add(Mqtt3Publish.builder()
                        .topic("bench/" + i)
                        .payload(new byte[256])
                        .qos(qos)
                        .retain(RETAINED_SHAPES.contains(shape))
                        .build());
            }
            for (int i = 0; i < shape.publishers() + shape.subscribers(); i++) {
                Mqtt3AsyncClient client = MqttClient.builder()
                        .useMqttVersion3()
                        .serverHost("127.0.0.1")
                        .serverPort(port)
                        .buildAsync();
                client.connect().join();
                clients.add(client);
            }
            for (int i = 0; i < shape.subscribers(); i++) {
                clients.get(shape.publishers() + i)
                        .subscribeWith()
                        .topicFilter(shape.filter().replace("%d", String.valueOf(i)))
                        .qos(qos)
                        .callback(received -> ahead.release(received.isRetain() ? 0 : 1))
                        .send()
                        .join();
            }
        }

        Rate turn() {
            Usage usage = new Usage(pid);
            long startNs = System.nanoTime();
            long deliveries = 0;
            for (int i = 0; System.nanoTime() - startNs < TURN_NS; i++) {
                deliveries += shape.copies();
                Waiting.acquire("deliveries", ahead, shape.copies());
                Waiting.acquire("confirmations", unconfirmed, 1);
                var _ = clients.get(i % shape.publishers())
                        .publish(messages.get(i % shape.topics()))
                        .whenComplete((sent, failure) -> unconfirmed.release());
            }
            Waiting.acquire("deliveries", ahead, AHEAD);
            ahead.release(AHEAD);
            return new Rate(deliveries / usage.seconds(), usage.cpuSeconds() / deliveries);
        }

        @Override
        public void close() {
            clients.forEach(client -> client.disconnect().join());
        }
    }
}
