package io.nexusd.bench;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nexusd.cli.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The load of {@code nexusd bench} for a NATS server, through its Java client. Core NATS does not acknowledge a publish. */
@Command(name = "nats-load")
final class NatsLoad extends ThreadedLoad {
    @Option(names = "--ca")
    private Path authorities;

    private final List<Connection> connections = new ArrayList<>();

    @Override
    void subscribe(String server, SubscriberStats tally) throws IOException, InterruptedException {
        Connection connection = connect(server);
        Dispatcher dispatcher = connection.createDispatcher(message -> {
            byte[] payload = message.getData();
            count(tally, PayloadStamp.intendedNs(payload, 0), PayloadStamp.rest(payload, 0));
        });
        dispatcher.setPendingLimits(-1, -1);
        dispatcher.subscribe("bench.*");
        try {
            connection.flush(Duration.ofSeconds(5));
        } catch (java.util.concurrent.TimeoutException e) {
            throw new CliException(CliException.TIMED_OUT, "the NATS server does not answer");
        }
    }

    @Override
    Outlet outlet(String server) throws IOException, InterruptedException {
        Connection connection = connect(server);
        List<String> subjects = topics("bench.");
        return (topic, payload) -> connection.publish(subjects.get(topic), payload);
    }

    @Override
    void disconnect() throws InterruptedException {
        for (Connection connection : connections) {
            connection.close();
        }
    }

    private Connection connect(String server) throws IOException, InterruptedException {
        Options.Builder options = Options.builder();
        if (authorities != null) {
            options.sslContext(trusting(authorities));
        }
        Connection connection = Nats.connect(options.server(server)
                .noReconnect()
                .maxMessagesInOutgoingQueue(BenchPlan.defaultWindow(payloadBytes) + 1)
                .connectionTimeout(Duration.ofSeconds(5))
                .build());
        connections.add(connection);
        return connection;
    }

    private static SSLContext trusting(Path authorities) throws IOException {
        try (InputStream file = Files.newInputStream(authorities)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + authorities, e);
        }
    }
}
