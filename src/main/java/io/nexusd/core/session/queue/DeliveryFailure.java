package io.nexusd.core.session.queue;

import io.nexusd.telemetry.Meters.Redelivered;

/**
 * Why a delivery has failed.
 *
 * @param error the text of the application, or else a description of the reason
 */
public record DeliveryFailure(Redelivered reason, String error) {
    public static final DeliveryFailure TIMED_OUT =
            new DeliveryFailure(Redelivered.TIMED_OUT, "it was not acknowledged in time");
    public static final DeliveryFailure DISCONNECTED =
            new DeliveryFailure(Redelivered.DISCONNECTED, "its worker has disconnected");

    /** The client has stopped a handler at its time limit. */
    public static DeliveryFailure timedOut(String error) {
        return error.isEmpty() ? TIMED_OUT : new DeliveryFailure(Redelivered.TIMED_OUT, error);
    }

    public static DeliveryFailure rejected(String error) {
        return new DeliveryFailure(Redelivered.REJECTED, error.isEmpty() ? "it was rejected without an error" : error);
    }
}
