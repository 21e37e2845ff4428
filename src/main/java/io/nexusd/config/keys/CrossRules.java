package io.nexusd.config.keys;

import io.nexusd.config.schema.Hosts;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Values;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.source.Problem;
import io.nexusd.model.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Rules that involve several keys. A rule is skipped if one of its keys has no valid value. */
public final class CrossRules {
    private CrossRules() {}

    public static List<Problem> check(Values values) {
        List<Problem> problems = new ArrayList<>();
        Optional<Value<Integer>> beacon = values.find(DiscoveryKeys.BEACON_INTERVAL_MS);
        Optional<Value<Integer>> timeout = values.find(DiscoveryKeys.PEER_TIMEOUT_MS);
        if (beacon.isPresent()
                && timeout.isPresent()
                && timeout.get().value() <= beacon.get().value()) {
            problems.add(contradiction(
                    DiscoveryKeys.PEER_TIMEOUT_MS,
                    timeout.get(),
                    "must be greater than",
                    DiscoveryKeys.BEACON_INTERVAL_MS,
                    beacon.get()));
        }
        Optional<Value<Integer>> first = values.find(DiscoveryKeys.PEERS_RETRY_INTERVAL_MS);
        Optional<Value<Integer>> longest = values.find(DiscoveryKeys.PEERS_RETRY_MAX_INTERVAL_MS);
        if (first.isPresent()
                && longest.isPresent()
                && longest.get().value() < first.get().value()) {
            problems.add(contradiction(
                    DiscoveryKeys.PEERS_RETRY_MAX_INTERVAL_MS,
                    longest.get(),
                    "must be at least",
                    DiscoveryKeys.PEERS_RETRY_INTERVAL_MS,
                    first.get()));
        }
        samePort(values, problems, Keys.APP_BIND, Keys.APP_PORT, Keys.MESH_BIND, Keys.MESH_PORT);
        samePort(values, problems, Keys.ADMIN_BIND, Keys.ADMIN_PORT, Keys.MESH_BIND, Keys.MESH_PORT);
        samePort(values, problems, Keys.ADMIN_BIND, Keys.ADMIN_PORT, Keys.APP_BIND, Keys.APP_PORT);
        samePort(values, problems, MqttKeys.BIND, MqttKeys.PORT, Keys.MESH_BIND, Keys.MESH_PORT);
        samePort(values, problems, MqttKeys.BIND, MqttKeys.PORT, Keys.APP_BIND, Keys.APP_PORT);
        samePort(values, problems, MqttKeys.BIND, MqttKeys.PORT, Keys.ADMIN_BIND, Keys.ADMIN_PORT);
        return problems;
    }

    /** The warnings for keys that others leave without effect, and for values that are probably mistakes. */
    public static List<Problem> warnings(Values values) {
        return Stream.of(overruledStandby(values), missingDirectory(values))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Problem> missingDirectory(Values values) {
        boolean hasNone = values.find(DataKeys.DIR)
                .filter(dir -> dir.value().isEmpty() || dir.value().equals(Settings.Data.MEMORY))
                .isPresent();
        return values.find(DataKeys.OUTLIVES_HOST)
                .filter(outlives -> outlives.value() && hasNone)
                .map(outlives -> new Problem(
                        DataKeys.OUTLIVES_HOST.path(),
                        outlives.text(),
                        outlives.source(),
                        "has no effect, so remove it or set data.dir"));
    }

    private static Optional<Problem> overruledStandby(Values values) {
        return values.find(JobKeys.MIN_COPIES)
                .filter(copies -> copies.value() > 1)
                .flatMap(copies -> values.find(JobKeys.STANDBY)
                        .filter(standby -> !standby.value())
                        .map(standby -> contradiction(
                                JobKeys.STANDBY,
                                standby,
                                "has no effect, so remove it or lower",
                                JobKeys.MIN_COPIES,
                                copies)));
    }

    private static void samePort(
            Values values,
            List<Problem> problems,
            Key<String> bind,
            Key<Integer> port,
            Key<String> otherBind,
            Key<Integer> otherPort) {
        Optional<Value<String>> address = values.find(bind);
        Optional<Value<String>> otherAddress = values.find(otherBind);
        Optional<Value<Integer>> number = values.find(port);
        Optional<Value<Integer>> other = values.find(otherPort);
        if (address.isEmpty() || otherAddress.isEmpty() || number.isEmpty() || other.isEmpty()) {
            return;
        }
        boolean same =
                number.get().value().equals(other.get().value()) && number.get().value() != 0;
        if (same && Hosts.overlap(address.get().value(), otherAddress.get().value())) {
            problems.add(contradiction(port, number.get(), "must differ from", otherPort, other.get()));
        }
    }

    private static Problem contradiction(
            Key<?> key, Value<?> value, String relation, Key<?> other, Value<?> otherValue) {
        return new Problem(
                key.path(),
                value.text(),
                value.source(),
                relation + " " + other.path() + ", which is " + otherValue.text() + " (" + otherValue.source() + ")");
    }
}
