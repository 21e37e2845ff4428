package io.nexusd.frontend.mqtt;

/** A packet, or a part of one, that is refused. The message is for the client and the log. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    Violation(Reason reason, String text) {
        super(text, null, false, false);
        this.reason = reason;
    }

    Reason reason() {
        return reason;
    }
}
