package io.nexusd.config.source;

import io.nexusd.config.schema.Hosts;
import io.nexusd.config.schema.ParseResult;
import io.nexusd.config.schema.PeerListTypes;
import io.nexusd.config.schema.ValueType;
import io.nexusd.config.schema.ValueTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Derives the static peers of a StatefulSet, {@code <set>-<i>.<service>:<mesh port>}, from the replica count, the name of the pod and
 * the headless Service. All three variables have to be set, since a deployment may set one of them for another purpose.
 */
public final class StatefulSetPeers {
    public static final String REPLICA_COUNT = "REPLICA_COUNT";
    static final String SERVICE_NAME = "SERVICE_NAME";
    static final String POD_NAME = "POD_NAME";
    static final Set<String> NAMES = Set.of(REPLICA_COUNT, SERVICE_NAME, POD_NAME);

    private static final Pattern POD = Pattern.compile("(.+)-[0-9]+");
    private static final ValueType<Integer> COUNT = ValueTypes.integer(1, PeerListTypes.MAX_ENDPOINTS);

    /** The list as text, or the problems. */
    public record Result(String peers, String source, List<Problem> problems) {}

    private StatefulSetPeers() {}

    /**
     * Builds the list.
     *
     * @param lookup returns the value of one of {@link #NAMES}, with an empty text if it is not set
     * @param meshPort the mesh port of every pod
     */
    public static Optional<Result> of(Function<String, RawValue> lookup, int meshPort) {
        RawValue count = lookup.apply(REPLICA_COUNT);
        RawValue service = lookup.apply(SERVICE_NAME);
        RawValue pod = lookup.apply(POD_NAME);
        if (Stream.of(count, service, pod).anyMatch(raw -> raw.text().isEmpty())) {
            return Optional.empty();
        }
        List<Problem> problems = new ArrayList<>();
        String remedy = " to derive the static peers, or set peers.static or peers.dns";
        ParseResult<Integer> replicas = COUNT.parse(count.text());
        if (replicas.value().isEmpty()) {
            problems.add(count.problem(replicas.problem() + "; must be " + COUNT.rule() + remedy));
        }
        Matcher matcher = POD.matcher(pod.text());
        if (!matcher.matches()) {
            problems.add(
                    pod.problem("has no ordinal; must be the name of a StatefulSet's pod, such as nexusd-0," + remedy));
        }
        String domain = service.text().replaceFirst("\\.$", "");
        if (!Hosts.isHost(domain)) {
            problems.add(service.problem("is not a host name; must be the name of the headless Service" + remedy));
        }
        if (meshPort == 0) {
            problems.add(count.problem("mesh.port is 0 (any free port); set a fixed one" + remedy));
        }
        String peers =
                problems.isEmpty() ? list(matcher.group(1), replicas.value().orElseThrow(), domain, meshPort) : "";
        String source = Stream.of(service, pod)
                .map(raw -> raw.source().replaceFirst("^environment ", ""))
                .collect(Collectors.joining(", ", count.source() + ", ", ""));
        return Optional.of(new Result(peers, source, problems));
    }

    private static String list(String set, int replicas, String domain, int meshPort) {
        return IntStream.range(0, replicas)
                .mapToObj(i -> set + "-" + i + "." + domain + ":" + meshPort)
                .collect(Collectors.joining(","));
    }
}
