package io.nexusd.core.session;

import io.nexusd.security.Caller;
import java.util.List;

/** Who has subscribed to what. The parts of a session share it. Lives on the event loop of the sessions. */
final class Subscriber {
    private String id;
    private Caller caller;
    private SubscribeOptions options;
    private long handle;

    Subscriber(String id, Caller caller, SubscribeOptions options) {
        this.id = id;
        this.caller = caller;
        this.options = options;
    }

    String id() {
        return id;
    }

    void setId(String ofHolder) {
        id = ofHolder;
    }

    /** The application that subscribed or resumed last. */
    Caller caller() {
        return caller;
    }

    void setCaller(Caller returned) {
        caller = returned;
    }

    SubscribeOptions options() {
        return options;
    }

    void setFilters(List<String> filters) {
        options = options.with(filters, options.retained());
    }

    /** The number of the subscription in the router. */
    long handle() {
        return handle;
    }

    void setHandle(long newHandle) {
        handle = newHandle;
    }
}
