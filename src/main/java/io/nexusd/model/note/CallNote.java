package io.nexusd.model.note;

import io.nexusd.model.Bytes;

/** The notes by which a call that names a subscription reaches the node of that subscription. */
public sealed interface CallNote extends Note {
    /** What a call does. The ordinals are on the wire. */
    enum Method {
        /** Asks only for the presence. */
        FIND,
        ACKNOWLEDGE,
        UNSUBSCRIBE,
        /** Ends the subscription and leaves a bookmark, because it is being resumed on the calling node. */
        RELEASE,
        /** Gives a stream another credential. Only sent to a node that has found the key of the stream. */
        RENEW
    }

    /** What a node has of a subscription. The ordinals are on the wire. */
    enum Presence {
        ABSENT,
        /** It is paused or lingers. It may have been resumed on another node since. */
        KEPT,
        STREAMING
    }

    /**
     * A call of an application.
     *
     * @param serial distinct among the calls of the sender
     * @param key identifies the subscription and its principal without revealing the id
     * @param request the encoded request, without the id
     * @param needsStream whether the call is meant only for a subscription that has a stream
     */
    record Call(long serial, String key, Method method, Bytes request, boolean needsStream) implements CallNote {
        public Call addressed(long newSerial, boolean newNeedsStream) {
            return new Call(newSerial, key, method, request, newNeedsStream);
        }
    }

    /**
     * The result of a call.
     *
     * @param presence ABSENT if the call had no effect
     * @param status a gRPC status code
     * @param response the encoded response, or the text of a status other than 0
     */
    record Outcome(long serial, Presence presence, int status, Bytes response) implements CallNote {
        public static Outcome absent(long serial) {
            return new Outcome(serial, Presence.ABSENT, 0, Bytes.EMPTY);
        }
    }
}
