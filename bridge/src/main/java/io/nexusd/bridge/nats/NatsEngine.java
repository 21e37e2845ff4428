package io.nexusd.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.EngineSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** NATS JetStream. Streams have to exist; the subject of a record selects its stream. */
public final class NatsEngine implements Engine {
    private final NatsConnections connections;
    private final NatsConsumers.Memory memory = new NatsConsumers.Memory();
    private final RecordIds ids = new RecordIds();
    private final BucketRevisions revisions = new BucketRevisions();

    public NatsEngine(EngineSettings settings) {
        connections = new NatsConnections(settings);
    }

    @Override
    public Sink openSink(RouteSettings route) throws EngineException {
        return new NatsSink(
                connections.open("nexusd-bridge " + route.name()),
                ids,
                route.deadLetter().isEmpty(),
                route.direction() == Direction.RETAINED ? Optional.of(revisions) : Optional.empty());
    }

    @Override
    public Source openSource(RouteSettings route, SourceGroups groups) throws EngineException {
        Connection connection = connections.openForReading("nexusd-bridge " + route.name());
        try {
            return new NatsSource(connection, NatsConsumers.open(connection, route, groups, memory), route);
        } catch (IOException | JetStreamApiException | EngineException | RuntimeException e) {
            throw closed(connection, e);
        }
    }

    @Override
    public Table openTable(RouteSettings route) throws EngineException {
        Connection connection = connections.openForReading("nexusd-bridge " + route.name());
        try {
            return new NatsTable(connection, route, revisions);
        } catch (IOException | JetStreamApiException | EngineException | RuntimeException e) {
            throw closed(connection, e);
        }
    }

    @Override
    public String placement(OutboundRecord record) throws EngineException {
        try (Connection connection = connections.open("nexusd-bridge explain")) {
            List<String> streams = connection.jetStreamManagement().getStreamNames(record.target());
            return streams.isEmpty() ? "no stream has this subject" : "stream " + streams.get(0);
        } catch (IOException | JetStreamApiException e) {
            throw new EngineException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted", e);
        }
    }

    private static EngineException closed(Connection connection, Exception failure) {
        Optional<String> denial = NatsConnections.denial(connection);
        close(connection);
        return failure instanceof EngineException known
                ? known
                : new EngineException(denial.orElse(String.valueOf(failure.getMessage())), failure);
    }

    static void close(Connection connection) {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
