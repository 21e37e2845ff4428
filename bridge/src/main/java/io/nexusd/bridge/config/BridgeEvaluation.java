package io.nexusd.bridge.config;

import io.nexusd.bridge.config.BridgeKeys.EngineKeys;
import io.nexusd.bridge.config.BridgeKeys.RouteKeys;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.Admin;
import io.nexusd.bridge.model.BridgeSettings.Daemon;
import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.EngineSettings;
import io.nexusd.bridge.model.BridgeSettings.EngineType;
import io.nexusd.bridge.model.BridgeSettings.Identity;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.Naming;
import io.nexusd.bridge.model.RecordKey;
import io.nexusd.bridge.model.TopicRule;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.StructuredTypes.RawRule;
import io.nexusd.config.schema.ValueType;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.config.schema.Values;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.source.ConfigSources;
import io.nexusd.config.source.Layers;
import io.nexusd.config.source.Problem;
import io.nexusd.config.source.Snapshot;
import io.nexusd.config.source.YamlTree;
import io.nexusd.model.FilterHint;
import io.nexusd.model.Settings;
import io.nexusd.model.Topic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Evaluates the sources of the bridge's configuration. */
final class BridgeEvaluation {
    /**
     * A valid configuration, or at least one problem.
     *
     * @param warnings entries that are ignored
     */
    record Result(Optional<BridgeConfig> config, List<Problem> problems, List<Problem> warnings) {
        static Result failed(Problem problem) {
            return new Result(Optional.empty(), List.of(problem), List.of());
        }
    }

    private static final Pattern TABLE = Pattern.compile("[A-Za-z0-9._-]+");

    private final BridgeKeys keys;
    private final Layers layers;
    private final Values values;
    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> hints = new ArrayList<>();

    private BridgeEvaluation(ConfigSources sources, Snapshot snapshot) {
        keys = new BridgeKeys(names(snapshot, BridgeKeys.ENGINES), names(snapshot, BridgeKeys.ROUTES));
        layers = new Layers(keys.table(), sources, snapshot);
        values = new Values(keys.table(), layers.values(Key::defaultText));
    }

    static Result evaluate(ConfigSources sources, Snapshot snapshot) {
        BridgeEvaluation evaluation = new BridgeEvaluation(sources, snapshot);
        Layers layers = evaluation.layers;
        if (evaluation.values.isComplete()) {
            BridgeSettings settings = evaluation.settings();
            layers.add(evaluation.problems);
            if (layers.problems().isEmpty()) {
                BridgeConfig config = new BridgeConfig(sources, evaluation.values, settings, snapshot);
                return new Result(
                        Optional.of(config),
                        List.of(),
                        Stream.concat(layers.warnings().stream(), evaluation.hints.stream())
                                .toList());
            }
        }
        return new Result(Optional.empty(), layers.problems(), layers.warnings());
    }

    private Set<String> names(Snapshot snapshot, String section) {
        Set<String> names = new LinkedHashSet<>();
        snapshot.yaml().forEach(file -> names.addAll(YamlTree.names(file.text(), section)));
        ValueType<String> name = ValueTypes.name();
        names.removeIf(text -> {
            boolean invalid = name.parse(text).value().isEmpty();
            if (invalid) {
                problems.add(new Problem(section, text, "", "is not a name; use " + name.rule()));
            }
            return invalid;
        });
        return names;
    }

    private BridgeSettings settings() {
        Map<String, EngineSettings> engines = new LinkedHashMap<>();
        keys.engines().forEach(engine -> engines.put(engine.name(), engine(engine)));
        Map<String, RouteSettings> routes = new LinkedHashMap<>();
        keys.routes().forEach(route -> routes.put(route.name(), route(route, engines)));
        return new BridgeSettings(
                new Identity(
                        values.get(BridgeKeys.NAME),
                        values.get(BridgeKeys.CLUSTER),
                        values.get(BridgeKeys.DRAIN_TIMEOUT_MS)),
                daemon(),
                new Admin(
                        values.get(BridgeKeys.ADMIN_BIND),
                        values.get(BridgeKeys.ADMIN_PORT),
                        values.get(BridgeKeys.ADMIN_HOST_NAMES)),
                new Settings.Log(values.get(BridgeKeys.LOG_LEVEL), values.get(BridgeKeys.LOG_FORMAT)),
                engines,
                routes);
    }

    private Daemon daemon() {
        if (values.get(BridgeKeys.DAEMON_ADDRESSES).isEmpty()) {
            problem(BridgeKeys.DAEMON_ADDRESSES, "has no address; write host:port");
        }
        pair(BridgeKeys.DAEMON_CERT, BridgeKeys.DAEMON_KEY);
        return new Daemon(
                values.get(BridgeKeys.DAEMON_ADDRESSES),
                values.get(BridgeKeys.DAEMON_TLS),
                values.get(BridgeKeys.DAEMON_CA),
                values.get(BridgeKeys.DAEMON_CERT),
                values.get(BridgeKeys.DAEMON_KEY),
                values.get(BridgeKeys.DAEMON_TOKEN_FILE),
                values.get(BridgeKeys.DAEMON_MAX_PAYLOAD_BYTES));
    }

