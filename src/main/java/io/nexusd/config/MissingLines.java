package io.nexusd.config;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.source.Problem;
import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.TlsSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a reload from changing anything essential because a line is missing, as in a file that is half written. Outside its mesh, a node
 * would run jobs that the other servers run too. Without a protection, it would admit more callers.
 */
final class MissingLines {
    /** The default of each is its weakest value. */
    private static final List<Key<?>> PROTECTIONS = List.of(
            SecurityKeys.AUTH_REQUIRED,
            SecurityKeys.ACL_FILE,
            SecurityKeys.ADMIN_AUTH,
            SecurityKeys.MESH_TLS_MODE,
            SecurityKeys.APP_TLS_MODE,
            SecurityKeys.ADMIN_TLS_MODE,
            SecurityKeys.DISCOVERY_KEYS);

    /**
     * A key that must not change by a default.
     *
     * @param harm what the default would do, and how to keep the value
     * @param intent what an operator achieves who writes the default
     */
    private record Essential(Key<?> key, String harm, String intent) {}

    private MissingLines() {}

    /** Returns a problem for each essential key that a reload would change by a default. */
    static List<Problem> problems(EffectiveConfig inForce, EffectiveConfig next) {
        List<Problem> problems = new ArrayList<>();
        for (Essential essential : essentials(inForce, next)) {
            Key<?> key = essential.key();
            String text = next.value(key).text();
            if (!DerivedDefaults.isSet(next.value(key))
                    && !text.equals(inForce.value(key).text())) {
                String line = key.path() + ": " + (text.isEmpty() ? "\"\"" : text);
                problems.add(new Problem(
                        key.path(),
                        inForce.shown(key),
                        "",
                        essential.harm() + ", or write '" + line + "' to " + essential.intent()));
            }
        }
        return problems;
    }

    private static List<Essential> essentials(EffectiveConfig inForce, EffectiveConfig next) {
        List<Essential> essentials = new ArrayList<>();
        essentials.add(new Essential(
                Keys.CLUSTER_ID,
                "is no longer set, so this node would leave its cluster; set it again",
                "change the cluster"));
        if (isPrivate(next) && !isPrivate(inForce)) {
            essentials.add(new Essential(
                    Keys.MESH_BIND,
                    "would close to other hosts, because the mesh no longer has a name, a peer or an advertised address;"
                            + " set cluster.id",
                    "stay on this host"));
        }
        for (Key<?> key : protections(next.security().tls())) {
            essentials.add(new Essential(
                    key, "is no longer set, so this node would lose that protection; set it again", "turn it off"));
        }
        return essentials;
    }

    private static boolean isPrivate(EffectiveConfig config) {
        return IpAddress.isLoopback(config.value(Keys.MESH_BIND).text());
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
