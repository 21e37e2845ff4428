package io.nexusd.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.bridge.mapping.Subjects;
import io.nexusd.bridge.mapping.TableMapper;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.nats.BucketRevisions.Revision;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads a key-value bucket: a stream whose subjects are {@code $KV.BUCKET.KEY}. */
final class NatsTable implements Table {

    /** The header that marks a record without a value. */
    static final String OPERATION = "KV-Operation";

    static final String DELETE = "DEL";

    private static final int MAX_RECORDS = 500;
    /** Further records are left to the next call. */
    private static final int MAX_BYTES = 1 << 20;

    private static final Duration WAIT = Duration.ofMillis(1);
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(2);

    private final Connection connection;
    private final BucketRevisions revisions;
    /** What the subjects of the bucket have before the key. */
    private final String prefix;

    private final JetStreamSubscription subscription;
    private final String bucket;
    /** The stream of the bucket at the last check. */
    private StreamInfo stream;

    private long checkedNs = System.nanoTime();
    private long delivery;
    private boolean loaded;

    NatsTable(Connection connection, RouteSettings route, BucketRevisions revisions)
            throws IOException, JetStreamApiException, EngineException {
        this.connection = connection;
        this.revisions = revisions;
        revisions.restart();
        prefix = route.table().substring(0, route.table().indexOf('{'));
        bucket = prefix.substring(Subjects.BUCKETS.length(), prefix.length() - 1);
        String subjects = prefix + ">";
        List<String> streams = connection.jetStreamManagement().getStreamNames(subjects);
        if (streams.isEmpty()) {

            throw new EngineException("there is no key-value bucket '" + bucket
                    + "'; create it, such as with 'nats kv add " + bucket + "'");
        }
        stream = StreamPosition.current(connection.jetStreamManagement(), streams.get(0));
        subscription = connection
                .jetStream()
                .subscribe(
                        subjects,
                        PushSubscribeOptions.builder().stream(streams.get(0))
                                .ordered(true)
                                .configuration(ConsumerConfiguration.builder()
                                        .deliverPolicy(DeliverPolicy.LastPerSubject)
                                        .build())
                                .build());
        loaded = subscription.getConsumerInfo().getCalculatedPending() == 0;
    }

    @Override
    public List<InboundRecord> poll() throws EngineException {
        if (connection.getStatus() != Connection.Status.CONNECTED) {
            throw new EngineException("the connection to the NATS server was lost");
        }
        List<InboundRecord> records = new ArrayList<>();
        int bytes = 0;
        try {
            while (records.size() < MAX_RECORDS && bytes < MAX_BYTES) {
                Message message = subscription.nextMessage(WAIT);
                if (message == null) {
                    break;
                }
                loaded |= message.metaData().pendingCount() == 0;
                bytes += message.getData().length;
                records.add(record(message));
            }
            if (System.nanoTime() - checkedNs > CHECK_NS) {
                check(records.isEmpty());
            }
        } catch (IOException | JetStreamApiException | IllegalStateException e) {
            throw new EngineException("the subscription to the bucket has ended: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted", e);
        }
        return records;
    }

    /** The subscription reports neither that the bucket has lost records, nor that its consumer is gone. */
    private void check(boolean isIdle) throws IOException, JetStreamApiException, EngineException {
        StreamInfo before = stream;
        boolean wasSafe = hazard().isEmpty();
        stream = StreamPosition.current(
                connection.jetStreamManagement(), before.getConfiguration().getName());
        if (!stream.getCreateTime().isEqual(before.getCreateTime())) {
            throw new EngineException("bucket '" + bucket + "' was created again");
        }
        StreamState state = stream.getStreamState();
        // Keys that were written since the last check are in the bucket, unless it was purged.
        long keys = Math.max(
                before.getStreamState().getSubjectCount(),
                state.getLastSequence() > before.getStreamState().getLastSequence() ? 1 : 0);
        if (hazard().isEmpty() && (!wasSafe || state.getSubjectCount() < keys)) {
            throw new EngineException("bucket '" + bucket + "' may have lost keys, and is read again");
        }
        if (isIdle) {
            ConsumerInfo consumer = subscription.getConsumerInfo();
            loaded |= consumer.getNumPending() == 0 && consumer.getDelivered().getConsumerSequence() == delivery;
        }
        checkedNs = System.nanoTime();
    }

    @Override
    public Optional<String> hazard() {
        StreamConfiguration limits = stream.getConfiguration();
        if (!limits.getMaxAge().isZero()) {
            return Optional.of("bucket '" + bucket + "' has a TTL (max_age) of "
                    + limits.getMaxAge().toSeconds() + " s, which deletes old retained messages; set it to 0");
        }
        return limits.getDiscardPolicy() == DiscardPolicy.Old && (limits.getMaxBytes() > 0 || limits.getMaxMsgs() > 0)
                ? Optional.of("bucket '" + bucket
                        + "' has a limit with discard: old, which deletes old retained messages; set discard: new")
                : Optional.empty();
    }

    private InboundRecord record(Message message) {
        delivery = message.metaData().consumerSequence();
        NatsHeaders.Parsed headers = NatsHeaders.parse(OpaqueHeadersPort.headersOf(message));
        boolean isDeleted =
                headers.operation().equals(DELETE) || headers.operation().equals("PURGE");
        if (isDeleted) {
            headers.data().remove(OPERATION);
        }
        InboundRecord record = NatsSource.inbound(
                message,
                Subjects.topicOf(message.getSubject().substring(prefix.length())),
                isDeleted ? new byte[0] : message.getData(),
                headers.data());
        String id = record.headers().getOrDefault(BridgeHeaders.ID, "");
        revisions.read(record.name(), new Revision(record.offset(), TableMapper.publishedMs(record), id));
        return record;
    }

    @Override
    public boolean isLoaded() {
        return loaded;
    }

    @Override
    public void close() {
        NatsEngine.close(connection);
    }
}
