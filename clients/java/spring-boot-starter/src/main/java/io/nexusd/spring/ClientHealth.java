package io.nexusd.spring;

import io.nexusd.client.ConnectionState;
import io.nexusd.client.NexusdClient;
import java.util.Map;

/** The health of the client, without the types of Spring Boot, which differ between its versions. */
record ClientHealth(String status, Map<String, Object> details) {
    static ClientHealth of(NexusdClient client, Listeners listeners) {
        ConnectionState connection = client.connection();
        Map<String, String> failures = listeners.failures();
        if (!connection.isConnected()) {
            return new ClientHealth("DOWN", Map.of("daemon", connection.daemon(), "reason", connection.reason()));
        }
        return failures.isEmpty()
                ? new ClientHealth("UP", Map.of("daemon", connection.daemon()))
                : new ClientHealth("DOWN", Map.of("daemon", connection.daemon(), "endedListeners", failures));
    }
}
