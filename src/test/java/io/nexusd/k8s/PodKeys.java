package io.nexusd.k8s;

import io.nexusd.config.KeyValues;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** New values for the keys of a pod, and the keys that its ConfigMap cannot change. */
final class PodKeys {
    static final Map<String, String> PORTS = Map.of("mesh.port", "5771", "app.port", "5772", "admin.port", "9190");

    /** Keys that need files or directories which the manifests of the base do not mount. {@link TlsOverlaysPodIT} and others change them. */
    private static final Pattern NEED_VOLUMES =
            Pattern.compile("(tls|auth|acl)\\..*|(mesh|app|admin)\\.tls\\..*|discovery\\.(keys|verify)|app\\.socket.*");

    private PodKeys() {}

    static boolean needsVolume(String key) {
        return NEED_VOLUMES.matcher(key).matches();
    }

    /** New values with which the pods can still reach each other. */
    static Map<String, String> fitting() {
        Map<String, String> fitting = new HashMap<>(PORTS);
        List.of("mesh.bind", "app.bind", "admin.bind").forEach(key -> fitting.put(key, "::"));
        fitting.put("discovery.multicast.interface", "eth0");
        // One pod by its name as well, and a name that does not exist.
        fitting.put("peers.static", "nexusd-0.nexusd-headless:5671,nobody.nexusd-headless:5671");
        fitting.put("peers.dns", "nexusd-headless:5671,nexusd-headless:" + PORTS.get("mesh.port"));
        // Long enough that nothing expires while links are dialed again.
        fitting.put("delivery.default-message-ttl-ms", "60000");
        fitting.put("log.level", "DEBUG");
        return fitting;
    }

    /** The values of these keys in the manifest or by default. */
    static Map<String, String> back(Set<String> keys, Map<String, String> usual) {
        Map<String, String> values = new LinkedHashMap<>();
        keys.forEach(key -> values.put(key, usual.getOrDefault(key, KeyValues.defaultText(key))));
        return values;
    }

    /** Keys that are set by the environment of the pod, which overrides its files. */
    static Set<String> setByThePodSpec(TestDaemon daemon) {
        Set<String> keys = new TreeSet<>();
        LiveFile.shown(daemon).getJsonObject("keys").forEach(key -> {
            if (((JsonObject) key.getValue()).getString("source").startsWith("environment")) {
                keys.add(key.getKey());
            }
        });
        return keys;
    }
}
