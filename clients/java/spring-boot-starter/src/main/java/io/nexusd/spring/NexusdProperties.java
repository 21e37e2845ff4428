package io.nexusd.spring;

import io.nexusd.client.ClientBuilder;
import io.nexusd.client.NexusdClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code nexusd.*}. Those that are not set are null, and keep the default of the client.
 *
 * @param address Daemons as host:port or unix:/path, the preferred one first.
 * @param socket Unix socket of the daemon, instead of an address.
 * @param clientId Name of this client in the daemon.
 * @param token Token of the application.
 * @param tokenFile File with the token, which may change at any time.
 * @param timeout Time for which calls wait for a connection.
 * @param closeTimeout Time in which listeners may finish their backlog at a shutdown.
 * @param tls Encryption of the connection.
 * @param replyTopic Topic below which this client gets the replies to its requests.
 */
@ConfigurationProperties("nexusd")
public record NexusdProperties(
        @DefaultValue("localhost:5672") List<String> address,
        String socket,
        String clientId,
        String token,
        String tokenFile,
        Duration timeout,
        Duration closeTimeout,
        @DefaultValue Tls tls,
        String replyTopic) {
    /** The constructor that binds the properties. */
    @ConstructorBinding
    public NexusdProperties {}

    /** Properties with the default reply topic. */
    public NexusdProperties(
            List<String> address,
            String socket,
            String clientId,
            String token,
            String tokenFile,
            Duration timeout,
            Duration closeTimeout,
            Tls tls) {
        this(address, socket, clientId, token, tokenFile, timeout, closeTimeout, tls, null);
    }

    /**
     * The properties {@code nexusd.tls.*}.
     *
     * @param enabled Whether to use TLS. By default it is used if another of these properties is set.
     * @param ca PEM file of the trusted authorities, instead of those of the JVM.
     * @param cert PEM file of the certificate of this client.
     * @param key PEM file of its key.
     * @param serverName Name in the certificate of the daemon, if it is not the host of the address.
     */
    public record Tls(Boolean enabled, String ca, String cert, String key, String serverName) {
        void applyTo(ClientBuilder builder) {
            if (!Objects.requireNonNullElse(
                    enabled, Stream.of(ca, cert, key, serverName).anyMatch(NexusdProperties::isSet))) {
                return;
            }
            if (isSet(cert) != isSet(key)) {
                throw new IllegalArgumentException(
                        "only one of nexusd.tls.cert and nexusd.tls.key is set; set both or neither");
            }
            builder.tls();
            ifSet(ca, file -> builder.tls(Path.of(file)));
            ifSet(cert, file -> builder.certificate(Path.of(file), Path.of(key)));
            ifSet(serverName, builder::serverName);
        }
    }

    ClientBuilder builder() {
        if (isSet(token) && isSet(tokenFile)) {
            throw new IllegalArgumentException("nexusd.token and nexusd.token-file are both set; remove one");
        }
        ClientBuilder builder = NexusdClient.builder(address.toArray(String[]::new));
        ifSet(socket, path -> builder.socket(Path.of(path)));
        ifSet(clientId, builder::clientId);
        ifSet(replyTopic, builder::replyTopic);
        ifSet(token, builder::token);
        ifSet(tokenFile, file -> builder.tokenFile(Path.of(file)));
        ifSet(timeout, builder::timeout);
        ifSet(closeTimeout, builder::closeTimeout);
        tls.applyTo(builder);
        return builder;
    }

    private static boolean isSet(Object value) {
        return value != null && !"".equals(value);
    }

    private static <T> void ifSet(T value, Consumer<T> setter) {
        if (isSet(value)) {
            setter.accept(value);
        }
    }

    /** Leaves out the token. */
    @Override
    public String toString() {
        return "NexusdProperties" + address;
    }
}
