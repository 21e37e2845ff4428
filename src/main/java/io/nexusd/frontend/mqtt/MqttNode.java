package io.nexusd.frontend.mqtt;

import io.nexusd.bus.Bus;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.PublishCoalescer;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.core.publish.Publisher;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.transport.listen.GuardedTransport;
import io.vertx.core.Vertx;
import java.util.Optional;

/** The parts of the node that all MQTT connections and sessions use. They live on the event loop of the sessions. */
record MqttNode(
        Vertx vertx,
        Bus bus,
        Sessions sessions,
        Publisher publisher,
        PublishCoalescer coalescer,
        SessionRules rules,
        ClientLog log,
        MqttMeters meters) {
    /** The room for the topic and the properties of a PUBLISH. */
    private static final int HEAD_BYTES = 64 * 1024;

    private static final int LARGEST_PACKET_BYTES = 268_435_455;

    Settings settings() {
        return rules.settings().get();
    }

    Access access() {
        return rules.access().get();
    }

    Audit audit() {
        return rules.audit();
    }

    GuardedTransport transport() {
        return GuardedTransport.of(vertx);
    }

    int maxPacketBytes() {
        return Math.min(LARGEST_PACKET_BYTES, settings().app().maxPayloadBytes() + HEAD_BYTES);
    }

    /** The reason to refuse a message or a will of a client; empty if it may be published. */
    Optional<PublishRefusal> refusal(Caller caller, PlainPublication request) {
        Optional<PublishRefusal> refusal = publisher.refusal(caller, request);
        return refusal.isPresent() ? refusal : MessageMapping.problemWithResponseTopic(request);
    }

    /** Runs an action after the present call from the core or from Netty has returned. */
    void later(Runnable action) {
        vertx.runOnContext(v -> action.run());
    }
}
