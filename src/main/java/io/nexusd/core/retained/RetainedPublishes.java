package io.nexusd.core.retained;

import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The storage of retained publishes, as far as routing depends on it. */
public interface RetainedPublishes {
    /** The reason why a retained publish of this node cannot be stored; empty if it can. */
    Optional<String> refusal(Envelope envelope);

    /** Stores a retained publish of this node; returns it with a timestamp that makes it the newest on its topic. */
    Envelope onPublish(Envelope envelope);

    /** A retained publish of this node is delivered without being stored, so the older message of its topic is outdated. */
    void onUnstored(Envelope envelope);

    /** Stores a retained publish of a peer; returns those of the subscriptions that have not got the message yet. */
    List<Long> onPeerMessage(Envelope envelope, List<Long> subscriptions);

    /** The servers whose commits the last publish waits for. They have to get it, also if they are no neighbours. */
    default List<NodeId> keepers() {
        return List.of();
    }

    /** A publish is not stored because no server is in reach, which is temporary. */
    final class NoServerException extends Exception {
        private static final long serialVersionUID = 1;

        NoServerException(String message) {
            super(message, null, false, false);
        }
    }

    /** A server denies the messages of some topics, and has stored the others. */
    final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;

        private final transient Set<String> topics;

        DeniedException(Set<String> topics) {
            super(null, null, false, false);
            this.topics = Set.copyOf(topics);
        }

        public boolean denies(String topic) {
            return topics.contains(topic);
        }
    }
}
