package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.Receipt;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.admin.DeleteGroupRequest;
import io.nexusd.proto.admin.DeleteGroupResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Publishers and workers on all nodes that use delays, deduplication ids and order keys, with a rule for each promise. The rules have no
 * excuse for a drain, a reset, the end of one node, or with disks of all.
 */
final class JobsWithOptions {
    private static final String TOPIC = "options";
    private static final int KEYS = 3;
    private static final int CONCURRENCY = 16;

    /** One publish. Those with one deduplication id have the same job. */
    private static final class Sent {
        private final String job;
        private final Application publisher;
        private final long sentNs;
        private long answeredNs = Timeline.OPEN;
        private Receipt receipt;

        Sent(String job, Application publisher, long sentNs) {
            this.job = job;
            this.publisher = publisher;
            this.sentNs = sentNs;
        }
    }

    private record Run(String job, String messageId, String key, long startNs, long endNs, Daemon at, boolean isDone) {}

    private final Simulation sim;
    private final Random random;
    private final List<Application> publishers = new ArrayList<>();
    private final List<Application> workers = new ArrayList<>();
    private final Map<String, List<Sent>> sent = new LinkedHashMap<>();
    private final Map<String, Long> dueNs = new HashMap<>();
    private final List<Run> runs = new ArrayList<>();
    private final Set<String> done = new HashSet<>();
    private boolean publishes = true;

    JobsWithOptions(Simulation sim, Random random) {
        this.sim = sim;
        this.random = random;
        List<Integer> up = new ArrayList<>(IntStream.range(0, sim.nodes().size())
                .filter(i -> sim.node(i).isUp())
                .boxed()
                .toList());
        Collections.shuffle(up, random);
        for (int i = 0; i < 3; i++) {
            Collections.rotate(up, 1);
            int[] order = up.stream().mapToInt(Integer::intValue).toArray();
            publishers.add(sim.application(order));
            Application worker = sim.application(order);
            worker.await(client -> client.subscribeAsync(
                    Subscribe.to(TOPIC)
                            .group(TOPIC)
                            .manual()
                            .concurrency(CONCURRENCY)
                            .awaitInterest(Subscriber.INTEREST_WAIT),
                    job -> work(worker, job)));
            workers.add(worker);
        }
        publishSteadily();
    }

    /** The node that has last become the holder of the keys. */
    SimNode holder() {
        Supplier<Optional<Daemon>> last = () -> sim.world.journal().lines().stream()
                .filter(line -> line.text().contains("holds the deduplication ids and ordered jobs group=" + TOPIC))
                .reduce((earlier, later) -> later)
                .map(line -> sim.daemons.get(line.source()))
                .filter(daemon -> daemon.end == null);
        sim.untilAsserted(
                () -> assertThat(last.get()).as("a holder of the keys").isPresent());
        String ip = last.get().orElseThrow().ip;
        return sim.nodes().stream()
                .filter(node -> node.ip().equals(ip))
                .findFirst()
                .orElseThrow();
    }

    private void work(Application worker, ReceivedMessage job) {
        long nowNs = sim.world.nowNs();
        long takesNs = random.nextLong(1L << random.nextInt(16, 27));
        boolean isDone = random.nextInt(12) > 0;
        runs.add(new Run(
                job.text(),
                job.id(),
                job.headers().getOrDefault(JobHeaders.ORDER_KEY, ""),
                nowNs,
                nowNs + takesNs,
                worker.daemon(),
                isDone));
        worker.host.after(takesNs, () -> {
            if (isDone) {
                done.add(job.text());
                job.acknowledge();
            } else {
                job.reject();
            }
        });
    }

    private void publishSteadily() {
        if (publishes) {
            publishOne();
            sim.after(ofMillis(random.nextInt(600)), this::publishSteadily);
        }
    }

    /** Returns while some jobs are on their way, some wait and some run. */
    void burst() {
        for (int left = 20; left > 0; left--) {
            publishOne();
            sim.run(Duration.ofNanos(random.nextLong(1L << random.nextInt(16, 23))));
        }
    }

    private void publishOne() {
        String job = String.valueOf(sent.size());
        Message message = Message.of(TOPIC, job).requireJob();
        int kind = random.nextInt(6);
        if (kind < 4) {
            message = message.orderKey("key" + random.nextInt(KEYS));
        } else if (kind == 4) {
            Duration delay = ofMillis(random.nextInt(1, 12_000));
            dueNs.put(job, sim.world.nowNs() + delay.toNanos());
            message = message.delay(delay);
        }
        if (kind == 5 || random.nextInt(3) == 0) {
            Message withId = message.dedupId(job);
            send(job, withId);
            send(job, withId);
            sim.after(ofMillis(random.nextInt(15_000)), () -> send(job, withId));
        } else {
            send(job, message);
        }
    }

