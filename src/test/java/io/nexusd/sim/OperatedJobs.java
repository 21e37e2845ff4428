package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.nexusd.proto.admin.DeleteGroupRequest;
import io.nexusd.proto.admin.DeleteGroupResponse;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.jobs.ResumeGroupRequest;
import io.nexusd.proto.sidecar.AckRequest;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** An undeclared group without workers, whose jobs are in each state. A model follows random actions of an operator. */
final class OperatedJobs {
    private static final String TOPIC = "operated";

    private final Simulation sim;
    private final Random random;
    private final Map<String, JobState> model = new TreeMap<>();
    private String group = "first";
    private boolean isPaused;

    OperatedJobs(Simulation sim, Random random) {
        this.sim = sim;
        this.random = random;
        desk().take(group, TOPIC);
        put(JobState.STATE_FAILED);
        desk().fail(group, TOPIC);
        put(JobState.STATE_DELAYED);
        desk().work(JobDesk.worker(group, TOPIC), AckRequest.newBuilder().setRedeliveryDelayMs(3_600_000));
        put(JobState.STATE_WAITING);
        desk().take("second", TOPIC);
    }

    private void put(JobState later) {
        for (int i = 0; i < 3; i++) {
            desk().put(TOPIC, 2).forEach(id -> model.put(id, later));
        }
    }

    /** Returns when an action is confirmed. */
    void operate() {
        String id = List.copyOf(model.keySet()).get(random.nextInt(model.size()));
        switch (random.nextInt(4)) {
            case 0 -> {
                act("RetryJobs", JobDesk.all(group).setState(JobState.STATE_FAILED));
                model.replaceAll((any, state) -> state == JobState.STATE_FAILED ? JobState.STATE_WAITING : state);
            }
            case 1 -> {
                act("DeleteJobs", ChangeJobsRequest.newBuilder().setGroup(group).addIds(id));
                model.remove(id);
            }
            case 2 -> {
                resume();
                String target = group.equals("first") ? "second" : "first";
                act("MoveJobs", JobDesk.all(group).setTo(target));
                group = target;
            }
            default -> {
                act("PauseGroup", PauseGroupRequest.newBuilder().setGroup(group));
                isPaused = true;
            }
        }
    }

    /** Fails unless the group has exactly the jobs of the model in their states, and a worker gets the waiting ones. Then it deletes the groups. */
    void check() {
        sim.untilAsserted(() -> assertThat(desk().list(group, JobState.STATE_ANY).stream()
                        .map(job -> Map.entry(job.getId(), job.getState()))
                        .distinct())
                .as("the jobs of the group")
                .containsExactlyInAnyOrderElementsOf(model.entrySet()));
        if (isPaused) {
            assertThat(desk().take(group, TOPIC))
                    .as("the jobs of a paused group")
                    .isEmpty();
        }
        resume();
        model.values().removeIf(state -> state != JobState.STATE_WAITING);
        assertThat(Set.copyOf(desk().take(group, TOPIC)))
                .as("the jobs of a worker")
                .isEqualTo(model.keySet());
        for (String name : List.of("first", "second")) {
            desk().admin("DeleteGroup", DeleteGroupRequest.newBuilder().setName(name), DeleteGroupResponse.parser());
        }
    }

    private void resume() {
        if (isPaused) {
            act("ResumeGroup", ResumeGroupRequest.newBuilder().setGroup(group));
            isPaused = false;
        }
    }

    private void act(String method, MessageLite.Builder request) {
        sim.note(method + " in " + group);
        assertThat(desk().act(method, request).getComplete())
                .as("the completion of %s", method)
                .isTrue();
    }

    private JobDesk desk() {
        List<SimNode> up = sim.nodes().stream().filter(SimNode::isUp).toList();
        return new JobDesk(sim, sim.nodes().indexOf(up.get(random.nextInt(up.size()))));
    }
}
