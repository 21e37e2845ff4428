package io.nexusd.model;

import io.nexusd.proto.notes.Wire.Title;

/** Makes and reads the epochs of sessions. */
public final class SessionEpochs {
    /** Begins the key of a subscription with a name. The digests of client ids are hexadecimal. */
    public static final String NAME_PREFIX = "n";

    private SessionEpochs() {}

    public static Title of(String key, String owner, long stamp) {
        return Title.newBuilder().setKey(key).setOwner(owner).setStamp(stamp).build();
    }

    /** Whether it is that of the name of a subscription, and not of an MQTT client id. */
    public static boolean isName(Title epoch) {
        return isName(epoch.getKey());
    }

    public static boolean isName(String key) {
        return key.startsWith(NAME_PREFIX);
    }
}
