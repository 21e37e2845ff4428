package io.nexusd.core.publish;

import java.util.Optional;

/** The limits for the payload of a published message, which are the same for every protocol. Each problem names the value and the key. */
public final class PayloadLimits {
    private PayloadLimits() {}

    /** Returns the problem with the size of a payload; empty if it is accepted. */
    public static Optional<String> problemWithSize(int bytes, int limit) {
        return bytes <= limit
                ? Optional.empty()
                : Optional.of(
                        "payload has " + bytes + " bytes; at most " + limit + " are allowed (app.max-payload-bytes)");
    }

    /** Returns the problem with the size of a payload that shall be retained; empty if it is accepted. */
    public static Optional<String> problemWithRetainedSize(int bytes, long limit) {
        return bytes <= limit
                ? Optional.empty()
                : Optional.of("the retained payload has " + bytes + " bytes; at most " + limit
                        + " can be retained in all (retained.max-bytes)");
    }
}
