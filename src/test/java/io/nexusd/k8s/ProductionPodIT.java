package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.Kube;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The production example, installed by the commands of the manual, with the shop under load. */
@Tag("pods")
@Timeout(1800)
class ProductionPodIT {
    private static final String PAGE = "docs/operating/kubernetes.md";
    private static final String SHOP = "src/test/resources/k8s/shop";
    private static final List<String> SERVICES = List.of("orders", "pricing", "billing", "display");
    private static final String SIDECARS = " pods -l nexusd.io/mesh";
    private static final int SERVERS = 3;
    private static final int DAEMONS = SERVERS + 6;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    Path dir;

    private Kube mesh;
    private Kube shop;

    @BeforeEach
    void prepare() throws IOException {
        mesh = new Kube("nexusd");
        shop = new Kube("shop");
        Prometheus.defineKinds(mesh);
        mesh.run("kubectl label nodes -l '!topology.kubernetes.io/zone' topology.kubernetes.io/zone=nexusd-test");
        for (int i = 0; i < SERVERS; i++) {
            // Kubernetes does not apply fsGroup to a hostPath volume.
            mesh.run("install -d -g 65532 -m 2775 " + dir.resolve("volume-" + i));
            mesh.apply("""
                    apiVersion: v1
                    kind: PersistentVolume
                    metadata: {name: nexusd-production-%1$d, labels: {test: nexusd-production}}
                    spec:
                      capacity: {storage: 2Gi}
                      accessModes: [ReadWriteOnce]
                      claimRef: {namespace: nexusd, name: data-nexusd-%1$d}
                      hostPath: {path: %2$s/volume-%1$d}
                    """.formatted(i, dir));
        }
    }

    @AfterEach
    void remove() throws IOException {
        if (shop != null) {
            shop.close();
        }
        if (mesh != null) {
            mesh.close();
            mesh.run("""
                    kubectl delete persistentvolumes -l test=nexusd-production
                    kubectl label nodes -l topology.kubernetes.io/zone=nexusd-test topology.kubernetes.io/zone-
                    """);
        }
    }

    @Test
    void shouldAlertOnlyWhenSickAndLoseNoConfirmedJob() throws IOException {
        runDocumented("production/secrets");
        runDocumented("apply -k k8s/examples/production\n");
        openShop(SHOP);
        try (Prometheus prometheus = new Prometheus(mesh, dir)) {
            awaitHealthy(prometheus);
            mesh.run("kubectl rollout restart statefulset nexusd");
            mesh.awaitPods("nexusd", SERVERS);
            for (String service : SERVICES) {
                shop.run("kubectl rollout restart deployment " + service);
                awaitServices();
            }
            awaitJobs("the rollouts");
            awaitHealthy(prometheus);
            mesh.assertNoRestarts();

            shop.run("kubectl scale deployment billing --replicas=0");
            eventually("the alert")
                    .until(() -> !prometheus
                            .query("ALERTS{alertname='NexusdJobsWithoutWorkers', alertstate='firing', group='billing'}")
                            .isEmpty());
        }

        shop.run("kubectl scale deployment billing --replicas=2");
        awaitServices();
        shop.run("kubectl delete --force --grace-period=0 --wait=false" + SIDECARS);
        awaitJobs("the forced deletion");

        shop.run("kubectl scale deployment billing --replicas=0");
        awaitOrders();
        mesh.run("kubectl scale statefulset nexusd --replicas=0");
        shop.run("kubectl scale deployment -l nexusd.io/sidecar --replicas=0");
        eventually("the end of all daemons")
                .until(() ->
                        (mesh.run("kubectl get -o name pods") + shop.run("kubectl get -o name" + SIDECARS)).isBlank());
        mesh.run("kubectl scale statefulset nexusd --replicas=" + SERVERS);
        shop.run("kubectl apply -k " + SHOP);
        awaitJobs("the scale to zero");
    }

