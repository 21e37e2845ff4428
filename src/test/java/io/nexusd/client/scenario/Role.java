package io.nexusd.client.scenario;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One client in an {@link Application}, with the events that it has printed. */
final class Role {
    private final String name;
    private final Application application;
    private final Map<String, List<String>> events = new HashMap<>();

    Role(String name, Application application) {
        this.name = name;
        this.application = application;
    }

    Application application() {
        return application;
    }

    synchronized void add(String event, String value) {
        events.computeIfAbsent(event, _ -> new ArrayList<>()).add(value);
    }

    synchronized List<String> events(String event) {
        return List.copyOf(events.getOrDefault(event, List.of()));
    }

    void awaitEvents(String event, int count) {
        application.expect(
                count + " events '" + name + " " + event + "'",
                () -> events(event).size() >= count);
    }

    void beginClosing() {
        application.tell(this, "close");
    }

    void awaitClosed() {
        awaitEvents("did", 2);
    }

    void close() {
        beginClosing();
        awaitClosed();
    }

    @Override
    public String toString() {
        return name;
    }
}
