package io.nexusd.core.replay;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;

/**
 * Decides when an origin stops counting as {@linkplain Origin#isSilent silent}. Its heartbeats may resume while its own link still holds the
 * announcement of a topic, so it has to answer a question on that link first. Does no I/O. Not thread-safe.
 */
final class Silences {
    private final NotePeers peers;
    /** Below the ids of all other fetches. */
    private long lastQuestion = Long.MIN_VALUE;

    Silences(NotePeers peers) {
        this.peers = peers;
    }

    /** Asks a silent origin that is in reach. To be called when it is suspected or heard again, and about once a second, since notes may be lost. */
    void check(Origin origin) {
        NodeId id = new NodeId(origin.id);
        if (!origin.isSilent || !peers.isReachable(id)) {
            origin.question = 0;
        } else if (peers.isOnDemand(id)) {
            // Such a member announces its topics through its neighbours.
            origin.isSilent = false;
        } else {
            origin.question = origin.question == 0 ? ++lastQuestion : origin.question;
            peers.send(id, TopicWitnesses.question(peers.self(), origin.question));
        }
    }

    /** An origin has answered a fetch. */
    void onPage(Origin origin, long id) {
        if (id == origin.question && id != 0) {
            origin.isSilent = false;
            origin.question = 0;
        }
    }
}
