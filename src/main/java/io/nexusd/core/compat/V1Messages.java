package io.nexusd.core.compat;

import io.nexusd.bus.Routing.Incoming;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Translates the messages of protocol-1 peers into those of a current one. Such a peer may send a message twice, and knows no groups: it
 * sends each message to every interested node. Not thread-safe.
 */
public final class V1Messages {
    /** Minutes of their traffic, about 10 MB at most. */
    private static final int RECENT_IDS = 65_536;

    private final Set<String> recentIds = BoundedMap.newSet(RECENT_IDS);
    private final Function<String, List<String>> ownGroups;

    /**
     * Creates a translator that knows no message yet.
     *
     * @param ownGroups the shared filters of a topic for which this node, and no other, delivers
     */
    public V1Messages(Function<String, List<String>> ownGroups) {
        this.ownGroups = ownGroups;
    }

    /** Removes duplicates and assigns the groups. Returns the messages of a current peer as they are. */
    public PeerMessages translate(PeerMessages received) {
        if (!received.fromV1Peer()) {
            return received;
        }
        List<Incoming> translated = new ArrayList<>(received.messages().size());
        for (Incoming incoming : received.messages()) {
            Envelope envelope = incoming.envelope();
            // An empty id identifies no message.
            if (envelope.messageId().isEmpty() || recentIds.add(envelope.messageId())) {
                translated.add(new Incoming(envelope, incoming.direct(), ownGroups.apply(envelope.topic()), 0));
            }
        }
        return new PeerMessages(translated, false);
    }
}
