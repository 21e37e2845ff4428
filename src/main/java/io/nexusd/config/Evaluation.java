package io.nexusd.config;

import io.nexusd.config.keys.CrossRules;
import io.nexusd.config.keys.DiscoveryKeys;
import io.nexusd.config.keys.JobKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Values;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.security.SecurityLoader;
import io.nexusd.config.source.ConfigSources;
import io.nexusd.config.source.Layers;
import io.nexusd.config.source.Problem;
import io.nexusd.config.source.RawValue;
import io.nexusd.config.source.Snapshot;
import io.nexusd.config.source.StatefulSetPeers;
import io.nexusd.security.SecuritySettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluates the sources of the daemon's configuration. */
public final class Evaluation {
    /**
     * A valid configuration, or at least one problem.
     *
     * @param warnings entries that are ignored
     */
    record Result(Optional<EffectiveConfig> config, List<Problem> problems, List<Problem> warnings) {
        static Result failed(Problem problem) {
            return new Result(Optional.empty(), List.of(problem), List.of());
        }
    }

    private final ConfigSources sources;
    private final Layers layers;

    private Evaluation(ConfigSources sources, Snapshot snapshot) {
        this.sources = sources;
        layers = new Layers(Keys.TABLE, sources, snapshot);
    }

    /**
     * Evaluates all sources.
     *
     * @param inForce what is in force until now: a certificate that expires while the node runs does not prevent other changes
     */
    static Result evaluate(ConfigSources sources, Snapshot snapshot, SecuritySettings inForce) {
        Evaluation evaluation = new Evaluation(sources, snapshot);
        Values values = evaluation.values();
        Layers layers = evaluation.layers;
        layers.add(CrossRules.check(values));
        layers.add(JobKeys.problemsOfRetries(values));
        List<Problem> warnings = new ArrayList<>(layers.warnings());
        MemoryPlan.warning(values).ifPresent(warnings::add);
        warnings.addAll(CrossRules.warnings(values));
        warnings.addAll(JobKeys.warningsOfGroups(values));
        if (values.isComplete()) {
            SecurityLoader.Result security = SecurityLoader.load(values, snapshot.named(), inForce);
            layers.add(security.problems());
            warnings.addAll(security.warnings());
            if (layers.problems().isEmpty()) {
                EffectiveConfig config = EffectiveConfig.of(sources, values, snapshot, security.settings());
                return new Result(Optional.of(config), List.of(), warnings);
            }
        }
        return new Result(Optional.empty(), layers.problems(), warnings);
    }

    /** Returns the paths of the files that the valid values of keys name. */
    public static List<String> namedFiles(ConfigSources sources, Snapshot files) {
        return SecurityKeys.paths(validValues(sources, files));
    }

    /** Returns the values that are valid by themselves, whatever else is wrong. */
    public static Values validValues(ConfigSources sources, Snapshot files) {
        return new Evaluation(sources, files).values();
    }

    private Values values() {
        Map<Key<?>, Value<?>> byKey =
                layers.values(key -> key == Keys.NODE_NAME ? HostName.find(sources.environment()) : key.defaultText());
        Value<?> meshPort = byKey.get(Keys.MESH_PORT);
        if (meshPort != null) {
            statefulSetPeers((Integer) meshPort.value())
                    .ifPresent(peers -> byKey.put(DiscoveryKeys.PEERS_STATIC, peers));
        }
        return DerivedDefaults.addTo(
                new Values(Keys.TABLE, byKey),
                layers,
                new DefaultDirectory(sources.environment(), DefaultDirectory.MOUNTS));
    }

    /** Derives peers.static from the variables of a StatefulSet, unless a source with higher precedence sets the key. */
    private Optional<Value<?>> statefulSetPeers(int meshPort) {
        boolean fromEnvironment = isSet(sources.environment(), StatefulSetPeers.REPLICA_COUNT);
        if (layers.isSetIn(fromEnvironment ? 2 : 3, DiscoveryKeys.PEERS_STATIC)) {
            return Optional.empty();
        }
        return StatefulSetPeers.of(this::statefulSetVariable, meshPort).flatMap(result -> {
            layers.add(result.problems());
            return DiscoveryKeys.PEERS_STATIC
                    .type()
                    .parse(result.peers())
                    .value()
                    .map(peers ->
                            new Value<>(peers, DiscoveryKeys.PEERS_STATIC.type().text(peers), result.source()));
        });
    }

    private RawValue statefulSetVariable(String name) {
        boolean fromFile = !isSet(sources.environment(), name) && isSet(layers.valueFiles(), name);
        String text = (fromFile ? layers.valueFiles() : sources.environment()).getOrDefault(name, "");
        return RawValue.of(name, text.strip(), fromFile ? "file " + layers.pathOf(name) : "environment " + name);
    }

    private static boolean isSet(Map<String, String> texts, String name) {
        return !texts.getOrDefault(name, "").isBlank();
    }
}
