package io.nexusd.measure;

import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;

/** The counterpart of a group in JetStream: a work queue stream with one durable consumer. */
public final class WorkQueueStream {
    public static final String CONSUMER = "workers";

    private WorkQueueStream() {}

    /** Creates the stream, which has the name of its subject, and the consumer. */
    public static void create(Connection connection, String subject, StorageType storage, int replicas)
            throws IOException, JetStreamApiException {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name(subject)
                .subjects(subject)
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .storageType(storage)
                .replicas(replicas)
                .build();
        await().atMost(Waiting.LIMIT)
                .ignoreExceptions()
                .until(() -> connection.jetStreamManagement().addStream(stream) != null);
        connection
                .jetStreamManagement()
                .addOrUpdateConsumer(
                        subject,
                        ConsumerConfiguration.builder().durable(CONSUMER).build());
    }
}