    private void send(String job, Message message) {
        if (publishes) {
            Sent one = new Sent(job, publishers.get(random.nextInt(publishers.size())), sim.world.nowNs());
            sent.computeIfAbsent(job, first -> new ArrayList<>()).add(one);
            one.publisher.call(client -> client.publishAsync(message).whenComplete((receipt, failure) -> {
                one.answeredNs = sim.world.nowNs();
                one.receipt = receipt;
            }));
        }
    }

    /** Stops publishing, and fails unless all promises hold and new publishes succeed. Then it ends its applications and its group. */
    void check() {
        int before = sent.size();
        burst();
        publishes = false;
        sim.await("an answer to each job with options", () -> all().allMatch(one -> one.answeredNs != Timeline.OPEN));
        assertThat(all().filter(one -> Integer.parseInt(one.job) >= before && one.receipt == null)
                        .map(one -> one.job))
                .as("jobs with options that were refused after the last fault")
                .isEmpty();
        sim.untilAsserted(() -> assertThat(all().filter(one -> one.receipt != null)
                        .map(one -> one.job)
                        .filter(job -> !done.contains(job)))
                .as("lost jobs with options")
                .isEmpty());
        sim.run(ofMillis(500));
        runs.stream().collect(Collectors.groupingBy(Run::job)).forEach((job, its) -> {
            checkDelay(its.get(0));
            checkId(job, its);
        });
        runs.stream()
                .filter(run -> !run.key().isEmpty())
                .collect(Collectors.groupingBy(Run::key))
                .values()
                .forEach(this::checkOrder);
        publishers.forEach(publisher -> publisher.host.exit());
        workers.forEach(Application::close);
        sim.run(ofMillis(500));
        new JobDesk(sim, sim.nodes().indexOf(holder()))
                .admin("DeleteGroup", DeleteGroupRequest.newBuilder().setName(TOPIC), DeleteGroupResponse.parser());
    }

    private Stream<Sent> all() {
        return sent.values().stream().flatMap(List::stream);
    }

    /** While a failover is under way, no node may have the job. */
    private void checkDelay(Run first) {
        Long due = dueNs.get(first.job());
        if (due != null) {
            Sent publish = sent.get(first.job()).get(0);
            assertThat(first.startNs()).as("the start of the delayed %s", first).isGreaterThanOrEqualTo(due);
            if (publish.receipt != null
                    && !sim.timeline.any(
                            span -> span.kind != Timeline.Kind.WORKER,
                            due - Checker.SETTLE.toNanos(),
                            first.startNs())) {
                assertThat(first.startNs())
                        .as("the start of the delayed %s", first)
                        .isLessThan(due + (publish.answeredNs - publish.sentNs) + Reach.SECOND);
            }
        }
    }

    private void checkId(String job, List<Run> its) {
        List<Receipt> receipts = sent.get(job).stream()
                .map(one -> one.receipt)
                .filter(Objects::nonNull)
                .toList();
        assertThat(Stream.concat(
                                receipts.stream().map(Receipt::messageId),
                                its.stream().map(Run::messageId))
                        .distinct())
                .as("the message ids of the job %s", job)
                .hasSize(1);
        assertThat(receipts.stream().filter(receipt -> !receipt.isDuplicate()))
                .as("the publishes of the job %s that are no duplicates", job)
                .hasSizeBetween(receipts.size() == sent.get(job).size() ? 1 : 0, 1);
    }

    private void checkOrder(List<Run> ofKey) {
        List<String> ended = new ArrayList<>();
        for (int i = 1; i < ofKey.size(); i++) {
            Run last = ofKey.get(i - 1);
            Run run = ofKey.get(i);
            // A lease ends with the node of its worker.
            assertThat(run.startNs())
                    .as("the start of %s after %s", run, last)
                    .isGreaterThanOrEqualTo(Math.min(last.endNs(), last.at().endNs));
            if (!run.job().equals(last.job())) {
                assertThat(ofKey.subList(0, i))
                        .as("a completion of %s before %s", last, run)
                        .anyMatch(one -> one.job().equals(last.job()) && one.isDone());
                ended.add(last.job());
                assertThat(ended.stream().filter(job -> job.equals(run.job()) || precedes(run.job(), job)))
                        .as("jobs that have overtaken %s", run)
                        .isEmpty();
            }
        }
    }

    /** Whether a job was confirmed before another was sent, or was sent earlier on its stream. */
    private boolean precedes(String job, String other) {
        return sent.get(job).stream()
                .filter(one -> one.receipt != null)
                .anyMatch(one -> sent.get(other).stream()
                        .allMatch(later -> one.answeredNs < later.sentNs
                                || (one.publisher.equals(later.publisher) && one.sentNs < later.sentNs)));
    }
}