    @Test
    void shouldRunFromTheChartAndAnswerKeda() throws IOException {
        runDocumented("production/secrets");
        mesh.run(Kube.documented(PAGE, "production/values.yaml").strip()
                + Kube.IMAGE.replaceFirst("(.*):(.*)", " --set-string image.repository=$1,image.tag=$2"));
        openShop(SHOP);
        try (Prometheus prometheus = new Prometheus(mesh, dir)) {
            awaitHealthy(prometheus);
        }

        assertThat(runDocumented("operator.token")).contains("billing");
        assertThat(mesh.run("""
                curl --silent --show-error --cacert %1$s/ca.crt --oauth2-bearer "$(cat %1$s/operator.token)" \
                  --connect-to "::$(kubectl get pod nexusd-0 -o jsonpath='{.status.podIP}'):" \
                  "$(sed -n 's/=mail/=billing/; s/.*url: //p' k8s/examples/keda/with-token.yaml)"
                """.formatted(dir.resolve("nexusd-keys")))).contains("\"work\"");
    }

    @Test
    void shouldBecomeSecureAndGetANewAuthorityWithoutALoss() throws IOException {
        mesh.run("kubectl apply -k k8s; kubectl apply -f examples/shop/k8s/namespace.yaml");
        openShop(standIn("examples/shop/k8s"));

        migrate("--anonymous");
        awaitJobs("the servers");
        shop.run("kubectl apply -k " + standIn("k8s/examples/migration/shop"));
        awaitJobs("the sidecars");
        eventually("the end of the former pods")
                .until(() -> shop.run("kubectl get pods"), pods -> !pods.contains("Terminating"));
        eventually("no link without TLS")
                .untilAsserted(
                        () -> assertThat(migrate("nexusd_mesh_links").lines().filter(line -> line.contains("tls=")))
                                .hasSize(SERVERS)
                                .allMatch(line -> line.endsWith(" 0.0")));

        // From here on no pod is replaced, so no publish may fail and each plain message has to arrive.
        Set<String> earlier = awaitOrders();
        Set<String> failures = ledger("failed ");
        shop.run("kubectl apply -k " + standIn("k8s/examples/production/shop"));
        awaitApplied("key=mesh.tls.mode", () -> migrate("apply -k k8s/examples/production\n"));
        awaitApplied("key=tls.ca", () -> migrate("--trust ~/nexusd-keys-2"));
        awaitApplied("key=tls.cert", () -> migrate("--trust ~/nexusd-keys ~"));
        awaitApplied("key=tls.ca", () -> migrate("secrets ~/nexusd-keys-2"));
        Set<String> later = new HashSet<>(awaitOrders());
        later.removeAll(earlier);

        awaitJobs("the new authority");
        eventually("all invoices").until(() -> ledger("shown ").containsAll(later));
        assertThat(ledger("failed ")).isEqualTo(failures);
        assertThat(runDocumented("operator.token")).contains("billing");
        mesh.assertNoRestarts();
    }

    /** Runs a block of the manual. Its lines for the shop are left to the test, which has other programs. */
    private String migrate(String text) {
        return mesh.run("namespace=\n"
                + Kube.documented("docs/operating/security.md", text)
                        .replaceAll("(?m)^.*/shop$", "")
                        .replace("~/", dir + "/"));
    }

