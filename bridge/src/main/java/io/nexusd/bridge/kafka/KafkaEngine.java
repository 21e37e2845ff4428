package io.nexusd.bridge.kafka;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.model.BridgeSettings.EngineSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.utils.Utils;

/** Kafka. Topics have to exist, unless the brokers create them for producers. */
public final class KafkaEngine implements Engine {
    /** A command asks only once, from a new JVM, whose first login with TLS and SCRAM takes many seconds if CPU time is short. */
    private static final Duration PLACEMENT_WITHIN = Duration.ofSeconds(20);

    private final KafkaClients clients;
    /** Null until a source is opened. */
    private KafkaStarts starts;
    /** Whether a source has joined its group. If the group is lost later, the positions of other groups may be ahead of this route. */
    private boolean hasJoined;

    public KafkaEngine(EngineSettings settings) {
        clients = new KafkaClients(settings);
    }

    @Override
    public Sink openSink(RouteSettings route) throws EngineException {
        // A producer connects with its first record only.
        try (KafkaAdmin admin = new KafkaAdmin(clients.admin())) {
            admin.requireBrokers();
        } catch (KafkaException e) {
            throw clients.unavailable(e);
        }
        return new KafkaSink(clients.producer(route), route.deadLetter().isEmpty());
    }

    @Override
    public Source openSource(RouteSettings route, SourceGroups wanted) throws EngineException {
        if (starts == null) {
            starts = new KafkaStarts(route, clients.beginsAtEnd(route));
        }
        KafkaAdmin admin = new KafkaAdmin(clients.admin());
        SourceGroups groups = clients.fixedGroup().map(SourceGroups::named).orElse(wanted);
        String group;
        List<Map<TopicPartition, OffsetAndMetadata>> predecessors;
        try {
            group = groups.choose(admin::exists);
            predecessors = hasJoined || !groups.isPerMesh() || admin.exists(group)
                    ? List.of()
                    : positionsOfPredecessors(groups, admin);
        } catch (KafkaException e) {
            admin.close();
            throw e instanceof GroupAuthorizationException
                    ? new EngineException(
                            "Kafka denies access to a group of the route; let the bridge read the groups with the prefix '"
                                    + groups.shared() + "', or set routes." + route.name() + ".group",
                            e)
                    : clients.unavailable(e);
        }
        KafkaSource source = new KafkaSource(consumer(route, group, admin), admin, starts, route, clients::unavailable);
        try {
            source.subscribe(group, predecessors);
            hasJoined = true;
            return source;
        } catch (EngineException | RuntimeException e) {
            source.close();
            throw e;
        }
    }

    private List<Map<TopicPartition, OffsetAndMetadata>> positionsOfPredecessors(
            SourceGroups groups, KafkaAdmin admin) {
        // The list leaves out groups that the bridge may not see. The question for the shared group fails instead, so
        // no position is missed.
        Set<String> existing = new HashSet<>(admin.exists(groups.shared()) ? Set.of(groups.shared()) : Set.of());
        existing.addAll(admin.groups());
        return groups.predecessors(existing, starts.needsEnds()).stream()
                .map(admin::positions)
                .toList();
    }

    @Override
    public Table openTable(RouteSettings route) throws EngineException {
        KafkaAdmin admin = new KafkaAdmin(clients.admin());
        KafkaTable table = new KafkaTable(
                consumer(route, SourceGroups.sharedName(route.name()), admin),
                admin,
                route.table(),
                clients::unavailable);
        try {
            table.open();
            return table;
        } catch (EngineException | RuntimeException e) {
            table.close();
            throw e;
        }
    }

    private Consumer<byte[], byte[]> consumer(RouteSettings route, String group, KafkaAdmin closedOnFailure)
            throws EngineException {
        try {
            return clients.consumer(route, group);
        } catch (EngineException | RuntimeException e) {
            closedOnFailure.close();
            throw e;
        }
    }

    @Override
    public String placement(OutboundRecord record) throws EngineException {
        try (KafkaAdmin admin = new KafkaAdmin(clients.admin(), PLACEMENT_WITHIN)) {
            TopicDescription topic = admin.describe(List.of(record.target())).get(record.target());
            if (topic == null) {
                return "the topic does not exist";
            }
            int partitions = topic.partitions().size();
            if (record.key().isEmpty()) {
                return "any of " + partitions + " partitions";
            }
            int hash = Utils.murmur2(record.key().getBytes(StandardCharsets.UTF_8));
            return "partition " + Utils.toPositive(hash) % partitions + " of " + partitions;
        } catch (InvalidTopicException e) {
            return "the name of the topic is invalid";
        } catch (KafkaException e) {
            throw clients.unavailable(e);
        }
    }
}
