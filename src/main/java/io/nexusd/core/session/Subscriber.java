package io.nexusd.core.session;

import io.nexusd.security.Caller;
import java.util.List;

/** Who has subscribed to what. The parts of a session share it. Lives on the event loop of the sessions. */
public final class Subscriber {
    private String id;
    private Caller caller;
    private SubscribeOptions options;
    private long handle;

    public Subscriber(String id, Caller caller, SubscribeOptions options) {
        this.id = id;
        this.caller = caller;
        this.options = options;
    }

    public String id() {
        return id;
    }

    public void setId(String ofHolder) {
        id = ofHolder;
    }

    /** The application that subscribed or resumed last. */
    public Caller caller() {
        return caller;
    }

    public void setCaller(Caller returned) {
        caller = returned;
    }

    public SubscribeOptions options() {
        return options;
    }

    public void setFilters(List<String> filters) {
        options = options.with(filters, options.retained());
    }

    /** The number of the subscription in the router. */
    public long handle() {
        return handle;
    }

    public void setHandle(long newHandle) {
        handle = newHandle;
    }
}
