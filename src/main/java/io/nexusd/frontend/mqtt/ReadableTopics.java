package io.nexusd.frontend.mqtt;

import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.Caller;

/** Which messages a client may get, whose filters may be wider than its rights. It remembers the last answer. Not thread-safe. */
final class ReadableTopics {
    private Access lastAccess;
    private Caller lastCaller;
    private AccessRules.Rights rights;
    private String lastTopic;
    private boolean isLastAllowed;

    @SuppressWarnings("ReferenceEquality") // Both are replaced when they change, and this runs for each message.
    boolean includes(Access access, Caller caller, String topic) {
        if (!access.hasRules()) {
            return true;
        }
        if (access != lastAccess || caller != lastCaller) {
            lastAccess = access;
            lastCaller = caller;
            rights = access.rights(caller).orElseThrow();
            lastTopic = null;
        }
        if (!topic.equals(lastTopic)) {
            lastTopic = topic;
            isLastAllowed = rights.subscribe(topic, "").allowed();
        }
        return isLastAllowed;
    }
}
