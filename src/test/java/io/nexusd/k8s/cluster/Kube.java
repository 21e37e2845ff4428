package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A namespace that one test has to itself, on the cluster of {@code -Dnexusd.kube.context}. Closing deletes the namespace. */
public final class Kube implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(4);
    static final Duration POLL = Duration.ofSeconds(1);
    private static final String MANIFEST_IMAGE =
            read("k8s/base/statefulset.yaml").replaceFirst("(?s).*\\simage: (\\S+).*", "$1");
    public static final String IMAGE = System.getProperty("nexusd.kube.image", MANIFEST_IMAGE);

    /** Binds the commands of a script to the context and the namespace, and applies kustomizations with the image under test. */
    private static final String PREAMBLE = """
            set -euo pipefail
            context=$1 namespace=$2 with_image=$3
            helm() { command helm --kube-context "$context" --namespace "$namespace" "$@"; }
            kubectl() {
              if [ "$1 $2" = "apply -k" ]; then
                command kubectl kustomize "$3" | sed "$with_image" | kubectl apply -f -
              else
                command kubectl --context "$context" --namespace "$namespace" "$@"
              fi
            }
            """;

    private final String namespace;
    private final FileChannel lock;

    /** Waits until tests in other JVMs are done with the namespace. Does not create it. */
    public Kube(String namespace) throws IOException {
        Needs.KUBERNETES.require();
        this.namespace = namespace;
        lock = FileChannel.open(
                TestDaemon.logDirectory().resolve(namespace + ".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        try {
            lock.lock();
            assertThat(run("kubectl get namespace $namespace --ignore-not-found -o name"))
                    .as(
                            "the tests would delete the namespace %s; delete it yourself, or name another cluster",
                            namespace)
                    .doesNotContain("namespace/");
        } catch (IOException | RuntimeException | AssertionError e) {
            lock.close();
            throw e;
        }
    }

    String namespace() {
        return namespace;
    }

    static String read(String file) {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the first code block of a page that contains the text. */
    public static String documented(String page, String text) {
        return Pattern.compile("(?s)```\\w*\n(.*?)```")
                .matcher(read(page))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /** Starts a script of bash. */
    Program start(String script) {
        return new Program(command(script));
    }

    public List<String> command(String script) {
        List<String> command = new ArrayList<>(
                List.of(System.getProperty("nexusd.kube.prefix", "env").split(" +", -1)));
        command.addAll(List.of(
                "bash",
                "-c",
                PREAMBLE + script,
                "bash",
                System.getProperty("nexusd.kube.context"),
                namespace,
                "s|image: " + MANIFEST_IMAGE + "|image: " + IMAGE + "|"));
        return command;
    }

    /** Returns the output of a script that must succeed. */
    public String run(String script) {
        try (Program program = start(script)) {
            return program.awaitSuccess();
        }
    }

    /** Returns the output of a script that must fail. */
    String refusal(String script) {
        try (Program program = start(script)) {
            assertThat(program.awaitExit())
                    .as("%s%n%s", script, program.output())
                    .isNotZero();
            return program.output();
        }
    }

    public void apply(String yaml) {
        run("kubectl apply -f - <<'END'\n" + yaml + "\nEND");
    }

    /** Repeats a script until it succeeds with all these texts in its output. */
    void awaitOutput(String script, String... texts) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .untilAsserted(() -> assertThat(run(script)).contains(texts));
    }

    /** Waits until a StatefulSet has exactly this many pods, all current and ready. */
    public void awaitPods(String set, int count) {
        run("kubectl rollout status --timeout=4m statefulset " + set);
        awaitOutput(
                "kubectl get -o jsonpath='<{.status.replicas} {.status.readyReplicas}>' statefulset " + set,
                "<" + count + " " + count + ">");
    }

    /** Returns the command that reads a page from the admin port of a pod. */
    static String adminPage(String pod, String path) {
        return "kubectl exec " + pod + " -c nexusd -- bash -c 'exec 3<>/dev/tcp/127.0.0.1/9090; printf \"GET " + path
                + " HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n\" >&3; cat <&3'";
    }

    /** Waits until each pod of a StatefulSet has links to all others. */
    void awaitMesh(String set, int count) {
        awaitPods(set, count);
        for (int i = 0; i < count; i++) {
            awaitOutput(
                    adminPage(set + "-" + i, "/metrics")
                            + " | awk '/^nexusd_mesh_links[{]/ { n += $NF } END { print \"<\" n \">\" }'",
                    "<" + (count - 1) + ">");
        }
    }

    public void assertNoRestarts() {
        assertThat(run("kubectl get pods -o jsonpath='{..restartCount}'"))
                .as("restarts of containers")
                .matches("[0 ]+");
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            // A pod may end while its log is read.
            String state = run("""
                    kubectl get pods,events -o wide
                    for pod in $(kubectl get pods -o name); do kubectl logs --all-containers --prefix "$pod" || true; kubectl logs --previous --prefix "$pod" || true; done
                    kubectl delete statefulsets,daemonsets,deployments,jobs,pods --all --now --wait=false
                    kubectl delete namespace $namespace --ignore-not-found --timeout=4m
                    """);
            Path file = Files.createTempFile(TestDaemon.logDirectory(), "namespace-" + namespace, ".log");
            System.out.println("events and logs: " + Files.writeString(file, state));
        }
    }
}
