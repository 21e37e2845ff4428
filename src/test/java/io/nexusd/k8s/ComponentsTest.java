package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.PemPair;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.security.AccessRules;
import io.nexusd.security.Caller;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** The components of the mesh work together, and the chart has their equivalents. */
@LongRun
class ComponentsTest {
    private static final String PRODUCTION = "k8s/examples/production";

    @TempDir
    Path dir;

    private static List<String> components() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("k8s/components"))) {
            return all.map(path -> path.getFileName().toString())
                    .filter(name -> !name.startsWith("sidecar") && !name.equals("tls-optional"))
                    .sorted()
                    .toList();
        }
    }

    static Stream<List<String>> pairs() throws IOException {
        List<String> all = components();
        return all.stream()
                .flatMap(one ->
                        all.stream().filter(other -> one.compareTo(other) < 0).map(other -> List.of(one, other)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    @ReleaseRun
    void shouldCombine(List<String> pair) throws IOException {
        assertConsistent(builtIn(render(pair, pair.contains("renamed") ? "namePrefix: blue-" : "")));
    }

    @Test
    void shouldCombineAllUnderAPrefix() throws IOException {
        String yaml = render(components(), "namePrefix: blue-");
        Manifests all = builtIn(yaml);

        assertConsistent(all);
        assertThat(all.named(Service.class, "blue-nexusd-first").getSpec().getSelector())
                .doesNotContainValue("nexusd-0");
        assertThat(HelmChart.documents(yaml).get("Certificate blue-nexusd").toString())
                .contains("name=blue-nexusd-ca");
        assertThat(daemons(all))
                .hasSize(2)
                .allSatisfy(pod -> assertThat(settings(all, pod))
                        .containsEntry("mesh.tls.mode", "required")
                        .containsEntry("mqtt.port", "1883")
                        .containsEntry("discovery.multicast.enabled", "true"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "daemonset | daemonSet: {enabled: true}",
                "istio | serviceMesh: istio",
                "linkerd | serviceMesh: linkerd",
                "loadbalancer | service: {type: LoadBalancer}",
                "openshift | podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}"
            })
    void shouldHaveTheObjectsOfTheChart(String component, String values) throws IOException {
        Map<String, Map<String, Object>> expected = HelmChart.documents(render(List.of(component), ""));
        expected.remove("Namespace nexusd");
        if (expected.containsKey("DaemonSet nexusd-host")) {
            withoutOptionalVolumes(expected.get("DaemonSet nexusd-host"));
        }
        assertThat(HelmChart.documents(HelmChart.NEXUSD.template(values))).containsExactlyInAnyOrderEntriesOf(expected);
    }

    /** The chart mounts only the Secrets that its values name, whereas the component cannot know those of an overlay. */
    @SuppressWarnings("unchecked")
    private static void withoutOptionalVolumes(Map<String, Object> daemonSet) {
        Map<String, Object> pod = daemonSet;
        for (String field : List.of("spec", "template", "spec")) {
            pod = (Map<String, Object>) pod.get(field);
        }
        Map<String, Object> container = ((List<Map<String, Object>>) pod.get("containers")).get(0);
        for (Object volumes : List.of(pod.get("volumes"), container.get("volumeMounts"))) {
            ((List<Map<String, Object>>) volumes)
                    .removeIf(volume -> List.of("tls", "access", "nexusd-trust").contains(volume.get("name")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"examples/production", "overlays/tls-cert-manager", "overlays/tls-secrets"})
    void shouldAddADaemonSetAndABridgeToAnInstallationWithTls(String installation) throws IOException {
        Manifests all = builtIn(render("/" + installation, List.of("bridge", "bridge-tls", "daemonset"), ""));

        assertThat(daemons(all))
                .hasSize(2)
                .allSatisfy(pod -> assertThat(settings(all, pod)).containsEntry("mesh.tls.mode", "required"));
        assertThat(all.named(ConfigMap.class, "nexusd-bridge-config").getData()).containsKey("NEXUSD_DAEMON_CA");
    }

    @Test
    void shouldAcceptPlaintextDuringAMigration() throws IOException {
        Manifests servers = builtIn(Manifests.text("k8s/examples/migration/servers"));

        assertThat(settings(servers, daemons(servers).get(0)))
                .containsEntry("mesh.tls.mode", "optional")
                .containsEntry("app.tls.mode", "optional")
                .containsEntry("auth.required", "false");
        assertThat(builtIn(Manifests.text("k8s/examples/migration/shop"))
                        .the(ConfigMap.class)
                        .getData())
                .containsEntry("NEXUSD_MESH_TLS_MODE", "optional");
    }

    @Test
    void shouldGiveSidecarsTheTrustBundle() throws IOException {
        Manifests shop = builtIn(render("/examples/production/shop", List.of("trust-bundle"), ""));

        assertThat(shop.the(ConfigMap.class).getData()).containsEntry("NEXUSD_TLS_CA", "/etc/nexusd-trust/ca.crt");
        assertThat(shop.all(Deployment.class))
                .allSatisfy(deployment -> assertThat(deployment
                                .getSpec()
                                .getTemplate()
                                .getSpec()
                                .getInitContainers()
                                .get(0)
                                .getVolumeMounts())
                        .map(VolumeMount::getMountPath)
                        .contains("/etc/nexusd-tls", "/etc/nexusd-trust"));
    }

    @Test
    void shouldLetNoTeamOfTheProductionExampleReadTheRepliesOfAnother() throws IOException {
        AccessRules.Parsed parsed = AccessRules.parse(Files.readString(Path.of(PRODUCTION, "acl.yaml")), "acl.yaml");
        AccessRules.Rights shop = parsed.rules()
                .orElseThrow()
                .of(new Caller("spiffe://nexusd.local/default/sidecar/shop", Caller.Proof.CERTIFICATE, "", true));

        assertThat(parsed.warnings()).isEmpty();
        assertThat(shop.requestReply("replies/shop/1").allowed()).isTrue();
        assertThat(Stream.of("replies/shop/1", "replies/1", "replies/payroll/1"))
                .filteredOn(topic -> shop.subscribe(topic, "").allowed())
                .containsExactly("replies/shop/1");
    }

    @Test
    void shouldHaveTheSameProductionExampleInBothForms() throws IOException {
        Manifests plain = builtIn(Manifests.text(PRODUCTION));
        Manifests chart = builtIn(HelmChart.NEXUSD.template(Files.readString(Path.of(PRODUCTION, "values.yaml"))));
        PodSpec one = daemons(plain).get(0);
        PodSpec other = daemons(chart).get(0);

        assertThat(settings(chart, other)).containsExactlyInAnyOrderEntriesOf(settings(plain, one));
        assertThat(other.getTopologySpreadConstraints())
                .containsExactlyInAnyOrderElementsOf(one.getTopologySpreadConstraints());
        assertThat(other.getContainers().get(0).getEnv())
                .containsExactlyInAnyOrderElementsOf(one.getContainers().get(0).getEnv());
    }

    @Test
    void shouldFitSidecarsIntoThePodsOfOthers() {
        assertThat(builtIn(Manifests.text(PRODUCTION + "/shop")).all(Deployment.class))
                .hasSize(5)
                .allSatisfy(deployment -> {
                    Container sidecar = deployment
                            .getSpec()
                            .getTemplate()
                            .getSpec()
                            .getInitContainers()
                            .get(0);
                    assertThat(sidecar.getSecurityContext().getRunAsUser()).isNull();
                    assertThat(sidecar.getResources().getLimits()).containsOnlyKeys("memory");
                    assertThat(sidecar.getResizePolicy()).hasSize(1);
                    assertThat(sidecar.getVolumeMounts())
                            .map(VolumeMount::getName)
                            .contains("nexusd-tls");
                    assertThat(environment(sidecar))
                            .containsEntry(
                                    "NEXUSD_JAVA_OPTS",
                                    Dockerfile.environment().get("NEXUSD_JAVA_OPTS") + " -XX:ActiveProcessorCount=1");
                });
        assertThat(HelmChart.documents(Manifests.text("k8s/examples/sidecar"))
                        .get("Job set-price")
                        .toString())
                .doesNotContain("resizePolicy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"static", "tls-secrets", "tls-cert-manager"})
    void shouldLeaveTheSettingsOfAnOverlayToItsFile(String overlay) {
        assertThat(builtIn(Manifests.text("k8s/overlays/" + overlay))
                        .the(ConfigMap.class)
                        .getData())
                .containsOnlyKeys("nexusd.yaml");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "auth: {jwt: {issuer: 'https://id.example/a:1'}} | 443",
                "auth: {jwt: {issuers: [{issuer: 'https://id.example:8443'}]}} | 8443",
                "auth: {jwt: {keys: 'https://kubernetes.default.svc/openid/v1/jwks'}} | 6443",
                "tracing: {endpoint: 'http://collector:4318/v1/traces'} | 4318",
                "discovery: {multicast: {enabled: true}} | 5670"
            })
    void shouldOpenThePolicyOfTheChartForItsConfiguration(String section, int port) {
        assertThat(HelmChart.documents(HelmChart.NEXUSD.template("config: {" + section + "}"))
                        .get("NetworkPolicy nexusd")
                        .toString())
                .containsPattern("egress=.*port=" + port + "}");
    }

    private String render(List<String> components, String further) throws IOException {
        return render("", components, further);
    }

    private String render(String base, List<String> components, String further) throws IOException {
        Path k8s = dir.toRealPath().relativize(Path.of("k8s").toRealPath());
        List<String> paths =
                components.stream().map(name -> k8s + "/components/" + name).toList();
        Files.writeString(
                dir.resolve("kustomization.yaml"),
                "resources: [" + k8s + base + "]\ncomponents: " + paths + "\n" + further);
        return Manifests.text(dir.toString());
    }

    /** Validates the objects for whose kinds the tests have a schema. */
    private static Manifests builtIn(String yaml) {
        return Manifests.parse(new Yaml()
                .dumpAll(HelmChart.documents(yaml).values().stream()
                        .filter(object -> !object.get("apiVersion")
                                .toString()
                                .matches("(cert-manager.io|monitoring.coreos.com|autoscaling)/.*"))
                        .iterator()));
    }

    private static List<PodSpec> daemons(Manifests manifests) {
        return Stream.concat(
                        manifests.all(StatefulSet.class).stream()
                                .map(set -> set.getSpec().getTemplate().getSpec()),
                        manifests.all(DaemonSet.class).stream()
                                .map(set -> set.getSpec().getTemplate().getSpec()))
                .toList();
    }

    private void assertConsistent(Manifests manifests) throws IOException {
        for (PodSpec pod : daemons(manifests)) {
            Container daemon = pod.getContainers().get(0);
            assertThat(daemon.getEnv()).map(EnvVar::getName).doesNotHaveDuplicates();
            Map<String, String> settings = settings(manifests, pod);
            for (String peer :
                    (settings.get("peers.dns") + "," + settings.get("peers.static")).split("[\\[\\], \"]", -1)) {
                if (peer.contains(":")) {
                    manifests.named(Service.class, peer.replaceAll(".*\\.|:.*", ""));
                }
            }
        }
    }

    /** Loads the configuration as the daemon of a pod does, with valid files where it mounts Secrets. */
    private Map<String, String> settings(Manifests manifests, PodSpec pod) throws IOException {
        Container daemon = pod.getContainers().get(0);
        String name = pod.getVolumes().stream()
                .filter(volume -> volume.getName().equals("config"))
                .findFirst()
                .orElseThrow()
                .getConfigMap()
                .getName();
        Path config = Files.createTempDirectory(dir, "config");
        for (Map.Entry<String, String> file :
                manifests.named(ConfigMap.class, name).getData().entrySet()) {
            String text = file.getValue();
            for (VolumeMount mount : daemon.getVolumeMounts()) {
                text = text.replace(mount.getMountPath() + "/", dir + "/");
            }
            Files.writeString(config.resolve(file.getKey()), text);
        }
        writeSecrets();
        Map<String, String> environment = environment(daemon);
        environment.computeIfPresent("NEXUSD_DATA_DIR", (key, path) -> dir + "/data");
        environment.putAll(Map.of("POD_NAME", "nexusd-0", "POD_IP", "10.0.0.1"));
        LoadResult result = ConfigLoader.parse(new String[] {"--config", config.toString()}, environment, Path.of(""));
        assertThat(result).isInstanceOf(LoadResult.Loaded.class);
        Map<String, String> settings = new HashMap<>();
        ((LoadResult.Loaded) result)
                .config()
                .entries()
                .forEach(entry -> settings.put(entry.getKey(), entry.getValue()));
        return settings;
    }

    private void writeSecrets() throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("default", Duration.ofDays(90));
        PemPair node = authority.node("nexusd", List.of("localhost"), Duration.ofDays(90));
        Files.writeString(dir.resolve("ca.crt"), authority.certificatePem());
        Files.writeString(dir.resolve("tls.crt"), node.certificate());
        Files.writeString(dir.resolve("tls.key"), node.key());
        Files.writeString(dir.resolve("tokens.yaml"), "operator: [sha256:" + "a".repeat(64) + "]\n");
        Files.writeString(dir.resolve("acl.yaml"), Files.readString(Path.of(PRODUCTION, "acl.yaml")));
    }

    /** Like the kubelet, it expands only references to earlier variables. */
    private static Map<String, String> environment(Container container) {
        Map<String, String> environment = new HashMap<>();
        for (EnvVar variable : container.getEnv()) {
            String value = variable.getValue() == null ? "" : variable.getValue();
            for (Map.Entry<String, String> earlier : environment.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            environment.put(variable.getName(), value);
        }
        return environment;
    }
}
