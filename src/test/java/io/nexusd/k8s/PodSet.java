package io.nexusd.k8s;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.nexusd.k8s.cluster.Kube;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/** The StatefulSet of the manifests on a real cluster of one node, for a test that runs on that node. Closing deletes its namespace. */
final class PodSet implements AutoCloseable {
    static final Duration SOON = Duration.ofMinutes(2);

    private static final JsonMapper JSON = new JsonMapper();

    private final Kube kube;
    private final List<RunningPod> pods = new ArrayList<>();
    private ConfigMap config;
    private int syncs;

    PodSet() {
        try {
            kube = new Kube("nexusd");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        kube.run("kubectl create namespace $namespace --save-config");
    }

    /** Applies objects, and waits until the running pods have the files of the ConfigMap. */
    void apply(Manifests manifests) {
        manifests.all(ConfigMap.class).stream().findFirst().ifPresent(map -> config = map);
        send("apply", manifests.objects());
    }

    void edit(UnaryOperator<ConfigMap> change) {
        config = change.apply(config);
        send("replace", List.of(config));
    }

    void editYaml(UnaryOperator<String> change) {
        edit(old -> ConfigMaps.withText(old, "nexusd.yaml", change));
    }

    private void send(String verb, List<HasMetadata> objects) {
        Path file = TestDaemon.logDirectory().resolve("objects.json");
        JSON.writeValue(file, Map.of("apiVersion", "v1", "kind", "List", "items", objects));
        kube.run("sed 's|\"image\":\"[^\"]*\"|\"image\":\"" + Kube.IMAGE + "\"|g' '" + file + "' | kubectl " + verb
                + " -f -");
        if (!pods.isEmpty()) {
            // A change of a pod makes the kubelet update its volumes now instead of within a minute.
            kube.run("kubectl annotate pods --all --overwrite sync=" + ++syncs);
            await("the files of the ConfigMap")
                    .atMost(SOON)
                    .until(() -> pods.stream().allMatch(pod -> pod.hasFiles(ConfigMaps.files(config))));
        }
    }

    ConfigMap configMap() {
        return config;
    }

    void scale(int count) {
        kube.run("kubectl scale statefulset nexusd --replicas=" + count);
    }

    /** Waits until there are this many pods, all ready. */
    List<RunningPod> awaitReady(int count) {
        kube.awaitPods("nexusd", count);
        while (pods.size() < count) {
            pods.add(new RunningPod(kube, "nexusd-" + pods.size()));
        }
        pods.forEach(RunningPod::attach);
        return pods;
    }

    List<RunningPod> pods() {
        return pods;
    }

    List<TestDaemon> daemons() {
        return pods.stream().map(RunningPod::daemon).toList();
    }

    /** The names of the pods to which a Service leads. */
    List<String> endpoints(String service) {
        return List.of(kube.run("kubectl get endpointslices -l kubernetes.io/service-name=" + service
                        + " -o jsonpath='{.items[*].endpoints[?(@.conditions.ready==true)].targetRef.name}'")
                .strip()
                .split(" ", -1));
    }

    /** Filters the packets of the pods by the NetworkPolicies, which the network plugin of a small cluster ignores. */
    void enforcePolicies(Manifests manifests) {
        var template = manifests.the(StatefulSet.class).getSpec().getTemplate();
        Map<String, String> labels = template.getMetadata().getLabels();
        Map<String, Integer> ports = new HashMap<>();
        template.getSpec()
                .getContainers()
                .get(0)
                .getPorts()
                .forEach(port -> ports.put(port.getName(), port.getContainerPort()));
        String rules = Policies.rules(
                manifests.all(NetworkPolicy.class),
                labels,
                selector -> Policies.matches(selector, labels)
                        ? pods.stream().map(RunningPod::address).toList()
                        : List.of(),
                port -> port.getIntVal() == null ? ports.get(port.getStrVal()) : port.getIntVal());
        pods.forEach(pod -> pod.filter(rules));
    }

    @Override
    public void close() {
        pods.forEach(RunningPod::detach);
        try {
            kube.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
