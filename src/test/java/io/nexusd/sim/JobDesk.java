package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.admin.JobGroup;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.JobPage;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListJobsRequest;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.transport.grpc.ServiceNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Publishes, works on and operates jobs through one node by plain gRPC. The mesh needs {@code admin.remote}. */
record JobDesk(Simulation sim, int index) {
    static Simulation mesh(long seed, int size, boolean hasDisks) {
        Simulation sim = new Simulation(seed, size).set("admin.remote", true);
        return hasDisks ? sim.set("data.dir", "data") : sim;
    }

    GrpcClient client() {
        return sim.node(index).client();
    }

    List<PublishResponse> publish(PublishRequest.Builder message, int count) {
        return client().stream("PublishStream", Collections.nCopies(count, message.build()), PublishResponse.parser());
    }

    /** Publishes jobs, all of which have to be confirmed, and returns their ids. */
    List<String> put(String topic, int count) {
        List<PublishResponse> responses = publish(GrpcClient.message(topic, "order"), count);
        assertThat(responses).allMatch(response -> response.getCopies() > 0);
        return responses.stream().map(PublishResponse::getMessageId).toList();
    }

    static SubscribeRequest.Builder worker(String group, String filter) {
        return GrpcClient.awaiting(filter).setGroup(group).setAckMode(AckMode.ACK_EXPLICIT);
    }

    /** Works until nothing has come for three seconds, and returns the jobs. It rejects each like the given request, or completes it for null. */
    List<Message> work(SubscribeRequest.Builder options, AckRequest.Builder rejection) {
        GrpcSubscription worker = client().subscribe(options);
        List<Message> seen = new ArrayList<>();
        while (sim.runUntil(() -> worker.messages().size() > seen.size(), ofSeconds(3))) {
            List<Message> fresh = worker.messages().stream().skip(seen.size()).toList();
            seen.addAll(fresh);
            List<Long> ids = fresh.stream().map(Message::getDeliveryId).toList();
            client().acknowledge((rejection == null
                            ? AckRequest.newBuilder().addAllDeliveryIds(ids)
                            : rejection.clone().addAllRejected(ids))
                    .setSubscriptionId(worker.id()));
        }
        client().unsubscribe(worker.id());
        return seen;
    }

    /** Completes all jobs that are due, and returns their ids. */
    List<String> take(String group, String filter) {
        return work(worker(group, filter), null).stream()
                .map(Message::getMessageId)
                .toList();
    }

    /** Lets all jobs that are due fail after two attempts. */
    void fail(String group, String filter) {
        work(
                worker(group, filter).setMaxDeliveries(2).setDeadLetterTopic("dead"),
                AckRequest.newBuilder().setError("card declined"));
    }

    <R> R admin(String method, MessageLite.Builder request, Parser<R> parser) {
        return client().stream(ServiceNames.path(ServiceNames.ADMIN, method), List.of(request.build()), parser)
                .get(0);
    }

    ActionResult act(String method, MessageLite.Builder request) {
        return admin(method, request, ActionResult.parser());
    }

    static ChangeJobsRequest.Builder all(String group) {
        return ChangeJobsRequest.newBuilder().setGroup(group).setAll(true);
    }

    JobGroup group(String name) {
        return admin("GetGroups", GetGroupsRequest.newBuilder(), GetGroupsResponse.parser()).getGroupsList().stream()
                .filter(group -> group.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** The jobs of all pages. */
    List<JobView> list(String group, JobState state) {
        List<JobView> jobs = new ArrayList<>();
        ListJobsRequest.Builder request =
                ListJobsRequest.newBuilder().setGroup(group).setState(state);
        do {
            JobPage page = admin("ListJobs", request, JobPage.parser());
            jobs.addAll(page.getJobsList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return jobs;
    }

    void awaitBalance() {
        sim.nodes().stream().filter(SimNode::isUp).forEach(SimNode::awaitBalance);
    }
}
