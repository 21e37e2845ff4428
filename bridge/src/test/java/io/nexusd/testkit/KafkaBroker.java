package io.nexusd.testkit;

import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A Kafka broker on free ports of the loopback interface, a process with the class path in {@code bridge/target/kafka.classpath}. Its topics
 * survive {@link #kill} and {@link #start}.
 */
public final class KafkaBroker implements AutoCloseable {
    public static final String USER = "bridge";
    public static final String PASSWORD = "with \"quotes\" and \\";

    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String SETTINGS = """
            process.roles=broker,controller
            node.id=%6$d
            controller.quorum.voters=%7$s
            listeners=CONTROLLER://127.0.0.1:%1$d,PLAIN://127.0.0.1:%2$d,SECURE://127.0.0.1:%3$d,OAUTH://127.0.0.1:%9$d
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAIN:PLAINTEXT,SECURE:SASL_SSL,OAUTH:SASL_PLAINTEXT
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=PLAIN
            sasl.enabled.mechanisms=SCRAM-SHA-512
            listener.name.secure.scram-sha-512.sasl.jaas.config=\
              org.apache.kafka.common.security.scram.ScramLoginModule required;
            listener.name.secure.ssl.client.auth=required
            listener.name.oauth.sasl.enabled.mechanisms=OAUTHBEARER
            listener.name.oauth.oauthbearer.sasl.jaas.config=\
              org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
            listener.name.oauth.oauthbearer.sasl.server.callback.handler.class=\
              org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler
            sasl.oauthbearer.jwks.endpoint.url=file:%4$s/keys.json
            sasl.oauthbearer.expected.audience=kafka
            sasl.oauthbearer.expected.issuer=test
            ssl.keystore.type=PEM
            ssl.keystore.location=%4$s/identity.pem
            ssl.truststore.type=PEM
            ssl.truststore.location=%5$s
            log.dirs=%4$s/data
            auto.create.topics.enable=false
            offsets.topic.replication.factor=%8$d
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            group.initial.rebalance.delay.ms=0
            initial.broker.registration.timeout.ms=300000
            """;

    private final Path directory;
    private final Path settings;
    private final int port = FreePort.tcp();
    private final int securePort = FreePort.tcp();
    private final int oauthPort = FreePort.tcp();
    private final KeyPair issuer;
    private Process process;

    /**
     * Starts a broker.
     *
     * @param directory an empty directory for its files
     * @param certificates have those of a node named {@code kafka}
     */
    public KafkaBroker(Path directory, TestCertificates certificates) {
        this(directory, certificates, 0, List.of(FreePort.tcp()));
        start();
    }

    /** Starts a cluster. The id of a broker is its index. */
    public static List<KafkaBroker> cluster(Path directory, TestCertificates certificates, int size) {
        List<Integer> controllers = Stream.generate(FreePort::tcp).limit(size).toList();
        List<KafkaBroker> brokers = IntStream.range(0, size)
                .mapToObj(id -> new KafkaBroker(directory.resolve("kafka-" + id), certificates, id, controllers))
                .toList();
        brokers.forEach(KafkaBroker::launch);
        try {
            brokers.forEach(KafkaBroker::awaitReady);
        } catch (RuntimeException e) {
            brokers.forEach(KafkaBroker::close);
            throw e;
        }
        return brokers;
    }

    private KafkaBroker(Path directory, TestCertificates certificates, int id, List<Integer> controllers) {
        String voters = IntStream.range(0, controllers.size())
                .mapToObj(i -> i + "@127.0.0.1:" + controllers.get(i))
                .collect(Collectors.joining(","));
        this.directory = directory;
        settings = directory.resolve("server.properties");
        try {
            Files.createDirectories(directory);
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            issuer = generator.generateKeyPair();
            String modulus = BASE64.encodeToString(
                    ((RSAPublicKey) issuer.getPublic()).getModulus().toByteArray());
            Files.writeString(
                    directory.resolve("keys.json"),
                    JsonObject.of("keys", List.of(Map.of("kty", "RSA", "kid", "1", "e", "AQAB", "n", modulus)))
                            .encode());
            Files.writeString(
                    directory.resolve("identity.pem"),
                    Files.readString(certificates.key("kafka")) + Files.readString(certificates.certificate("kafka")));
            Files.writeString(
                    settings,
                    SETTINGS.formatted(
                            controllers.get(id),
                            port,
                            securePort,
                            directory,
                            certificates.authorities(),
                            id,
                            voters,
                            controllers.size(),
                            oauthPort));
            String user = "SCRAM-SHA-512=[name=" + USER + ",password=\"" + PASSWORD + "\"]";
            run("kafka.tools.StorageTool", "format", "-t", "nexusd", "-c", settings.toString(), "--add-scram", user)
                    .waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private Process run(String main, String... arguments) {
        try {
            List<String> command = new ArrayList<>(Program.java(
                    "-Xmx256m",
                    "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file:" + directory + "/keys.json",
                    "-cp",
                    Files.readString(Path.of("bridge", "target", "kafka.classpath")),
                    main));
            command.addAll(List.of(arguments));
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            directory.resolve("kafka.log").toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the broker again. */
    public void start() {
        launch();
        awaitReady();
    }

    private void launch() {
        process = run("kafka.Kafka", settings.toString());
    }

    private void awaitReady() {
        await("the Kafka broker, see " + directory.resolve("kafka.log"))
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> {
                    new Socket(InetAddress.getLoopbackAddress(), port).close();
                    try (Admin admin = Admin.create(client())) {
                        return !admin.describeCluster().nodes().get().isEmpty();
                    }
                });
    }

    /** Kills the broker with SIGKILL. */
    public void kill() {
        try {
            process.destroyForcibly().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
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

    /** The address for clients with a certificate and a password. */
    public String secureAddress() {
        return "127.0.0.1:" + securePort;
    }

    /** The address for clients with an OAuth token. */
    public String oauthAddress() {
        return "127.0.0.1:" + oauthPort;
    }

    /** Signs a token with RS256 and the key "1". */
    public String signature(String signed) {
        try {
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(issuer.getPrivate());
            signature.update(signed.getBytes(StandardCharsets.US_ASCII));
            return BASE64.encodeToString(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", address()));
    }

    private Map<String, Object> client() {
        return Map.of("bootstrap.servers", address(), "default.api.timeout.ms", 10_000, "request.timeout.ms", 5_000);
    }

    /** Creates a topic. */
    public void addTopic(String name, int partitions, Map<String, String> options) {
        try (Admin admin = Admin.create(client())) {
            admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(options)))
                    .all()
                    .get();
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Lets a topic keep the last record of each key. */
    public void compact(String topic) {
        AlterConfigOp change =
                new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
        try (Admin admin = Admin.create(client())) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                    .all()
                    .get();
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a producer that waits for a killed broker, however long its start takes. */
    public KafkaProducer<String, String> producer() {
        Map<String, Object> client = new HashMap<>(client());
        client.put("max.block.ms", LIMIT.toMillis());
        client.put("delivery.timeout.ms", (int) LIMIT.toMillis());
        return new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    }

    /** Returns all records of a topic, those of a partition in their order. */
    public List<ConsumerRecord<String, String>> records(String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client(), new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }

    /** Returns the text of a header, or null. */
    public static String header(ConsumerRecord<?, ?> record, String name) {
        return record.headers().lastHeader(name) == null
                ? null
                : new String(record.headers().lastHeader(name).value(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        kill();
    }
}
