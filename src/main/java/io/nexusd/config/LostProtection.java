package io.nexusd.config;

import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.source.Problem;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.TlsSettings;
import java.util.ArrayList;
import java.util.List;

/** Keeps a running node from admitting more callers because a line is missing, as in a file that is half written. */
final class LostProtection {
    /** The default of each is its weakest value. */
    private static final List<Key<?>> PROTECTIONS = List.of(
            SecurityKeys.AUTH_REQUIRED,
            SecurityKeys.ACL_FILE,
            SecurityKeys.ADMIN_AUTH,
            SecurityKeys.MESH_TLS_MODE,
            SecurityKeys.APP_TLS_MODE,
            SecurityKeys.ADMIN_TLS_MODE,
            SecurityKeys.DISCOVERY_KEYS);

    private LostProtection() {}

    /** Returns a problem for each protection that a reload would end by a default. */
    static List<Problem> problems(EffectiveConfig inForce, EffectiveConfig next) {
        return protections(next.security().tls()).stream()
                .filter(key -> !inForce.isDefault(key) && !DerivedDefaults.isSet(next.value(key)))
                .map(key -> new Problem(
                        key.path(),
                        inForce.shown(key),
                        "",
                        "is no longer set, so this node would lose that protection; set it again, or write '"
                                + key.path() + ": " + (key.defaultText().isEmpty() ? "\"\"" : key.defaultText())
                                + "' to turn it off"))
                .toList();
    }

    /** Limits of certificates protect nothing without TLS. */
    private static List<Key<?>> protections(TlsSettings tls) {
        List<Key<?>> keys = new ArrayList<>(PROTECTIONS);
        if (tls.mesh() != TlsMode.OFF) {
            keys.addAll(List.of(SecurityKeys.MESH_TLS_PEERS, SecurityKeys.MESH_TLS_SIDECARS));
        }
        if (!tls.isOff()) {
            keys.add(SecurityKeys.TLS_DENIED);
        }
        return keys;
    }
}
