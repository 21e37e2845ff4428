package io.nexusd.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.proto.sidecar.JobRequest;
import io.nexusd.proto.sidecar.JobStage;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.TrackedJob;
import io.nexusd.proto.sidecar.WatchJobsRequest;
import io.nexusd.proto.sidecar.WatchJobsResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Plain gRPC clients that publish, work on, watch and cancel tracked jobs through any node, and judge what they are told: a confirmed job is
 * always found, a final state never changes, a job that is done has a result of its own, and no job starts after it was cancelled.
 */
final class TrackedLoad {
    private static final Duration STEP = Duration.ofMillis(50);
    private static final int RECENT = 40;

    private final Simulation sim;
    private final Random random;
    private final List<String> ids = new ArrayList<>();
    private final Map<String, TrackedJob> finals = new LinkedHashMap<>();
    private final Map<GrpcCall<?>, String> lookups = new LinkedHashMap<>();
    private final Map<Daemon, GrpcClient> clients = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<Handler> handlers = List.of(new Handler(), new Handler());
    private final Set<String> watchedToTheEnd = new HashSet<>();
    private GrpcCall<WatchJobsResponse> watch;
    private Daemon watchedAt;
    private boolean isPublishing = true;
    private int runs;

    TrackedLoad(Simulation sim, Random random) {
        this.sim = sim;
        this.random = random;
        step();
    }

    private SimNode anyNode() {
        List<SimNode> up = sim.nodes().stream().filter(SimNode::isStarted).toList();
        return up.get(random.nextInt(up.size()));
    }

    private GrpcClient clientOf(SimNode node) {
        return clients.computeIfAbsent(node.daemon(), first -> sim.grpc(node));
    }

    private static <R> GrpcCall<R> call(
            GrpcClient client, String method, MessageLite request, Parser<R> parser, Consumer<R> receiver) {
        GrpcCall<R> call = client.open(method, parser, receiver);
        call.send(List.of(request));
        call.halfClose();
        return call;
    }

    private static boolean isBroken(GrpcCall<?> call, Daemon daemon) {
        return call == null || call.status() != null || daemon.end != null;
    }

    private void step() {
        handlers.forEach(Handler::connect);
        if (isBroken(watch, watchedAt)) {
            beginWatch();
        }
        if (isPublishing) {
            publish();
            ask(random.nextInt(3) == 0 ? "CancelJob" : "GetJob");
        }
        lookups.forEach((call, id) -> {
            if (call.status() != null && call.status().getCode() == Status.Code.NOT_FOUND) {
                violate(id, "is not found");
            }
        });
        lookups.keySet().removeIf(call -> call.status() != null);
        sim.after(STEP, this::step);
    }

    private void beginWatch() {
        SimNode node = anyNode();
        watchedAt = node.daemon();
        watch = clientOf(node)
                .open(
                        "WatchJobs",
                        WatchJobsResponse.parser(),
                        response -> response.getJobsList().forEach(job -> {
                            onState(job);
                            if (isFinal(job)) {
                                watchedToTheEnd.add(job.getId());
                            }
                        }));
        watch(ids.stream().filter(id -> !watchedToTheEnd.contains(id)).toList());
    }

    private void watch(List<String> added) {
        watch.send(List.of(WatchJobsRequest.newBuilder().addAllAdd(added).build()));
    }

    private void publish() {
        PublishRequest.Builder job =
                GrpcClient.message("t/a", "x".repeat(2000)).putHeaders(JobHeaders.KEEP_MS, "86400000");
        switch (random.nextInt(4)) {
            case 0 -> job.putHeaders(JobHeaders.DELAY_MS, Integer.toString(1 + random.nextInt(3000)));
            case 1 -> job.putHeaders(JobHeaders.ORDER_KEY, "k" + random.nextInt(4));
            default -> {}
        }
        call(clientOf(anyNode()), "Publish", job.build(), PublishResponse.parser(), confirmed -> {
            ids.add(confirmed.getMessageId());
            watch(List.of(confirmed.getMessageId()));
        });
    }

    private void ask(String method) {
        if (!ids.isEmpty()) {
            ask(method, ids.get(ids.size() - 1 - random.nextInt(Math.min(ids.size(), RECENT))));
        }
    }

