package io.nexusd.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.model.bridge.BridgeSettings.RouteSettings;
import io.nexusd.model.bridge.BridgeSettings.Start;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds or creates the durable consumer of a group, which keeps the position in the stream.
 *
 * <p>What a killed bridge had not confirmed would come again only after {@link #ACK_WAIT}, and after newer records. So its successor replaces
 * the consumer by one that begins at the first unconfirmed record: {@code NAME--2} after {@code NAME}, and so on. The old one is deleted when
 * the new one exists, so the position is never lost.
 */
final class NatsConsumers {
    /** The server delivers a record again after this time without a sign of work. */
    static final Duration ACK_WAIT = Duration.ofSeconds(30);

    private static final String MANY_FILTERS_SINCE = "2.10.0";
    /** The time in which the server notices that an earlier connection of this bridge has ended. */
    private static final int NOTICE_MS = 2_000;

    private static final int CHECK_MS = 100;

    private final JetStreamManagement management;
    private final RouteSettings route;
    private final List<String> subjects;
    private final String stream;
    private final boolean filtersMany;

    private NatsConsumers(Connection connection, RouteSettings route)
            throws IOException, JetStreamApiException, EngineException {
        this.route = route;
        management = connection.jetStreamManagement();
        filtersMany = connection.getServerInfo().isSameOrNewerThanVersion(MANY_FILTERS_SINCE);
        subjects = route.filters();
        List<String> streams = management.getStreamNames(subjects.get(0));
        if (streams.isEmpty()) {
            throw new EngineException("no stream has subjects that match '" + subjects.get(0) + "'; create one");
        }
        stream = streams.get(0);
    }

    static ConsumerContext open(Connection connection, RouteSettings route)
            throws IOException, JetStreamApiException, EngineException {
        NatsConsumers consumers = new NatsConsumers(connection, route);
        return connection.getStreamContext(consumers.stream).getConsumerContext(consumers.name());
    }

    private String name() throws IOException, JetStreamApiException, EngineException {
        Pattern own = Pattern.compile(Pattern.quote(route.group()) + "(?:--([0-9]{1,9}))?");
        Optional<ConsumerInfo> last = management.getConsumers(stream).stream()
                .filter(consumer -> own.matcher(consumer.getName()).matches())
                .max(Comparator.comparingInt(consumer -> number(own, consumer.getName())));
        if (last.isEmpty()) {
            return create(route.group(), first());
        }
        ConsumerInfo info = last.get();
        for (int waitedMs = 0; isInUse(info) && waitedMs < NOTICE_MS; waitedMs += CHECK_MS) {
            sleep();
            info = management.getConsumerInfo(stream, info.getName());
        }
        if (info.getNumAckPending() == 0 || isInUse(info)) {
            return create(info.getName(), ConsumerConfiguration.builder(info.getConsumerConfiguration()));
        }
        String next =
                create(route.group() + "--" + (number(own, info.getName()) + 1), startingAt(firstUnconfirmed(info)));
        management.deleteConsumer(stream, info.getName());
        return next;
    }

    /** The first consumer of a group. The end of the stream is stated as a number, which a successor can read. */
    private ConsumerConfiguration.Builder first() throws IOException, JetStreamApiException {
        return route.start() == Start.EARLIEST
                ? ConsumerConfiguration.builder().deliverPolicy(DeliverPolicy.All)
                : startingAt(management.getStreamInfo(stream).getStreamState().getLastSequence() + 1);
    }

    private static ConsumerConfiguration.Builder startingAt(long sequence) {
        return ConsumerConfiguration.builder()
                .deliverPolicy(DeliverPolicy.ByStartSequence)
                .startSequence(sequence);
    }

    /** Until the first acknowledgement, the server reports a floor of 0, wherever the consumer has begun. */
    private static long firstUnconfirmed(ConsumerInfo info) {
        return Math.max(
                info.getAckFloor().getStreamSequence() + 1,
                info.getConsumerConfiguration().getStartSequence());
    }

    /** Whether somebody reads while records are not acknowledged: another bridge, or a connection whose end the server has not noticed. */
    private static boolean isInUse(ConsumerInfo info) {
        return info.getNumAckPending() > 0 && info.getNumWaiting() > 0;
    }

    private static void sleep() throws EngineException {
        try {
            Thread.sleep(CHECK_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted", e);
        }
    }

    private static int number(Pattern own, String name) {
        Matcher matcher = own.matcher(name);
        return matcher.matches() && matcher.group(1) != null ? Integer.parseInt(matcher.group(1)) : 1;
    }

    /** Creates a consumer, or applies changed settings to it. */
    private String create(String name, ConsumerConfiguration.Builder configuration)
            throws IOException, JetStreamApiException {
        configuration
                .durable(name)
                .ackPolicy(AckPolicy.Explicit)
                .ackWait(ACK_WAIT)
                .maxAckPending(route.windowMessages());
        if (subjects.size() == 1) {
            configuration.filterSubject(subjects.get(0));
        } else if (filtersMany) {
            configuration.filterSubjects(subjects);
        } else {
            // Older servers have one filter for a consumer. The rules of the route leave out the other records.
            configuration.filterSubject(null);
        }
        return management.addOrUpdateConsumer(stream, configuration.build()).getName();
    }
}
