package io.nexusd.core.retained;

import io.nexusd.model.Envelope;
import java.util.HashMap;
import java.util.Map;

/** The number and the size of the retained messages of each principal. Not thread-safe. */
final class RetainedShares {
    /** The memory of a share and its entry in the index. */
    private static final int SHARE_BYTES = 240;

    /** The memory of the sender of a message, without its name. */
    private static final int SENDER_BYTES = 64;

    private record Share(long messages, long bytes) {
        static final Share NONE = new Share(0, 0);
    }

    private final Map<String, Share> byPrincipal = new HashMap<>();
    private long senderBytes;

    void add(Envelope message) {
        change(message, 1);
    }

    void remove(Envelope message) {
        change(message, -1);
    }

    private void change(Envelope message, long sign) {
        String principal = message.sender().principal();
        Share before = byPrincipal.getOrDefault(principal, Share.NONE);
        if (before.messages() + sign == 0) {
            byPrincipal.remove(principal);
        } else {
            byPrincipal.put(
                    principal, new Share(before.messages() + sign, before.bytes() + sign * message.memoryBytes()));
        }
        senderBytes += principal.isEmpty() ? 0 : sign * (SENDER_BYTES + principal.length());
    }

    long messagesOf(String principal) {
        return byPrincipal.getOrDefault(principal, Share.NONE).messages();
    }

    long bytesOf(String principal) {
        return byPrincipal.getOrDefault(principal, Share.NONE).bytes();
    }

    /** The memory that principals add to that of the messages. */
    long memoryBytes() {
        return senderBytes == 0 ? 0 : senderBytes + (long) SHARE_BYTES * byPrincipal.size();
    }
}