    private EngineSettings engine(EngineKeys engine) {
        if (values.get(engine.servers()).isEmpty()) {
            problem(engine.servers(), "has no server; write host:port");
        }
        pair(engine.cert(), engine.key());
        if (values.get(engine.type()) == EngineType.KAFKA) {
            checkKafka(engine);
        }
        return new EngineSettings(
                engine.name(),
                values.get(engine.type()),
                values.get(engine.servers()),
                values.get(engine.tls())
                        || !values.get(engine.ca()).isEmpty()
                        || !values.get(engine.cert()).isEmpty(),
                values.get(engine.ca()),
                values.get(engine.cert()),
                values.get(engine.key()),
                values.get(engine.user()),
                values.get(engine.passwordFile()),
                values.get(engine.saslMechanism()),
                values.get(engine.credentials()),
                values.get(engine.options()));
    }

    private void checkKafka(EngineKeys engine) {
        if (values.byKey().get(engine.servers()).source().equals(Layers.DEFAULT)) {
            problem(engine.servers(), "is the default for NATS; write host:port of a Kafka broker");
        }
        if (!values.get(engine.credentials()).isEmpty()) {
            problem(engine.credentials(), "is for NATS only; use user and password-file for Kafka");
        }
        pair(engine.user(), engine.passwordFile());
    }

    private RouteSettings route(RouteKeys route, Map<String, EngineSettings> engines) {
        Direction direction = values.get(route.direction());
        String engine = values.get(route.engine());
        if (engine.isEmpty() && engines.size() == 1) {
            engine = engines.keySet().iterator().next();
        } else if (!engines.containsKey(engine)) {
            problem(route.engine(), "is not the name of an engine; there are " + engines.keySet());
        }
        String deadLetter = values.get(route.deadLetter());
        if (direction != Direction.SOURCE && !deadLetter.isEmpty()) {
            Topic.problemWithTopic(deadLetter).ifPresent(problem -> problem(route.deadLetter(), problem));
        }
        List<RawRule> rules = values.get(route.topics());
        if (direction == Direction.RETAINED) {
            checkRetained(route);
            boolean isBucket =
                    engines.containsKey(engine) && engines.get(engine).type() == EngineType.NATS;
            rules = rules.stream().map(rule -> tableRule(rule, isBucket)).toList();
        }
        return new RouteSettings(
                route.name(),
                direction,
                engine,
                rules(route, rules, direction),
                values.get(route.key()),
                values.get(route.group()),
                deadLetter,
                values.get(route.maxHops()),
                values.get(route.start()),
                values.get(route.windowMessages()),
                values.get(route.windowBytes()));
    }

    private void checkRetained(RouteKeys route) {
        List<String> tables = values.get(route.topics()).stream()
                .map(RawRule::to)
                .filter(to -> !to.isEmpty())
                .distinct()
                .toList();
        if (tables.size() != 1 || !TABLE.matcher(tables.get(0)).matches()) {
            problem(
                    route.topics(),
                    "needs one target for all rules with direction retained: the name of a key-value bucket or of a"
                            + " compacted topic, without placeholders");
        }
        if (!values.get(route.key()).equals(RecordKey.BY_TOPIC)) {
            problem(route.key(), "must be topic with direction retained: messages are restored by it");
        }
        if (!values.get(route.group()).isEmpty()) {
            problem(route.group(), "is not possible with direction retained: every bridge needs all messages");
        }
    }

    /** The subjects of a bucket have the key at their end. */
    private static RawRule tableRule(RawRule rule, boolean isBucket) {
        return isBucket && !rule.to().isEmpty() ? new RawRule(rule.from(), "$KV." + rule.to() + ".{key}") : rule;
    }

    private List<TopicRule> rules(RouteKeys route, List<RawRule> raws, Direction direction) {
        List<TopicRule> rules = new ArrayList<>();
        Naming source = direction == Direction.SOURCE ? Naming.ENGINE : Naming.TOPIC;
        for (RawRule raw : raws) {
            try {
                rules.add(TopicRule.of(source, raw.from(), raw.to()));
                hint(source, raw.from())
                        .ifPresent(hint -> hints.add(new Problem(
                                route.topics().path(),
                                raw.from(),
                                values.byKey().get(route.topics()).source(),
                                hint)));
            } catch (IllegalArgumentException e) {
                problem(
                        route.topics(),
                        "has an invalid rule: " + e.getMessage()
                                + hint(source, raw.from())
                                        .map(hint -> "; " + hint)
                                        .orElse(""));
            }
        }
        if (raws.isEmpty()) {
            problem(route.topics(), "has no rule; write '- from: FILTER' and 'to: NAME' below it");
        }
        return rules;
    }

    private static Optional<String> hint(Naming naming, String from) {
        return naming == Naming.TOPIC ? FilterHint.of(from) : FilterHint.ofSubject(from);
    }

    private void pair(Key<String> cert, Key<String> key) {
        if (values.get(cert).isEmpty() != values.get(key).isEmpty()) {
            boolean lacksKey = values.get(key).isEmpty();
            problem(lacksKey ? key : cert, "is needed together with " + (lacksKey ? cert : key).path());
        }
    }

    private void problem(Key<?> key, String rule) {
        Value<?> value = values.byKey().get(key);
        problems.add(new Problem(key.path(), value.text(), value.source(), rule));
    }
}
