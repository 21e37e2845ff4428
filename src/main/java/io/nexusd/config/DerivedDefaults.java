package io.nexusd.config;

import io.nexusd.config.keys.DataKeys;
import io.nexusd.config.keys.DiscoveryKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.MqttKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Values;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.source.Layers;
import io.nexusd.model.Endpoint;
import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings;
import java.util.HashMap;
import java.util.Map;

/** The defaults that depend on other keys: which hosts can reach a node, and where it keeps its data. */
final class DerivedDefaults {
    private static final String ALL_ADDRESSES = "0.0.0.0";

    private DerivedDefaults() {}

    /** Returns the values with these defaults. Values that lack a key belong to an invalid configuration, and stay as they are. */
    static Values addTo(Values values, Layers layers, DefaultDirectory directory) {
        if (!values.isComplete()) {
            return values;
        }
        Map<Key<?>, Value<?>> byKey = new HashMap<>(values.byKey());
        // Other software sets CLUSTER_ID and POD_IP too, so they do not say that the operator wants a mesh.
        Value<String> advertised = layers.ownValue(Keys.NODE_ADVERTISE).orElse(new Value<>("", "", Layers.DEFAULT));
        boolean isBoundToHost = isSet(byKey.get(Keys.MESH_BIND)) && IpAddress.isLoopback(values.get(Keys.MESH_BIND));
        boolean isNamed = layers.ownValue(Keys.CLUSTER_ID).isPresent();
        if ((isNamed && !isBoundToHost) || namesAnotherHost(values, advertised.value())) {
            derive(byKey, Keys.MESH_BIND, ALL_ADDRESSES);
            derive(byKey, DiscoveryKeys.MULTICAST_INTERFACE, Settings.Multicast.ALL_INTERFACES);
        } else if (!isSet(byKey.get(Keys.MESH_BIND))) {
            // A private node does not listen at POD_IP, so the nodes of its host could not dial it there.
            byKey.put(Keys.NODE_ADVERTISE, advertised);
        }
        derive(byKey, MqttKeys.BIND, values.get(Keys.APP_BIND));
        if (!isSet(byKey.get(DataKeys.DIR))) {
            derive(
                    byKey,
                    DataKeys.DIR,
                    values.get(Keys.NODE_ROLE) == Settings.Role.SIDECAR
                            ? Settings.Data.MEMORY
                            : directory.of(values.get(Keys.CLUSTER_ID), values.get(Keys.APP_PORT)));
        }
        return new Values(values.keys(), byKey);
    }

    /** Whether the operator has named something of the mesh that lies beyond this host. */
    private static boolean namesAnotherHost(Values values, String advertised) {
        return !(advertised.isEmpty() || IpAddress.isLoopback(advertised))
                || !values.get(DiscoveryKeys.PEERS_STATIC).stream()
                        .map(Endpoint::host)
                        .allMatch(IpAddress::isLoopback)
                || !values.get(DiscoveryKeys.PEERS_DNS).isEmpty()
                || !Settings.Multicast.isLoopback(values.get(DiscoveryKeys.MULTICAST_INTERFACE));
    }

    private static void derive(Map<Key<?>, Value<?>> byKey, Key<String> key, String text) {
        if (!isSet(byKey.get(key))) {
            byKey.put(key, new Value<>(text, text, Layers.DEFAULT));
        }
    }

    static boolean isSet(Value<?> value) {
        return !value.source().equals(Layers.DEFAULT);
    }
}
