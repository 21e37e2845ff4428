package io.nexusd.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.impl.NatsJetStreamMetaData;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.Gap;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the records of a JetStream consumer. Each record is acknowledged on its own. */
final class NatsSource implements Source {
    private static final Logger LOG = LoggerFactory.getLogger(NatsSource.class);

    private static final Duration SHORTEST_WAIT = Duration.ofMillis(1);

    private static final Duration CLOSE_WITHIN = Duration.ofSeconds(1);
    /** Well before the server delivers a record again. */
    private static final long TOUCH_NS = NatsConsumers.ACK_WAIT.toNanos() / 3;

    private final String route;
    private final Connection connection;
    private final StreamPosition position;
    private final NatsPulls pulls;
    private final Optional<String> hazard;
    /** Records of the last request that the caller had no room for. */
    private final Deque<Message> waiting = new ArrayDeque<>();
    /** The records that are not confirmed, by offset. */
    private final Map<Long, Message> unconfirmed = new LinkedHashMap<>();

    private long touchedNs = System.nanoTime();

    NatsSource(Connection connection, StreamPosition position, RouteSettings route)
            throws IOException, JetStreamApiException, EngineException {
        this.route = route.name();
        this.connection = connection;
        this.position = position;
        hazard = NatsConsumers.unreadRule(
                connection.jetStreamManagement(), route, position.consumer().getStreamName());
        position.check(false);
        pulls = new NatsPulls(connection, position.consumer(), route.windowBytes());
    }

    @Override
    public List<InboundRecord> poll(int limit, Duration wait) throws EngineException {
        if (connection.getStatus() != Connection.Status.CONNECTED) {
            throw new EngineException("the connection to the NATS server was lost");
        }
        Optional<String> denial = NatsConnections.denial(connection);
        if (denial.isPresent()) {
            throw new EngineException(denial.get());
        }
        touch();
        long endNs = System.nanoTime() + wait.toNanos();
        try {
            do {
                receive(limit, endNs);
            } while (waiting.isEmpty() && limit > 0 && System.nanoTime() - endNs < 0);
        } catch (IOException | JetStreamApiException | IllegalStateException e) {
            throw new EngineException("the consumer is not available: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted", e);
        }
        List<InboundRecord> records = new ArrayList<>();
        while (records.size() < limit && !waiting.isEmpty()) {
            records.add(inbound(waiting.remove()));
        }
        return records;
    }

    private void receive(int limit, long endNs)
            throws IOException, JetStreamApiException, EngineException, InterruptedException {
        Duration wait = null;
        if (limit > 0 && waiting.isEmpty()) {
            if (!pulls.isOpen()) {
                position.check(pulls.wasIdle());
                pulls.request(limit);
            }
            wait = Duration.ofNanos(
                    Math.max(SHORTEST_WAIT.toNanos(), Math.min(NatsPulls.EXPIRY.toNanos(), endNs - System.nanoTime())));
        }
        for (Message message = pulls.next(wait); message != null; message = pulls.next(null)) {
            position.received(message.metaData());
            unconfirmed.put(message.metaData().streamSequence(), message);
            waiting.add(message);
        }
    }

    private static InboundRecord inbound(Message message) {
        NatsHeaders.Parsed headers = NatsHeaders.parse(OpaqueHeadersPort.headersOf(message));
        return inbound(message, headers.key(), message.getData(), headers.data());
    }

    static InboundRecord inbound(Message message, String key, byte[] payload, Map<String, String> headers) {
        NatsJetStreamMetaData stored = message.metaData();
        Instant time = stored.timestamp().toInstant();
        // The server sets the time, so it differs when a sequence is used again.
        return new InboundRecord(
                message.getSubject(),
                stored.getStream(),
                stored.streamSequence(),
                key,
                payload,
                headers,
                time.toEpochMilli(),
                time.getEpochSecond() + "." + time.getNano());
    }

    @Override
    public boolean keepsConfirmed() {
        return position.keepsConfirmed();
    }

    @Override
    public Optional<String> hazard() {
        return hazard;
    }

    @Override
    public List<Gap> takeGaps() {
        return position.takeGaps();
    }

    /** Reports to the server that the records are being processed, while the mesh is not available. */
    private void touch() {
        if (System.nanoTime() - touchedNs > TOUCH_NS) {
            touchedNs = System.nanoTime();
            unconfirmed.values().forEach(Message::inProgress);
        }
    }

    @Override
    public void confirm(InboundRecord record) {
        Message message = unconfirmed.remove(record.offset());
        if (message != null && connection.getStatus() == Connection.Status.CONNECTED) {
            message.ack();
        }
    }

    @Override
    public void close() {
        try {
            pulls.stop();
            connection.flush(CLOSE_WITHIN);
            position.close(connection.jetStreamManagement(
                    JetStreamOptions.builder().requestTimeout(CLOSE_WITHIN).build()));
        } catch (TimeoutException | IOException | JetStreamApiException | IllegalStateException e) {
            LOG.warn("last commit failed, so records may be read again route={} problem=\"{}\"", route, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            NatsEngine.close(connection);
        }
    }
}
