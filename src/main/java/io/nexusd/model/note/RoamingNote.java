package io.nexusd.model.note;

import io.nexusd.model.Bytes;
import io.nexusd.model.Capability;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import java.util.List;
import java.util.Optional;

/** The notes by which a client id stays unique in the mesh, and its session follows the client. */
public sealed interface RoamingNote extends Note {
    /**
     * The right to a client id.
     *
     * @param key a digest of the id
     * @param owner a digest of the principal
     * @param stamp the clock of the mesh when the client connected; the later one wins
     */
    record Title(String key, String owner, long stamp) {
        /** Begins the key of a subscription with a name. The digests of client ids are hexadecimal. */
        public static final String NAME_PREFIX = "n";

        /** Whether it is the right to the name of a subscription, and not to an MQTT client id. */
        public boolean isName() {
            return key.startsWith(NAME_PREFIX);
        }

        /** What a node needs to hold such a session. */
        public Capability capability() {
            return isName() ? Capability.NAMES : Capability.ROAMING;
        }
    }

    /**
     * A session between two nodes.
     *
     * @param state in the encoding of its frontend
     * @param messages those that its client has yet to get, in order
     * @param passed which messages it has ever taken in, in the encoding of the sessions; empty unless it is stored
     */
    record Parcel(Title title, Bytes state, List<Envelope> messages, Bytes passed) {
        /** A session that is not stored. */
        public Parcel(Title title, Bytes state, List<Envelope> messages) {
            this(title, state, messages, Bytes.EMPTY);
        }

        /** Whether it stays on the disk of its node until another one has taken it. */
        public boolean isStored() {
            return !passed.isEmpty();
        }

        public Parcel {
            messages = List.copyOf(messages);
        }
    }

    /**
     * A client has connected to the sender. The holder of its session disconnects the earlier client.
     *
     * @param isClean whether the session ends; otherwise it is sent before the answer
     * @param resumer a digest of the subscription id that resumes a name, and yields to another connected one; otherwise empty
     */
    record Seek(Title title, boolean isClean, String resumer) implements RoamingNote {}

    /**
     * The answer to the {@link Seek} with this stamp.
     *
     * @param isForeign whether the sender has a session of another principal under the id, or a name to which a resumer yields
     * @param movedTo the node to which the sender has just passed the session, or empty. It is the sender itself if that has a later
     *     title, which it states in {@link Titles}
     * @param will that of the connection that the sender has ended. The asking node publishes it, so that it precedes the new messages
     * @param spare the copy of the name that the sender keeps for another node
     */
    record Sought(long stamp, boolean isForeign, String movedTo, Optional<Testament> will, Optional<Spare> spare)
            implements RoamingNote {}

    /** The copy of a name, with which it continues if its holder does not answer. */
    record Spare(NodeId holder, Testament copy) {}

    /**
     * What a standby keeps in case a node dies: the will of a connection, or the state of a name.
     *
     * @param will in the encoding of its frontend; empty once it is published or withdrawn
     * @param delayMs the time from the end of the connection until it is due
     */
    record Testament(Title title, Bytes will, long delayMs) {
        public static Testament withdrawn(Title title) {
            return new Testament(title, Bytes.EMPTY, 0);
        }
    }

    /**
     * Wills that the receiver publishes if the sender dies, or names that it continues then.
     *
     * @param isFirst whether the receiver forgets the earlier ones of this kind
     */
    record Testaments(boolean isOfNames, boolean isFirst, List<Testament> changes) implements RoamingNote {
        public Testaments {
            changes = List.copyOf(changes);
        }
    }

    /** The sender took the receiver for dead, and has published the wills of these connections. */
    record Executed(List<Title> titles) implements RoamingNote {
        public Executed {
            titles = List.copyOf(titles);
        }
    }

    /** An operator lists or ends sessions. */
    record RollCall(Wire.RollCall message) implements RoamingNote {}

    /** The answer to the {@link RollCall} with this id. */
    record Roll(Wire.Roll message) implements RoamingNote {}

    /**
     * A piece of a parcel. The last one has the state.
     *
     * @param serial the same for the pieces of one attempt, or ascending in release 0.2
     * @param offset the number of messages in the earlier pieces
     * @param storedBytes the memory of the whole session if it is stored, so that the receiver may decline it; otherwise 0
     */
    record Piece(long serial, int offset, boolean isLast, Parcel content, long storedBytes) implements RoamingNote {
        /** A piece of a session that is not stored. */
        public Piece(long serial, int offset, boolean isLast, Parcel content) {
            this(serial, offset, isLast, content, 0);
        }
    }

    /** The sender has no room for the stored session whose pieces have this serial. */
    record Declined(long serial) implements RoamingNote {}

    /** The sessions that are earlier than these titles were ended on purpose, and are not merged into later ones. */
    record Ended(List<Title> titles) implements RoamingNote {
        public Ended {
            titles = List.copyOf(titles);
        }
    }

    /** The sender has taken the {@link Piece} with this serial. */
    record Taken(long serial) implements RoamingNote {}

    /** Sessions of the sender, for a node that it has just met. After a partition, both may have one under the same id. */
    record Titles(List<Title> titles) implements RoamingNote {
        public Titles {
            titles = List.copyOf(titles);
        }
    }
}
