package io.nexusd.k8s;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.nexusd.lab.Host;
import io.nexusd.lab.Lab;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The parts of a Kubernetes cluster that a StatefulSet needs, on the hosts of a {@link Lab}. It accepts objects like {@code kubectl
 * apply} and applies them with a {@link Pod} for each replica and a name server that follows
 * the Services. Each pod has a host, and another address at each start. A thread checks every 20 ms for changes.
 */
final class Cluster implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(120);
    private static final String DOMAIN = "svc.cluster.local";
    private static final int FIRST_ADDRESS = 30;
    private static final int LAST_ADDRESS = 239;
    private static final long TICK_NS = 20_000_000;

    private final Lab lab;
    private final String namespace;
    private final ServiceNames names;
    private final Path directory;
    private final List<Host> free = new ArrayList<>();
    private final Map<String, HasMetadata> objects = new LinkedHashMap<>();
    private final List<Pod> pods = new ArrayList<>();
    private final Thread thread = new Thread(this::run, "cluster");
    private int nextAddress = FIRST_ADDRESS;
    private volatile boolean isClosed;
    private volatile Throwable failure;

    private Cluster(int machines, boolean hasMulticast, String namespace) {
        lab = Lab.withHosts(machines);
        this.namespace = namespace;
        names = new ServiceNames(lab.dns(
                "cluster.local",
                "search " + namespace + "." + DOMAIN + " " + DOMAIN
                        + " cluster.local\noptions ndots:5 timeout:1 attempts:2\n"));
        free.addAll(lab.hosts());
        directory = TestDaemon.logDirectory().resolve(lab.name() + "pods");
        if (!hasMulticast) {
            lab.dropMulticast();
        }
        AppImage.directory();
        thread.setDaemon(true);
        thread.start();
    }

    /** Creates a cluster whose network does not support multicast, like most overlay networks. */
    static Cluster withPods(int atMost) {
        return new Cluster(atMost, false, "nexusd");
    }

    /** Creates a cluster whose pods use the network of their machines, which are on one LAN. */
    static Cluster onLan(int machines) {
        return new Cluster(machines, true, "nexusd");
    }

    /** Applies the objects. */
    synchronized Cluster apply(Manifests manifests) {
        manifests.objects().forEach(this::apply);
        return this;
    }

    private synchronized void apply(HasMetadata object) {
        objects.put(key(object.getClass(), object.getMetadata().getName()), object);
        if (object instanceof ConfigMap || object instanceof Secret) {
            pods.stream()
                    .filter(pod -> !pod.isGone())
                    .forEach(pod -> pod.files().sync());
        }
    }

    private static String key(Class<?> kind, String name) {
        return kind.getSimpleName() + " " + name;
    }

    /** Changes the number of replicas. */
    synchronized void scale(int replicas) {
        apply(new StatefulSetBuilder(set())
                .editSpec()
                .withReplicas(replicas)
                .endSpec()
                .build());
    }

    /** Changes one file of the ConfigMap, like {@code kubectl edit configmap}. */
    void edit(String name, String file, UnaryOperator<String> change) {
        edit(name, old -> ConfigMaps.withText(old, file, change));
    }

    synchronized void edit(String name, UnaryOperator<ConfigMap> change) {
        apply(change.apply(configMap(name)));
    }

    /** Returns the current ConfigMap. */
    synchronized ConfigMap configMap(String name) {
        return object(ConfigMap.class, name).orElseThrow(() -> new IllegalArgumentException("no ConfigMap " + name));
    }

    private synchronized <T extends HasMetadata> Optional<T> object(Class<T> kind, String name) {
        return Optional.ofNullable(objects.get(key(kind, name))).map(kind::cast);
    }

    private StatefulSet set() {
        return all(StatefulSet.class).stream().findFirst().orElse(null);
    }

    private void run() {
        try {
            while (!isClosed) {
                tick();
                LockSupport.parkNanos(TICK_NS);
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
    }

    private synchronized void tick() {
        for (Pod gone : pods.stream().filter(Pod::isGone).toList()) {
            if (gone.failure() != null) {
                failure = gone.failure();
            }
            pods.remove(gone);
            free.add(gone.host());
            gone.host().filter(Policies.rules(List.of(), Map.of(), selector -> List.of(), gone::port));
            applyPolicies();
        }
        StatefulSet set = set();
        if (set != null) {
            int replicas = set.getSpec().getReplicas();
            IntStream.range(0, replicas)
                    .filter(i -> pods.stream().noneMatch(pod -> ordinal(pod) == i))
                    .forEach(i -> create(set, i));
            pods.stream().filter(pod -> ordinal(pod) >= replicas).forEach(Pod::delete);
        }
        names.publish(addressesByName());
    }

    private static int ordinal(Pod pod) {
        return Integer.parseInt(pod.name().substring(pod.name().lastIndexOf('-') + 1));
    }

    private void create(StatefulSet set, int ordinal) {
        if (free.isEmpty()) {
            return;
        }
        String name = set.getMetadata().getName() + "-" + ordinal;
        Host host = free.remove(0);
        if (nextAddress > LAST_ADDRESS) {
            nextAddress = FIRST_ADDRESS;
        }
        host.readdress(nextAddress++);
        var spec = set.getSpec().getTemplate().getSpec();
        Pod pod = new Pod(
                namespace,
                name,
                spec,
                host,
                new PodFiles(
                        directory.resolve(name + "-" + nextAddress),
                        spec,
                        this::configMap,
                        secret -> object(Secret.class, secret)));
        pods.add(pod);
        applyPolicies();
        pod.start();
    }

    private void applyPolicies() {
        List<NetworkPolicy> policies = all(NetworkPolicy.class);
        if (policies.isEmpty()) {
            return;
        }
        Map<String, String> labels = labels();
        List<String> addresses = pods.stream().map(Pod::address).toList();
        for (Pod pod : pods) {
            pod.host()
                    .filter(Policies.rules(
                            policies,
                            labels,
                            selector -> Policies.matches(selector, labels) ? addresses : List.of(),
                            pod::port));
        }
    }

    private Map<String, String> labels() {
        return set().getSpec().getTemplate().getMetadata().getLabels();
    }

    /** Returns the DNS names of Services and pods. Pods that are not ready are omitted unless the Service includes them. */
    private Map<String, List<String>> addressesByName() {
        Map<String, List<String>> addresses = new HashMap<>();
        if (set() == null) {
            return addresses;
        }
        for (Service service : all(Service.class)) {
            String name = service.getMetadata().getName();
            for (Pod pod : endpoints(service)) {
                String domain = name + "." + namespace + "." + DOMAIN;
                addresses.computeIfAbsent(domain, any -> new ArrayList<>()).add(pod.address());
                if (name.equals(set().getSpec().getServiceName())) {
                    addresses.put(pod.name() + "." + domain, List.of(pod.address()));
                }
            }
        }
        return addresses;
    }

    private synchronized <T> List<T> all(Class<T> kind) {
        return objects.values().stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    private List<Pod> endpoints(Service service) {
        boolean takesAll = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
        Map<String, String> labels = set().getSpec().getTemplate().getMetadata().getLabels();
        if (!labels.entrySet().containsAll(service.getSpec().getSelector().entrySet())) {
            return List.of();
        }
        return pods.stream()
                .filter(pod -> takesAll || (pod.isReady() && !pod.isDeleting()))
                .sorted(Comparator.comparing(Pod::name))
                .toList();
    }

    /** Returns the names of the pods behind the Service. */
    synchronized List<String> endpoints(String service) {
        return endpoints((Service) objects.get(key(Service.class, service))).stream()
                .map(Pod::name)
                .toList();
    }

    synchronized List<Pod> pods() {
        return pods.stream().sorted(Comparator.comparing(Pod::name)).toList();
    }

    /** Waits until there are exactly the given number of pods, all ready. */
    List<Pod> awaitReady(int count, Duration limit) {
        return awaitPods(count, limit, Pod::isReady);
    }

    /** Waits until there are exactly the given number of pods, none being deleted, and the condition holds for each. */
    List<Pod> awaitPods(int count, Duration limit, Predicate<Pod> condition) {
        await(count + " pods of the kind waited for")
                .atMost(limit)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    if (failure != null) {
                        throw new IllegalStateException("the player failed", failure);
                    }
                    List<Pod> all = pods();
                    return all.size() == count
                            && all.stream().allMatch(pod -> !pod.isDeleting() && condition.test(pod));
                });
        return pods();
    }

    List<TestDaemon> daemons() {
        return pods().stream().map(Pod::daemon).toList();
    }

    Lab lab() {
        return lab;
    }

    @Override
    public void close() {
        isClosed = true;
        List<Pod> left = pods();
        left.forEach(Pod::delete);
        // The lab ends the remaining processes, which the pods notice.
        lab.close();
        for (Pod pod : left) {
            for (int i = 0; i < 250 && !pod.isGone(); i++) {
                LockSupport.parkNanos(TICK_NS);
            }
        }
        directory.toFile().delete();
    }
}