    /** Writes the kustomization of {@link #SHOP} for another form of the shop, with one pod for each service. */
    private static String standIn(String shopDirectory) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "migrated-shop"));
        Files.writeString(directory.resolve("ledger.yaml"), Files.readString(Path.of(SHOP, "ledger.yaml")));
        Files.writeString(
                directory.resolve("kustomization.yaml"),
                Files.readString(Path.of(SHOP, "kustomization.yaml"))
                        .replace("../../../../../k8s/examples/production/shop", "../../" + shopDirectory)
                        .replace("replicas: [", "replicas: [{name: billing, count: 1}, "));
        return directory.toString();
    }

    /** Makes a change of the ConfigMaps or Secrets, and waits until each daemon has logged it. */
    private void awaitApplied(String line, Runnable change) {
        String count =
                "for pod in $(kubectl get -o name pods -l '%s'); do kubectl logs $pod -c nexusd | grep -c 'changed "
                        + line + " ' || true; done";
        Supplier<List<Integer>> counts = () -> (mesh.run(count.formatted("app.kubernetes.io/name=nexusd")) + "\n"
                        + shop.run(count.formatted("nexusd.io/mesh")))
                .lines()
                .filter(one -> !one.isBlank())
                .map(Integer::valueOf)
                .toList();
        List<Integer> before = counts.get();
        change.run();
        // An annotation makes the kubelet update the volumes of a pod at once.
        List.of(mesh, shop).forEach(kube -> kube.run("kubectl annotate pods --all --overwrite refreshed=$RANDOM"));
        // The ConfigMap of the sidecars may have reached them before.
        eventually(line)
                .until(
                        counts::get,
                        now -> IntStream.range(0, now.size())
                                .allMatch(i -> now.get(i) > (line.endsWith("mode") ? 0 : before.get(i))));
        awaitOrders();
    }

    /** Without the namespace of the test as a default, since the commands create objects in two. */
    private String runDocumented(String text) {
        return mesh.run("namespace=\n" + Kube.documented(PAGE, text).replace("~/", dir + "/"));
    }

    private void openShop(String kustomization) {
        mesh.awaitPods("nexusd", SERVERS);
        shop.run("""
                kubectl create configmap programs --from-file=target/test-classes/io/nexusd/k8s/cluster/app
                kubectl kustomize %1$s | sed "$with_image" | kubectl apply -l app=ledger -f -
                kubectl rollout status --timeout=4m deployment ledger
                kubectl apply -k %1$s
                """.formatted(kustomization));
        awaitJobs("the start");
    }

    private void awaitServices() {
        SERVICES.forEach(service -> shop.run("kubectl rollout status --timeout=4m deployment " + service));
    }

    private static void awaitHealthy(Prometheus prometheus) {
        eventually("all targets")
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(prometheus.query(
                                "count_over_time(nexusd_uptime_seconds{job='nexusd'}[1h]) > 2 and up == 1"))
                        .hasSize(DAEMONS));
        assertThat(prometheus.query("ALERTS{alertstate='firing'}")).isEmpty();
        eventually("no pending alert")
                .untilAsserted(() -> assertThat(prometheus.query("ALERTS")).isEmpty());
        assertThat(prometheus.query("last_over_time(ALERTS{alertstate='firing'}[1h])"))
                .isEmpty();
    }

    private Set<String> awaitOrders() {
        int before = ledger("confirmed ").size();
        return eventually("further orders").until(() -> ledger("confirmed "), orders -> orders.size() >= before + 100);
    }

    /** Waits until orders are taken, and both jobs of each order that is confirmed by then are done. */
    private void awaitJobs(String after) {
        awaitServices();
        Set<String> confirmed = awaitOrders();
        for (String step : List.of("billed ", "reminded ")) {
            Set<String> missing = new HashSet<>(confirmed);
            eventually("all orders " + step + "after " + after).untilAsserted(() -> {
                missing.removeAll(ledger(step));
                assertThat(missing).isEmpty();
            });
        }
        System.out.printf(
                "after %s: all of %d confirmed orders are done; refusals: %s%n",
                after, confirmed.size(), ledger("failed "));
    }

    private Set<String> ledger(String prefix) {
        return shop.run("kubectl logs deployment/ledger")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .collect(Collectors.toSet());
    }

    private static ConditionFactory eventually(String what) {
        return await(what).atMost(LIMIT).pollInterval(Duration.ofSeconds(2));
    }
}
