package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bridge.model.BridgeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the bridge on Kubernetes: the component of the kustomization, the example in the documentation, and the Helm chart. */
class BridgeComponentTest {
    private static final Path DOCUMENTATION = Path.of("docs/operating/bridges.md");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)```yaml\n# my-nexusd/(\\S+)\n(.*?)```");
    private static final String ENABLED = "bridge: {enabled: true}";

    @TempDir
    static Path overlays;

    private static String plain;
    private static Manifests manifests;

    @BeforeAll
    static void render() throws IOException {
        plain = Manifests.text(overlay("plain", "components: [../k8s/components/bridge]\nresources: [../k8s]\n"));
        manifests = Manifests.parse(plain);
    }

    /** Creates an overlay like one beside {@code k8s}, to which relative paths refer. */
    private static String overlay(String name, String kustomization) throws IOException {
        Path directory = Files.createDirectories(overlays.resolve(name));
        String root =
                directory.toRealPath().relativize(Path.of("k8s").toRealPath()).toString();
        Files.writeString(directory.resolve("kustomization.yaml"), kustomization.replace("../k8s", root));
        return directory.toString();
    }

    @Test
    void shouldAddADeploymentAndLeaveOthersAsTheyAre() {
        Map<String, Map<String, Object>> all = HelmChart.documents(plain);
        Map<String, Map<String, Object>> base = HelmChart.documents(Manifests.text(KustomizationTest.BASE));
        assertThat(all).containsAllEntriesOf(base);
        all.keySet().removeAll(base.keySet());
        assertThat(all)
                .containsOnlyKeys(
                        "ConfigMap nexusd-bridge-config",
                        "Service nexusd-bridge",
                        "Deployment nexusd-bridge",
                        "NetworkPolicy nexusd-bridge");
    }

    @Test
    void shouldOpenItsAdminPortToTheSameCallersAsTheDaemon() {
        NetworkPolicyIngressRule ofDaemon = Manifests.parse(Manifests.text(KustomizationTest.BASE))
                .the(NetworkPolicy.class)
                .getSpec()
                .getIngress()
                .getLast();
        Map<String, String> labels = pod(manifests).getMetadata().getLabels();
        assertThat(manifests.all(NetworkPolicy.class))
                .map(NetworkPolicy::getSpec)
                .filteredOn(policy -> labels.equals(policy.getPodSelector().getMatchLabels()))
                .singleElement()
                .satisfies(policy -> assertThat(policy.getIngress()).containsExactly(ofDaemon));
    }

    @Test
    void shouldRenderTheSameFromTheChart() {
        Map<String, Map<String, Object>> expected = HelmChart.documents(plain);
        expected.remove("Namespace nexusd");
        Map<String, Map<String, Object>> rendered = HelmChart.documents(HelmChart.NEXUSD.template(ENABLED));
        assertThat(rendered.keySet()).isEqualTo(expected.keySet());
        expected.forEach(
                (name, object) -> assertThat(rendered.get(name)).as(name).isEqualTo(object));
    }

    @Test
    void shouldHaveTheRestrictionsOfTheDaemon() {
        PodSpec bridge = pod(manifests).getSpec();
        PodSpec daemon =
                manifests.the(StatefulSet.class).getSpec().getTemplate().getSpec();
        Container container = bridge.getContainers().get(0);
        Container other = daemon.getContainers().get(0);
        // Only the daemon has a claim, whose files that policy is about.
        assertThat(bridge.getSecurityContext())
                .usingRecursiveComparison()
                .ignoringFields("fsGroupChangePolicy")
                .isEqualTo(daemon.getSecurityContext());
        assertThat(container.getSecurityContext()).isEqualTo(other.getSecurityContext());
        assertThat(container.getResources()).isEqualTo(other.getResources());
        assertThat(container.getEnv()).isSubsetOf(other.getEnv());
        assertThat(container.getImage()).isEqualTo(other.getImage());
        assertThat(container.getStartupProbe()).isEqualTo(other.getStartupProbe());
        assertThat(container.getLivenessProbe()).isEqualTo(other.getLivenessProbe());
        assertThat(container.getReadinessProbe().getHttpGet())
                .isEqualTo(other.getReadinessProbe().getHttpGet());
        assertThat(bridge.getAutomountServiceAccountToken()).isFalse();
        assertThat(bridge.getEnableServiceLinks()).isFalse();
        assertThat(bridge.getServiceAccountName())
                .isEqualTo(manifests.the(ServiceAccount.class).getMetadata().getName());
    }

    @Test
    void shouldSeparateThePodsOfDaemonsAndBridge() {
        Map<String, String> bridge = pod(manifests).getMetadata().getLabels();
        Map<String, String> daemon = new HashMap<>(manifests
                .the(StatefulSet.class)
                .getSpec()
                .getTemplate()
                .getMetadata()
                .getLabels());
        daemon.put("statefulset.kubernetes.io/pod-name", "nexusd-0");
        for (Service service : manifests.all(Service.class)) {
            boolean isOfBridge = service.getMetadata().getName().equals("nexusd-bridge");
            assertThat((isOfBridge ? bridge : daemon).entrySet())
                    .containsAll(service.getSpec().getSelector().entrySet());
            assertThat((isOfBridge ? daemon : bridge)
                            .entrySet()
                            .containsAll(service.getSpec().getSelector().entrySet()))
                    .as("%s selects other pods", service.getMetadata().getName())
                    .isFalse();
        }
        assertThat(bridge)
                .containsAllEntriesOf(
                        manifests.the(Deployment.class).getSpec().getSelector().getMatchLabels());
    }

    @Test
    void shouldContainAValidConfiguration() throws IOException {
        BridgeSettings settings = settings(manifests);
        assertThat(settings.routes()).isEmpty();
        assertThat(settings.admin().bind()).isEqualTo("0.0.0.0");
        assertThat(pod(manifests).getSpec().getContainers().get(0).getPorts())
                .singleElement()
                .satisfies(port -> assertThat(port.getContainerPort())
                        .isEqualTo(settings.admin().port()));
        assertThat(settings.bridge().drainTimeoutMs())
                .isLessThan(pod(manifests)
                                .getSpec()
                                .getTerminationGracePeriodSeconds()
                                .intValue()
                        * 1000);
        assertThat(settings.daemon().addresses()).hasToString("[nexusd-0.nexusd-headless:5672, nexusd-lb:5672]");
    }

    @Test
    void shouldAcceptTheExampleInTheDocumentation() throws IOException {
        Matcher example = EXAMPLE.matcher(Files.readString(DOCUMENTATION));
        assertThat(example.find()).isTrue();
        assertThat(example.group(1)).isEqualTo("kustomization.yaml");
        String directory = overlay("documented", example.group(2));
        while (example.find()) {
            Files.writeString(Path.of(directory, example.group(1)), example.group(2));
        }
        BridgeSettings settings = settings(Manifests.parse(Manifests.text(directory)));
        assertThat(settings.routes()).containsOnlyKeys("plant");
        assertThat(settings.daemon()).isEqualTo(settings(manifests).daemon());
        assertThat(settings.admin()).isEqualTo(settings(manifests).admin());
    }

    @Test
    void shouldUseNamesAndPortsOfTheRelease() throws IOException {
        HelmChart orders = new HelmChart("orders", "messaging");
        String values = """
                config: {app: {port: 7002}}
                networkPolicy: {appFrom: [{namespaceSelector: {}}]}
                serviceMonitor: {enabled: true}
                bridge:
                  enabled: true
                  config:
                    admin: {port: 7003}
                    engines: {nats: {servers: "nats:4222"}}
                    routes: {out: {topics: [{from: "a/#", to: "a.{1}"}]}}
                """;
        Map<String, Map<String, Object>> documents = HelmChart.documents(orders.template(values));
        assertThat(documents)
                .containsKeys(
                        "ConfigMap orders-nexusd-bridge-config",
                        "Service orders-nexusd-bridge",
                        "Deployment orders-nexusd-bridge");
        assertThat(documents.get("ServiceMonitor orders-nexusd-bridge").toString())
                .contains("jobLabel=app.kubernetes.io/name", "app.kubernetes.io/name=nexusd-bridge");
        assertThat(documents.get("NetworkPolicy orders-nexusd").toString())
                .as("the bridge can connect to the daemons")
                .contains("app.kubernetes.io/name=nexusd-bridge");

        BridgeSettings settings = settings(orders.render(values.replace("serviceMonitor: {enabled: true}\n", "")));
        assertThat(settings.bridge().cluster()).isEqualTo("orders-nexusd");
        assertThat(settings.daemon().addresses())
                .hasToString("[orders-nexusd-0.orders-nexusd-headless:7002, orders-nexusd-lb:7002]");
        assertThat(settings.routes()).containsOnlyKeys("out");
    }

    @Test
    void shouldRejectADrainLongerThanTheGracePeriod() {
        assertThat(HelmChart.NEXUSD.refusal("bridge: {enabled: true, config: {bridge: {drain-timeout-ms: 20000}}}"))
                .contains("must be more than bridge.config.bridge.drain-timeout-ms (20000 ms)");
    }

    private static PodTemplateSpec pod(Manifests manifests) {
        return manifests.the(Deployment.class).getSpec().getTemplate();
    }

    /** Loads the configuration as in the container: from the mounted directory, with the variables of image and pod. */
    private static BridgeSettings settings(Manifests manifests) throws IOException {
        PodSpec pod = pod(manifests).getSpec();
        Container container = pod.getContainers().get(0);
        assertThat(container.getCommand()).isEqualTo(List.of("/app/nexusd-bridge"));
        assertThat(container.getArgs())
                .isEqualTo(
                        List.of("--config", container.getVolumeMounts().get(0).getMountPath()));
        ConfigMap map = manifests.named(
                ConfigMap.class, pod.getVolumes().get(0).getConfigMap().getName());
        Path directory = Files.createTempDirectory(overlays, "mounted");
        for (Map.Entry<String, String> file : map.getData().entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        Map<String, String> environment = new HashMap<>(Dockerfile.environment());
        container.getEnv().forEach(variable -> environment.put(variable.getName(), variable.getValue()));
        BridgeConfigLoader.Result result = BridgeConfigLoader.load(directory.toString(), environment, Path.of(""));
        assertThat(result.report()).isEmpty();
        assertThat(result.warnings()).isEmpty();
        return result.config().orElseThrow().settings();
    }
}
