package io.nexusd.bridge.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nexusd.bridge.SourcePositions;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.NatsServer;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@LongRun
class NatsPositionsIT extends SourcePositions {
    private static final String STREAM = "ALL";

    private NatsServer nats;
    private Connection connection;
    private JetStreamManagement streams;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        nats = NatsServer.ofOtherVersion(directory, 1).getFirst();
        nats.addStream(STREAM, route);
        connection = nats.connect();
        streams = connection.jetStreamManagement();
    }

    @AfterEach
    void stop() throws Exception {
        if (nats != null) {
            connection.close();
            nats.close();
        }
    }

    @Override
    protected String engine() {
        return "{type: nats, servers: '" + nats.address() + "'}";
    }

    @Override
    protected void write(String... texts) throws Exception {
        for (String text : texts) {
            connection.jetStream().publish(route, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The server processes acknowledgements in the background, and a later source would repeat the records. */
    @Override
    protected void awaitStored() {
        await().atMost(PATIENCE)
                .until(() -> streams.getConsumers(STREAM).stream().allMatch(each -> each.getNumAckPending() == 0));
    }

    /** Replaces the stream by one in which the shared consumer has read the first of two records. */
    private void prepareUpgrade(RetentionPolicy retention) throws Exception {
        streams.deleteStream(STREAM);
        streams.addStream(StreamConfiguration.builder()
                .name(STREAM)
                .subjects(route)
                .retentionPolicy(retention)
                .build());
        open(shared, "latest").close();
        write("a");
        assertReads(shared, "latest", "a");
        write("b");
    }

    private ConsumerConfiguration sharedConsumer() throws Exception {
        return streams.getConsumerInfo(STREAM, shared.shared()).getConsumerConfiguration();
    }

    @ParameterizedTest
    @EnumSource(names = {"Limits", "Interest"})
    void shouldContinueTheSharedPositionAfterAKillBeforeAnyRequest(RetentionPolicy retention) throws Exception {
        boolean wasKilled = true;
        for (int requests = 0; wasKilled; requests++) {
            prepareUpgrade(retention);
            try {
                NatsConsumers.open(
                        endingAfter(requests),
                        settings("latest").routes().get(route),
                        mesh("east"),
                        new NatsConsumers.Memory());
                wasKilled = false;
            } catch (IOException e) {
                assertThat(e).hasMessage("killed");
            }
            write("c");

            assertReads(mesh("east"), "latest", "b", "c");
            assertThat(sharedConsumer().getInactiveThreshold()).isEqualTo(NatsConsumers.SHARED_LINGER);
        }
    }

    @Test
    void shouldContinueAGroupWhoseNameEndsLikeTheNumberOfAConsumer() throws Exception {
        SourceGroups group = SourceGroups.named("orders--2");
        open(group, "latest").close();
        write("a");
        assertReads(group, "latest", "a");
        write("b");

        assertReads(group, "latest", "b");
    }

    private Connection endingAfter(int requests) {
        AtomicInteger left = new AtomicInteger(requests);
        ClassLoader loader = getClass().getClassLoader();
        Object management =
                Proxy.newProxyInstance(loader, new Class<?>[] {JetStreamManagement.class}, (_, method, arguments) -> {
                    if (left.getAndDecrement() <= 0) {
                        throw new IOException("killed");
                    }
                    try {
                        return method.invoke(streams, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return (Connection) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {Connection.class},
                (_, method, arguments) -> method.getReturnType() == JetStreamManagement.class
                        ? management
                        : method.invoke(connection, arguments));
    }

    @Test
    void shouldFreeAnInterestStreamWhenTheSharedConsumerExpires() throws Exception {
        prepareUpgrade(RetentionPolicy.Interest);
        assertReads(mesh("east"), "latest", "b");
        write("c");

        streams.addOrUpdateConsumer(
                STREAM,
                ConsumerConfiguration.builder(sharedConsumer())
                        .inactiveThreshold(Duration.ofSeconds(1))
                        .build());

        await().atMost(PATIENCE).until(() -> streams.getConsumerNames(STREAM).size() == 1);
        assertReads(mesh("east"), "latest", "c");
        await().atMost(PATIENCE).until(() -> nats.size(STREAM) == 0);
    }

    @Test
    void shouldKeepTheSharedConsumerOnceARouteNamesItAsItsGroup() throws Exception {
        prepareUpgrade(RetentionPolicy.Limits);
        open(mesh("east"), "latest").close();

        assertReads(shared, "latest", "b");

        assertThat(sharedConsumer().getInactiveThreshold()).isIn(null, Duration.ZERO);
    }

    @Test
    void shouldReadAWorkQueueUnderTheSharedNameInEveryMesh() throws Exception {
        prepareUpgrade(RetentionPolicy.WorkQueue);

        assertReads(mesh("east"), "earliest", "b");
        write("c");
        assertReads(mesh("west"), "earliest", "c");

        assertThat(sharedConsumer().getInactiveThreshold()).isIn(null, Duration.ZERO);
    }
}
