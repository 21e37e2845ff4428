package io.nexusd.bridge.kafka;

import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.model.BridgeSettings.EngineSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.BridgeSettings.SaslMechanism;
import io.nexusd.bridge.model.BridgeSettings.Start;
import io.nexusd.model.Endpoint;
import io.nexusd.security.CredentialFiles;
import io.nexusd.security.Identity;
import io.nexusd.security.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Creates the clients of the Kafka library. Files are read for each client. */
final class KafkaClients {
    /** The time limit for answers of a broker, where a thread waits for them. */
    static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);

    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int DELIVERY_TIMEOUT_MS = 20_000;
    /** The group continues without a killed bridge after this time. Brokers allow 6 s and more by default. */
    private static final int SESSION_TIMEOUT_MS = 10_000;

    private static final int HEARTBEAT_MS = 3_000;
    /** New topics are found within this time. */
    private static final int METADATA_MS = 30_000;
    /** Above the usual limit of brokers for a record, and below that for a request. So the broker decides about the size of records. */
    private static final int MAX_REQUEST_BYTES = 32 << 20;

    /** Records with the headers of the bridge are longer than their payloads; with the default of the library, there would be more requests. */
    private static final int BATCH_BYTES = 64 << 10;

    private static final String PEM = "PEM";

    private final EngineSettings settings;

    KafkaClients(EngineSettings settings) {
        this.settings = settings;
        OAuthLocations.allow(settings.options());
    }

    Admin admin() throws EngineException {
        Map<String, Object> client = common("nexusd-bridge");
        try {
            return Admin.create(client);
        } catch (KafkaException e) {
            throw unavailable(e);
        }
    }

    /** Creates a producer that stores each record once and in order, as long as it lives. */
    Producer<byte[], byte[]> producer(RouteSettings route) throws EngineException {
        Map<String, Object> client = new HashMap<>();
        client.put(ProducerConfig.ACKS_CONFIG, "all");
        client.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
        client.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, ANSWER_WITHIN.toMillis());
        client.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        client.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, DELIVERY_TIMEOUT_MS);
        client.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, MAX_REQUEST_BYTES);
        client.put(ProducerConfig.BATCH_SIZE_CONFIG, BATCH_BYTES);
        client.putAll(common("nexusd-bridge-" + route.name()));
        try {
            return new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
        } catch (KafkaException e) {
            throw unavailable(e);
        }
    }

    /** Creates a consumer that commits only on request. */
    Consumer<byte[], byte[]> consumer(RouteSettings route, String group) throws EngineException {
        Map<String, Object> client = new HashMap<>();
        client.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        client.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        client.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        client.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        // With the newer protocol the brokers decide these, and the client refuses them.
        if (!"consumer".equalsIgnoreCase(settings.options().get(ConsumerConfig.GROUP_PROTOCOL_CONFIG))) {
            client.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, CooperativeStickyAssignor.class.getName());
            client.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, SESSION_TIMEOUT_MS);
            client.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, HEARTBEAT_MS);
        }
        client.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, METADATA_MS);
        client.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, (int) Math.min(MAX_REQUEST_BYTES, route.windowBytes()));
        client.putAll(common("nexusd-bridge-" + route.name()));
        // Otherwise the consumer would pass removed records without notice. See beginsAtEnd for the option.
        client.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        try {
            return new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        } catch (KafkaException e) {
            throw unavailable(e);
        }
    }

    /** Returns the group that the options name, which has precedence. */
    Optional<String> fixedGroup() {
        return Optional.ofNullable(settings.options().get(ConsumerConfig.GROUP_ID_CONFIG));
    }

    /** Whether a new group of this route leaves out the existing records. */
    boolean beginsAtEnd(RouteSettings route) {
        return route.start() == Start.LATEST
                || "latest".equalsIgnoreCase(settings.options().get(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG));
    }

    /** Describes a failure by its first cause, which names the reason. */
    EngineException unavailable(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String text = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new EngineException("Kafka at " + settings.servers() + ": " + text, failure);
    }

    private Map<String, Object> common(String clientId) throws EngineException {
        Map<String, Object> client = new HashMap<>();
        client.put(
                CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                settings.servers().stream().map(Endpoint::toString).collect(Collectors.joining(",")));
        client.put(CommonClientConfigs.CLIENT_ID_CONFIG, clientId);
        boolean hasUser = !settings.user().isEmpty();
        client.put(
                CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                (hasUser ? "SASL_" : "") + (settings.tls() ? "SSL" : "PLAINTEXT"));
        try {
            addCertificates(client);
            if (hasUser) {
                addPassword(client);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new EngineException("cannot use a file of engine " + settings.name() + ": " + e.getMessage(), e);
        }
        client.putAll(settings.options());
        return client;
    }

    private void addCertificates(Map<String, Object> client) throws IOException, GeneralSecurityException {
        if (!settings.ca().isEmpty()) {
            client.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, PEM);
            client.put(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, pem(CredentialFiles.certificates(settings.ca())));
        }
        if (!settings.cert().isEmpty()) {
            Identity identity = CredentialFiles.identity(settings.cert(), settings.key());
            if (!List.of("RSA", "EC").contains(identity.key().getAlgorithm())) {
                throw new IOException("'" + settings.key() + "' has a key of the kind "
                        + identity.key().getAlgorithm()
                        + ", which the Kafka library cannot read in PEM; use RSA or EC");
            }
            byte[] key = identity.key().getEncoded();
            client.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, PEM);
            client.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, pem(identity.chain()));
            client.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, Pem.encode(Pem.PRIVATE_KEY, key));
        }
    }

    private static String pem(List<X509Certificate> certificates) throws GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(Pem.encode(Pem.CERTIFICATE, certificate.getEncoded()));
        }
        return text.toString();
    }

    private void addPassword(Map<String, Object> client) throws IOException {
        String module = settings.saslMechanism() == SaslMechanism.PLAIN
                ? "org.apache.kafka.common.security.plain.PlainLoginModule"
                : "org.apache.kafka.common.security.scram.ScramLoginModule";
        String password = CredentialFiles.password(settings.passwordFile());
        client.put(SaslConfigs.SASL_MECHANISM, settings.saslMechanism().text());
        client.put(
                SaslConfigs.SASL_JAAS_CONFIG,
                module + " required username=" + quoted(settings.user()) + " password=" + quoted(password) + ";");
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
