package io.nexusd.model;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The MQTT sessions that an operator has selected, or the subscriptions with a name, which is then the id.
 *
 * @param first those with the lowest client ids after that of the selection, in order
 * @param connected the number of all that match and have a connection
 * @param away the number of the others that match
 */
public record MqttClients(List<Client> first, int connected, int away) {
    public static final MqttClients NONE = new MqttClients(List.of(), 0, 0);

    /**
     * One session.
     *
     * @param node the name of the node that holds it
     * @param address that of its last connection
     * @param version of MQTT; empty while the client is away
     * @param queued the messages that wait for the client or its acknowledgement
     * @param published the PUBLISH packets of its present connection
     * @param sinceMs the time since the client has connected, or has left
     * @param expiresInMs 0 while the client is connected
     */
    public record Client(
            String id,
            String node,
            String principal,
            String address,
            boolean isConnected,
            String version,
            int filters,
            long queued,
            long published,
            long sinceMs,
            long expiresInMs) {}

    /**
     * The question or the order of an operator.
     *
     * @param pattern a {@link ClientIdPattern}
     * @param after only later client ids are listed; empty for all
     * @param limit the largest number that is listed
     * @param ends whether all matching sessions end
     * @param isOfNames whether it concerns subscriptions with a name instead of MQTT sessions
     * @param principal the owner of these names; empty for any
     */
    public record Selection(
            String pattern,
            boolean isAwayOnly,
            String after,
            int limit,
            boolean ends,
            boolean isOfNames,
            String principal) {
        public static final int MAX_LIMIT = 1000;

        /** A selection of MQTT sessions. */
        public Selection(String pattern, boolean isAwayOnly, String after, int limit, boolean ends) {
            this(pattern, isAwayOnly, after, limit, ends, false, "");
        }

        public Selection limitedTo(int listed) {
            return new Selection(pattern, isAwayOnly, after, listed, ends, isOfNames, principal);
        }

        public Selection {
            limit = Math.max(0, Math.min(limit, MAX_LIMIT));
        }
    }

    public MqttClients {
        first = List.copyOf(first);
    }

    /** Adds the sessions of another node. */
    public MqttClients plus(MqttClients other, int limit) {
        return new MqttClients(
                Stream.concat(first.stream(), other.first.stream())
                        .sorted(Comparator.comparing(Client::id))
                        .limit(limit)
                        .toList(),
                connected + other.connected,
                away + other.away);
    }
}
