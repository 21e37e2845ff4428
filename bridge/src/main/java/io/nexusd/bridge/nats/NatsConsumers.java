package io.nexusd.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamInfo;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.mapping.Subjects;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.BridgeSettings.Start;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.bridge.model.TopicRule;
import java.io.IOException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds or creates the durable consumer of a group, which keeps the position in the stream.
 *
 * <p>What a killed bridge had not confirmed would come again only after {@link #ACK_WAIT}, and after newer records. So its successor replaces
 * the consumer by one that begins at the first unconfirmed record: {@code NAME--2} after {@code NAME}, and so on. The old one is deleted when
 * the new one exists, so the position is never lost. A work queue allows only one of them, but holds nothing except unconfirmed records.
 * For the same reason, all meshes read a work queue under the {@linkplain SourceGroups#shared shared name}.
 */
final class NatsConsumers {
    /** What a route knows from earlier connections, for the case that its consumer is deleted. */
    static final class Memory {
        /** When the stream was created; null before the first connection. */
        private ZonedDateTime created;

        private long firstUnconfirmed;
        /** Whether the route has waited for a stream, whose records are then all later than its start. */
        private boolean hasWaited;

        void note(ConsumerInfo consumer) {
            firstUnconfirmed = firstUnconfirmed(consumer);
        }
    }

    /** The server delivers a record again after this time without a sign of work. */
    static final Duration ACK_WAIT = Duration.ofSeconds(30);

    /** The server deletes the shared consumer of a route after this time without a reader. */
    static final Duration SHARED_LINGER = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(NatsConsumers.class);
    private static final String MANY_FILTERS_SINCE = "2.10.0";
    private static final Pattern PENDING_LIMIT =
            Pattern.compile("max ack pending exceeds system limit of ([0-9]{1,9})");
    private static final Pattern NUMBERED = Pattern.compile("(.+)--[0-9]{1,9}");
    private static final int CHECK_MS = 100;
    /** So many checks take longer than an earlier request of this bridge can wait at the server. */
    private static final int MAX_CHECKS = (int) (NatsPulls.EXPIRY.toMillis() / CHECK_MS) + 10;
    /** A reader has no request at the server for short moments. */
    private static final int IDLE_CHECKS = 5;

    private final JetStreamManagement management;
    private final RouteSettings route;
    private final Memory memory;
    private final String sharedName;
    private final SourceGroups groups;
    private final String stream;
    /** The consumers that the route had in the stream, in all meshes, the newest of a group last. */
    private final List<String> related;

    private final String group;
    /** Empty for all records. */
    private final List<String> filters;

    private NatsConsumers(Connection connection, RouteSettings route, SourceGroups wanted, Memory memory)
            throws IOException, JetStreamApiException, EngineException {
        this.route = route;
        this.memory = memory;
        sharedName = wanted.shared();
        management = connection.jetStreamManagement();
        List<String> carried = route.topics().stream()
                .filter(rule -> rule.to().isPresent())
                .map(rule -> rule.from().toString())
                .toList();
        List<String> subjects = carried.isEmpty() ? route.filters() : carried;
        stream = streamOf(subjects, wanted);
        groups = isQueue(management.getStreamInfo(stream)) ? SourceGroups.named(wanted.shared()) : wanted;
        related = names(stream, groups::isRelated);
        group = groups.choose(name -> !consumersOf(name).isEmpty());
        List<String> disjoint = Subjects.disjoint(subjects);
        // Older servers have one filter for a consumer. The rules of the route leave out the other records.
        filters = disjoint.size() == 1 || connection.getServerInfo().isSameOrNewerThanVersion(MANY_FILTERS_SINCE)
                ? disjoint
                : List.of();
    }

    static StreamPosition open(Connection connection, RouteSettings route, SourceGroups wanted, Memory memory)
            throws IOException, JetStreamApiException, EngineException {
        NatsConsumers consumers = new NatsConsumers(connection, route, wanted, memory);
        List<String> names = consumers.consumersOf(consumers.group);
        StreamPosition position = names.isEmpty() ? consumers.begin() : consumers.resume(names);
        if (consumers.groups.isPerMesh()) {
            consumers.retireShared();
            consumers.warnOfAbsentMeshes();
        }
        return position;
    }

    /** Describes a rule whose records are all in other streams than the one that the route reads. */
    static Optional<String> unreadRule(JetStreamManagement management, RouteSettings route, String read)
            throws IOException, JetStreamApiException {
        for (TopicRule rule : route.topics()) {
            List<String> streams = rule.to().isPresent()
                    ? management.getStreamNames(rule.from().toString())
                    : List.of();
            if (!streams.isEmpty() && !streams.contains(read)) {
                return Optional.of("the records of '" + rule.from() + "' are in stream " + streams.get(0)
                        + ", but a source reads only one, here " + read + "; move the rule to a route of its own");
            }
        }
        return Optional.empty();
    }

    /** The stream in which this mesh has a position, or else another mesh, or else the first stream. */
    private String streamOf(List<String> subjects, SourceGroups wanted)
            throws IOException, JetStreamApiException, EngineException {
        Set<String> streams = new LinkedHashSet<>();
        for (String subject : subjects) {
            streams.addAll(management.getStreamNames(subject));
        }
        if (streams.isEmpty()) {
            memory.hasWaited = true;
            throw new EngineException("no stream has subjects that match '" + subjects.get(0) + "'; create one");
        }
        String chosen = streams.iterator().next();
        if (streams.size() > 1) {
            for (String candidate : streams) {
                if (!names(candidate, wanted.own()::contains).isEmpty()) {
                    chosen = candidate;
                    break;
                } else if (!names(candidate, wanted::isRelated).isEmpty()) {
                    chosen = candidate;
                }
            }
            LOG.warn(
                    "a source reads one stream; add a route for each of the others route={} stream={} matching={}",
                    route.name(),
                    chosen,
                    streams);
        }
        return chosen;
    }

    /** The consumers of some groups, the newest last. The list of their states would lack those that have no leader. */
    private List<String> names(String ofStream, Predicate<String> isWantedGroup)
            throws IOException, JetStreamApiException {
        return management.getConsumerNames(ofStream).stream()
                .filter(name -> isWantedGroup.test(groupOf(name)))
                .sorted(Comparator.comparingInt(this::number))
                .toList();
    }

    private List<String> consumersOf(String ofGroup) {
        return related.stream().filter(name -> groupOf(name).equals(ofGroup)).toList();
    }

    private StreamPosition begin() throws IOException, JetStreamApiException, EngineException {
        boolean isNew = memory.created == null;
        boolean beginsAtEnd = isNew && !memory.hasWaited && route.start() == Start.LATEST;
        List<String> predecessors =
                groups.predecessors(related.stream().map(this::groupOf).toList(), beginsAtEnd);
        if (isNew && !predecessors.isEmpty()) {
            return succeed(predecessors);
        }
        StreamInfo info = streamInfo();
        boolean isSameStream = !isNew && memory.created.isEqual(info.getCreateTime());
        long start = Math.max(1, info.getStreamState().getFirstSequence());
        if (isQueue(info)) {
            if (isNew && route.start() == Start.LATEST) {
                LOG.warn("start: latest has no effect on a work queue route={} stream={}", route.name(), stream);
            }
        } else if (isSameStream) {
            start = memory.firstUnconfirmed;
        } else if (beginsAtEnd) {
            start = info.getStreamState().getLastSequence() + 1;
        }
        StreamPosition position = position(info, create(group, startingAt(info, start)), start, start);
        if (!isNew && !isSameStream) {
            position.gap(0, "was created again");
        }
        return position;
    }

    /** Begins at the earliest position of other groups, and changes none of them. */
    private StreamPosition succeed(List<String> predecessors)
            throws IOException, JetStreamApiException, EngineException {
        List<ConsumerInfo> consumers = new ArrayList<>();
        for (String predecessor : predecessors) {
            consumers.add(
                    management.getConsumerInfo(stream, consumersOf(predecessor).getLast()));
        }
        StreamInfo info = streamInfo();
        long end = info.getStreamState().getLastSequence() + 1;
        long start = end;
        long unread = end;
        for (ConsumerInfo consumer : consumers) {
            start = Math.min(start, firstUnconfirmed(consumer));
            unread = Math.min(unread, StreamPosition.firstUnread(consumer, info.getConfiguration()));
        }
        StreamPosition position = position(info, create(group, startingAt(info, start)), unread, start);
        if (consumers.stream().anyMatch(consumer -> consumer.getDelivered().getStreamSequence() >= end)) {
            position.gap(0, "has lost its last records");
        }
        return position;
    }

    /**
     * Lets the shared consumer expire, because an interest stream would keep all records for it. It is not deleted at once: a bridge that is not
     * upgraded yet may still read from it, and then continue at its position.
     */
    private void retireShared() throws IOException, JetStreamApiException {
        for (String name : consumersOf(groups.shared())) {
            ConsumerConfiguration shared =
                    management.getConsumerInfo(stream, name).getConsumerConfiguration();
            if (shared.getInactiveThreshold() == null
                    || shared.getInactiveThreshold().isZero()) {
                management.addOrUpdateConsumer(
                        stream,
                        ConsumerConfiguration.builder(shared)
                                .inactiveThreshold(SHARED_LINGER)
                                .build());
            }
        }
    }

    /** Only an operator knows whether a mesh no longer exists, or its bridge is down and has yet to read the records. */
    private void warnOfAbsentMeshes() throws IOException, JetStreamApiException {
        List<String> others = related.stream()
                .filter(name -> !List.of(group, groups.shared()).contains(groupOf(name)))
                .toList();
        if (others.isEmpty()
                || management.getStreamInfo(stream).getConfiguration().getRetentionPolicy()
                        != RetentionPolicy.Interest) {
            return;
        }
        for (ConsumerInfo other : management.getConsumers(stream)) {
            if (others.contains(other.getName()) && other.getNumWaiting() == 0) {
                LOG.warn(
                        "an interest stream keeps its records for a mesh that does not read now route={}; if that mesh is gone or has"
                                + " another id, run: nats consumer rm {} {}",
                        route.name(),
                        stream,
                        other.getName());
            }
        }
    }

    private StreamPosition resume(List<String> names) throws IOException, JetStreamApiException, EngineException {
        String name = names.get(names.size() - 1);
        for (String replaced : names.subList(0, names.size() - 1)) {
            management.deleteConsumer(stream, replaced);
        }
        ConsumerInfo consumer = management.getConsumerInfo(stream, name);
        boolean isInUse = consumer.getNumAckPending() > 0 && hasOtherReader(management, consumer);
        consumer = management.getConsumerInfo(stream, name);
        StreamInfo info = streamInfo();
        long end = info.getStreamState().getLastSequence() + 1;
        boolean isAhead = consumer.getDelivered().getStreamSequence() >= end;
        long start = Math.min(end, firstUnconfirmed(consumer));
        long unread = Math.min(end, StreamPosition.firstUnread(consumer, info.getConfiguration()));
        boolean fits = Set.copyOf(filters).equals(Set.copyOf(StreamPosition.filtersOf(consumer)));
        if (!isAhead && (isInUse || (fits && consumer.getNumAckPending() == 0))) {
            ConsumerConfiguration.Builder kept = ConsumerConfiguration.builder(consumer.getConsumerConfiguration());
            if (SHARED_LINGER.equals(consumer.getConsumerConfiguration().getInactiveThreshold())) {
                // The route names a retired consumer as its group.
                kept.inactiveThreshold(Duration.ZERO);
            }
            return position(info, create(name, kept), unread, start);
        }
        if (isQueue(info)) {
            management.deleteConsumer(stream, name);
        }
        ConsumerInfo next = create(group + "--" + (number(name) + 1), startingAt(info, start));
        if (!isQueue(info)) {
            management.deleteConsumer(stream, name);
        }
        StreamPosition position = position(info, next, unread, start);
        if (isAhead) {
            position.gap(0, "has lost its last records");
        }
        return position;
    }

    private StreamInfo streamInfo() throws IOException, JetStreamApiException, EngineException {
        StreamInfo info = StreamPosition.current(management, stream);
        if (isQueue(info)
                && memory.created == null
                && !(route.filters().size() == filters.size() && route.filters().containsAll(filters))) {
            LOG.warn(
                    "a work queue also deletes the records that the rules leave out route={} stream={} filters={}",
                    route.name(),
                    stream,
                    filters.isEmpty() ? ">" : filters);
        }
        return info;
    }

    private StreamPosition position(StreamInfo info, ConsumerInfo consumer, long unread, long start) {
        memory.created = info.getCreateTime();
        memory.firstUnconfirmed = start;
        return new StreamPosition(management, info, consumer, unread, memory::note);
    }

    private static boolean isQueue(StreamInfo info) {
        return info.getConfiguration().getRetentionPolicy() == RetentionPolicy.WorkQueue;
    }

    /** The start is stated as a number, which a successor can read. */
    private static ConsumerConfiguration.Builder startingAt(StreamInfo info, long sequence) {
        return isQueue(info)
                ? ConsumerConfiguration.builder().deliverPolicy(DeliverPolicy.All)
                : ConsumerConfiguration.builder()
                        .deliverPolicy(DeliverPolicy.ByStartSequence)
                        .startSequence(sequence);
    }

    /** Until the first acknowledgement, the server reports a floor of 0, wherever the consumer has begun. */
    static long firstUnconfirmed(ConsumerInfo info) {
        long confirmed = info.getNumAckPending() == 0
                ? info.getDelivered().getStreamSequence()
                : info.getAckFloor().getStreamSequence();
        return Math.max(confirmed + 1, info.getConsumerConfiguration().getStartSequence());
    }

    /** Watches a consumer for up to some seconds, during which the caller requests no records. */
    static boolean hasOtherReader(JetStreamManagement management, ConsumerInfo consumer)
            throws IOException, JetStreamApiException, EngineException {
        long delivered = -1;
        int idle = 0;
        for (int check = 0; check < MAX_CHECKS && idle < IDLE_CHECKS; check++) {
            try {
                Thread.sleep(CHECK_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new EngineException("interrupted", e);
            }
            ConsumerInfo info = management.getConsumerInfo(consumer.getStreamName(), consumer.getName());
            idle = info.getNumWaiting() == 0 && info.getDelivered().getConsumerSequence() == delivered ? idle + 1 : 0;
            delivered = info.getDelivered().getConsumerSequence();
        }
        return idle < IDLE_CHECKS;
    }

    private int number(String name) {
        String ofGroup = groupOf(name);
        return name.equals(ofGroup) ? 1 : Integer.parseInt(name.substring(ofGroup.length() + "--".length()));
    }

    /** The name that a user has chosen may itself end like a number. */
    private String groupOf(String name) {
        Matcher matcher = NUMBERED.matcher(name);
        return !name.equals(sharedName) && matcher.matches() ? matcher.group(1) : name;
    }

    /** Creates a consumer, or applies changed settings to it. */
    private ConsumerInfo create(String name, ConsumerConfiguration.Builder configuration)
            throws IOException, JetStreamApiException {
        configuration
                .durable(name)
                .ackPolicy(AckPolicy.Explicit)
                .ackWait(ACK_WAIT)
                .maxAckPending(route.windowMessages())
                .filterSubjects(filters);
        try {
            return management.addOrUpdateConsumer(stream, configuration.build());
        } catch (JetStreamApiException e) {
            Matcher limit = PENDING_LIMIT.matcher(String.valueOf(e.getErrorDescription()));
            if (!limit.find()) {
                throw e;
            }
            // The stream or the account allows a smaller window only.
            return management.addOrUpdateConsumer(
                    stream,
                    configuration.maxAckPending(Long.parseLong(limit.group(1))).build());
        }
    }
}
