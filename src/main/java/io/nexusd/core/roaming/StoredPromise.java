package io.nexusd.core.roaming;

import io.nexusd.model.Envelope;
import io.nexusd.model.MqttQos;
import io.nexusd.model.PresentValues;
import io.nexusd.model.Sender;

/** The publishes whose confirmation promises that stored sessions have them. */
public final class StoredPromise {
    private StoredPromise() {}

    /** Nobody would repeat a message with QoS 0, a will, or the end of a present value, and their other subscribers need them. */
    public static boolean covers(Envelope message) {
        return !MqttQos.isZero(message)
                && message.sender().retaining() != Sender.Retaining.WILL
                && !PresentValues.isMarked(message.messageId());
    }
}
