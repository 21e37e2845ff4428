package io.nexusd.mesh.dialer;

import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Retention;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.EnvelopeReceipt;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.security.ServerPolicy;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** An outbound link to a peer that has stated its identity. Used on the event loop of the dialer. */
public interface Link {
    NodeIdentity peer();

    /** The address at which the peer answered. */
    Endpoint dialed();

    /** The local address of the connection, empty when unknown. */
    default String localIp() {
        return "";
    }

    /** The connection of the link; empty for one that has none, as tests make them. */
    default Optional<MeshClient> client() {
        return Optional.empty();
    }

    /** Whether the link uses TLS. */
    default boolean isEncrypted() {
        return client().flatMap(MeshClient::tls).isPresent();
    }

    /** Whether another node has answered on its connection, as behind a proxy that balances calls. */
    default boolean isBalanced() {
        return false;
    }

    /** The address that the peer advertises, if the link uses another one and this host can dial it. */
    default Optional<Endpoint> directAddress() {
        return Optional.of(peer().mesh())
                .filter(address -> !address.equals(dialed()) && DialScheduler.isDialable(address));
    }

    /** The hash of the peer's interest when the link came up. */
    long topicHash();

    /** The last sequence number that the peer has received from this node over earlier links, 0 for none. */
    long lastReceivedSequence();

    /** Sets the listener. If the link is broken already, the listener is notified at once. */
    void listen(Listener listener);

    /** Sets who gets the policy that the peer has stated, and each later one. */
    default void onPolicy(Consumer<ServerPolicy> handler) {}

    /** Whether another batch may be sent now. */
    boolean writable();

    /** The size of the frames of batches that have not reached the socket. They are copies of messages in the queue. */
    default long unwrittenBytes() {
        return 0;
    }

    /** Sends a batch; {@link #writable()} must hold. */
    void send(Outbox.Batch batch);

    /** Sends a note. */
    default void send(NoteQueue.Numbered note) {}

    /** Sends a frame of gossip, even while the link takes no batch. It is dropped if too many of them wait. */
    default void sendGossip(Bytes frame) {}

    /** Tells the peer that the {@link #close} which follows means only that nothing needs the link. */
    default void announceIdle() {}

    /** Sends a heartbeat. */
    void sendHeartbeat(LocalHeartbeat heartbeat);

    /** Takes the place of {@link #sendHeartbeat} while nothing depends on the link, and leaves most heartbeats out. */
    default void rest(LocalHeartbeat heartbeat) {
        sendHeartbeat(heartbeat);
    }

    default boolean hasCarriedMessages() {
        return true;
    }

    /** Whether the link rests, and the peer owes no heartbeat. */
    default boolean expectsSilence() {
        return false;
    }

    /** Sends a changed name or address of this node. */
    void sendIdentity(LocalHeartbeat heartbeat);

    /** Confirms to the peer that this node routes by a revision of its interest. */
    default void confirmInterest(long revision) {}

    /** Fetches the peer's interest. */
    Future<NodeInterest> fetchInterest();

    /** Fetches the members that the peer knows. */
    Future<KnownMembers> fetchMembers();

    /** Fetches the membership table of the peer. */
    Future<Peers> fetchView();

    /** Fetches the configuration of the peer. */
    Future<Config> fetchConfig();

    /** Fetches the versions of the peer's retained messages in the buckets whose hashes differ, from the given bucket on. */
    Future<Retention.Digest> fetchRetainedDigest(List<Long> bucketHashes, int fromBucket);

    /** Fetches the peer's retained messages on these topics, as many as fit into a response. */
    Future<Retention.Messages> fetchRetained(List<String> topics);

    /** When the last complete message was received over the link, monotonic milliseconds. */
    long lastMessageMonoMs();

    /** When bytes were last received, monotonic milliseconds. They may be parts of a message or window updates. */
    default long lastReadMonoMs() {
        return lastMessageMonoMs();
    }

    /** Closes the connection. The listener is not notified. */
    void close();

    /** The events of a link. */
    interface Listener {
        /** The peer has received all messages up to the sequence number. */
        void onAcknowledged(long throughSequence);

        /** The peer has received the notes up to and including a number. The messages between them remain unacknowledged. */
        default void onNotesAcknowledged(long throughSequence) {}

        /** The numbers of subscribers of messages that the next {@link #onAcknowledged} acknowledges, as far as the peer states them. */
        default void onReceipts(List<EnvelopeReceipt> receipts) {}

        /** {@link #writable()} holds again. */
        void onWritable();

        void onHeartbeat(HeartbeatReceived heartbeat);

        /** The link broke. Called once. */
        void onBroken(LinkEnd end);
    }
}
