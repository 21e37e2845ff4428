package io.nexusd.transport.grpc;

import io.nexusd.security.Caller;
import io.nexusd.security.Sha256;

/** The keys by which a renewal finds its streams. A key includes the principal, so nobody reaches the streams of another one. */
public final class StreamKeys {
    private static final String PREFIX = "stream:";

    private StreamKeys() {}

    /** The key for the id that a client has given its stream. A digest, because keys are sent to other nodes. */
    public static String of(Caller caller, String streamId) {
        return PREFIX + Sha256.hex(streamId.length() + ":" + streamId + caller.principal());
    }

    public static boolean isKey(String text) {
        return text.startsWith(PREFIX);
    }
}
