package io.nexusd.core.session.registry;

import io.nexusd.model.BoundedMap;
import io.nexusd.proto.notes.Wire.CallOutcome.Presence;
import io.nexusd.security.Caller;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Finds sessions for calls that other nodes forward. A key is the hash code of the id, which makes the search cheap, and a digest of id and
 * principal. It hides the id, which is enough to end a subscription, from those who can read an unencrypted link.
 */
public final class SessionKeys {
    private static final int MAX_REMEMBERED = 10_000;

    /** A subscription as its application names it. */
    public record Name(Caller caller, String id) {}

    private final SessionRegistry registry;
    private final Map<String, Name> found = BoundedMap.leastRecentlyUsed(MAX_REMEMBERED);

    public SessionKeys(SessionRegistry registry) {
        this.registry = registry;
    }

    public static String of(Caller caller, String id) {
        return id.hashCode() + ":" + digest(caller, id);
    }

    /** A digest, because an id is enough to end a subscription, and links may be unencrypted. */
    public static String digest(Caller caller, String id) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest((id + "\n" + caller.principal()).getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    public Presence presence(Caller caller, String id) {
        Session session = registry.get(caller, id);
        if (session == null) {
            return Presence.ABSENT;
        }
        return session.isAway() ? Presence.KEPT : Presence.STREAMING;
    }

    public boolean wasResumedAfter(Caller caller, String id, long atNs) {
        Session session = registry.get(caller, id);
        return session != null && session.wasResumedAfter(atNs);
    }

    /** Returns the subscription of a key, which may have ended since. */
    public Optional<Name> find(String key) {
        return Optional.ofNullable(found.computeIfAbsent(key, this::search));
    }

    private Name search(String key) {
        int hash;
        try {
            hash = Integer.parseInt(key.substring(0, Math.max(0, key.indexOf(':'))));
        } catch (NumberFormatException e) {
            return null;
        }
        for (Session session : registry.all()) {
            if (session.id().hashCode() == hash
                    && of(session.caller(), session.id()).equals(key)) {
                return new Name(session.caller(), session.id());
            }
        }
        return null;
    }
}
