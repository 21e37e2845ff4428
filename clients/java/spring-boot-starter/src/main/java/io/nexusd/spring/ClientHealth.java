package io.nexusd.spring;

import io.nexusd.client.ConnectionState;
import io.nexusd.client.NexusdClient;
import java.util.HashMap;
import java.util.Map;

/** The health of the client, without the types of Spring Boot, which differ between its versions. */
record ClientHealth(String status, Map<String, Object> details) {
    static ClientHealth of(NexusdClient client, Listeners listeners) {
        ConnectionState connection = client.connection();
        Map<String, String> failures = listeners.failures();
        if (!connection.isConnected()) {
            return new ClientHealth("DOWN", Map.of("daemon", connection.daemon(), "reason", connection.reason()));
        }
        Map<String, Object> details =
                new HashMap<>(Map.of("endedListeners", failures, "sharedState", client.sharedStateProblems()));
        details.values().removeIf(Map.of()::equals);
        String status = details.isEmpty() ? "UP" : "DOWN";
        details.put("daemon", connection.daemon());
        return new ClientHealth(status, Map.copyOf(details));
    }
}