    private void ask(String method, String id) {
        boolean wasFinal = finals.containsKey(id);
        JobRequest request = JobRequest.newBuilder().setId(id).build();
        GrpcCall<TrackedJob> call = call(clientOf(anyNode()), method, request, TrackedJob.parser(), job -> {
            if (!isFinal(job) && (wasFinal || (method.equals("CancelJob") && !job.getStopping()))) {
                violate(id, "is " + job.getState() + " in the answer to " + method);
            }
            onState(job);
        });
        lookups.put(call, id);
    }

    private static boolean isFinal(TrackedJob job) {
        return job.getStateValue() >= JobStage.JOB_DONE_VALUE;
    }

    private void onState(TrackedJob job) {
        if (job.getState() == JobStage.JOB_NOT_FOUND) {
            violate(job.getId(), "is not found by a watch");
        }
        if (job.getState() == JobStage.JOB_DONE
                && !job.getResult().getPayload().toStringUtf8().startsWith(job.getId())) {
            violate(job.getId(), "is done without its result");
        }
        TrackedJob first = isFinal(job) ? finals.putIfAbsent(job.getId(), job) : null;
        if (first != null && !summary(first).equals(summary(job))) {
            violate(job.getId(), "was " + summary(first) + ", and is " + summary(job));
        }
    }

    private static String summary(TrackedJob job) {
        return job.getState() + " " + job.getResult().getPayload().toStringUtf8();
    }

    private void violate(String id, String problem) {
        violations.add("at " + sim.now() + ", " + id + " " + problem);
    }

    /** A worker that joins its group again after a broken stream, without claims. */
    private final class Handler {
        private GrpcCall<MessageEvent> stream;
        private Daemon daemon;

        void connect() {
            if (!isBroken(stream, daemon)) {
                return;
            }
            SimNode node = anyNode();
            GrpcClient client = clientOf(node);
            AckRequest.Builder report = AckRequest.newBuilder();
            Set<Long> stopped = new HashSet<>();
            daemon = node.daemon();
            SubscribeRequest request = SubscribeRequest.newBuilder()
                    .addTopics("t/#")
                    .setGroup("w")
                    .setAckMode(AckMode.ACK_EXPLICIT)
                    .setConcurrency(2)
                    .build();
            stream = call(client, "Subscribe", request, MessageEvent.parser(), event -> {
                stopped.addAll(event.getCancelledJobs().getDeliveryIdsList());
                if (event.hasSubscriptionInfo()) {
                    report.setSubscriptionId(event.getSubscriptionInfo().getSubscriptionId());
                } else if (event.hasMessage()) {
                    run(client, event.getMessage(), report.clone(), stopped);
                }
            });
        }

        private void run(GrpcClient client, Message job, AckRequest.Builder report, Set<Long> stopped) {
            TrackedJob ended = finals.get(job.getMessageId());
            if (ended != null && ended.getState() == JobStage.JOB_CANCELLED) {
                violate(job.getMessageId(), "starts after it was cancelled");
            }
            sim.after(Duration.ofMillis(random.nextInt(300)), () -> {
                if (random.nextInt(stopped.contains(job.getDeliveryId()) ? 2 : 10) == 0) {
                    report.addRejected(job.getDeliveryId());
                } else {
                    report.addDeliveryIds(job.getDeliveryId())
                            .addResultsBuilder()
                            .setDeliveryId(job.getDeliveryId())
                            .setPayload(ByteString.copyFromUtf8(job.getMessageId() + " in run " + ++runs));
                }
                call(client, "Acknowledge", report.build(), AckResponse.parser(), response -> {});
            });
        }
    }

    /** Stops publishing, waits until a watch has told the end of each job, asks for each once more, and returns the broken rules. */
    List<String> violations() {
        isPublishing = false;
        sim.run(Duration.ofSeconds(1));
        if (!sim.runUntil(() -> watchedToTheEnd.containsAll(ids), Duration.ofMinutes(5))) {
            ids.stream().filter(id -> !watchedToTheEnd.contains(id)).forEach(id -> violate(id, "has not ended"));
        }
        ids.forEach(id -> ask("GetJob", id));
        sim.run(Duration.ofSeconds(10));
        return violations;
    }

    Set<String> finalStates() {
        return finals.values().stream().map(job -> job.getState().name()).collect(Collectors.toSet());
    }
}
