package io.nexusd.sim;

import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.DELIVER_AT;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.nexusd.proto.admin.DeleteGroupRequest;
import io.nexusd.proto.admin.DeleteGroupResponse;
import io.nexusd.proto.admin.GetMeshHealthRequest;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.PurgeGroupResponse;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.GetGroupLoadRequest;
import io.nexusd.proto.jobs.GroupLoad;
import io.nexusd.proto.jobs.JobPage;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListJobsRequest;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each option of a job against each way in which a job enters, moves, leaves and is shown. The bridges have their rows in their own tests. */
@Simulated
@LongRun
class JobOptionTableSimulationTest {
    private static final long DELAY = 120_000;

    private Simulation sim;
    private JobDesk a;
    private JobDesk b;
    private long dueAtMs;

    enum Entry {
        GRPC,
        HTTP_HEADER,
        URL,
        MQTT,
        MQTT_WILL,
        JAVA
    }

    enum Move {
        ROLLOUT,
        KILL,
        RESTART_OF_ALL,
        OTHER_GROUP,
        PAUSE,
        NODE_WITH_WRONG_CLOCK
    }

    enum Exit {
        DELETE_BY_ID,
        DELETE_ALL,
        PURGE,
        DELETE_GROUP
    }

    private void start(Simulation mesh) {
        sim = mesh.set("jobs.groups", "w/j/#")
                .set("mqtt.port", SimNode.MQTT_PORT)
                .up();
        a = new JobDesk(sim, 0);
        b = new JobDesk(sim, sim.nodes().size() - 1);
    }

    private long wallMs() {
        return b.client().subscribe("time").info().getTimestampMs();
    }

    /** Each option, with a value that lasts for {@link #DELAY} from now. */
    private Map<String, String> options() {
        dueAtMs = wallMs() + DELAY;
        return new TreeMap<>(Map.of(
                DELAY_MS,
                DELAY + ".0",
                DELIVER_AT,
                Instant.ofEpochMilli(dueAtMs).toString().replace("Z", "+0000"),
                DEDUP_ID,
                "pay",
                ORDER_KEY,
                "ada"));
    }

    private static PublishRequest.Builder job(String topic, String header, Object value) {
        return GrpcClient.message(topic, "x").putHeaders(header, value.toString());
    }

    private void publish(Entry way, int node, String topic, String text, Map<String, String> headers) {
        switch (way) {
            case GRPC ->
                sim.node(node).client().publish(GrpcClient.message(topic, text).putAllHeaders(headers));
            case JAVA ->
                sim.application(node)
                        .await(client -> client.publishAsync(
                                io.nexusd.client.Message.of(topic, text).headers(headers)));
            case HTTP_HEADER ->
                post(
                        node,
                        topic,
                        text,
                        headers.entrySet().stream()
                                .collect(Collectors.toMap(
                                        header -> (headers.size() > 1 ? "nexusd-header-" : "") + header.getKey(),
                                        Map.Entry::getValue)));
            case URL ->
                headers.forEach((name, value) -> post(
                        node,
                        topic + "?order_id=7&" + name.replace("nexusd-", "").replace('-', '_') + "="
                                + URLEncoder.encode(value, StandardCharsets.UTF_8),
                        text,
                        Map.of()));
            case MQTT, MQTT_WILL -> {
                MqttProperties properties = new MqttProperties();
                headers.forEach((name, value) -> properties.add(new MqttProperties.UserProperty(name, value)));
                MqttDevice device = sim.mqtt(node);
                if (way == Entry.MQTT) {
                    device.connect(topic + text);
                    device.exchange(
                            MqttDevice.message(topic, text, 1, 1)
                                    .properties(properties)
                                    .build(),
                            MqttMessageType.PUBACK);
                } else {
                    device.connect(MqttDevice.session(topic + text, Duration.ZERO)
                            .willFlag(true)
                            .willTopic(topic)
                            .willMessage(text.getBytes(StandardCharsets.UTF_8))
                            .willProperties(properties));
                }
                device.kill();
                sim.run(ofMillis(200));
            }
        }
    }

    private void post(int node, String target, String text, Map<String, String> headers) {
        HttpGet response =
                HttpGet.post(sim, node, "/v1/publish/" + target, headers, text).await();
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    /** Checks the jobs 1 and 2 of each option, which have its name as their topic. */
    private void assertThatOptionsHold(String group) {
        GrpcSubscription worker =
                b.client().subscribe(JobDesk.worker(group, "j/#").setAckTimeoutMs(0));
        sim.run(ofMillis(dueAtMs - wallMs() - 200));
        assertThat(worker.messages())
                .extracting(Message::getTopic)
                .containsExactlyInAnyOrder("j/" + DEDUP_ID, "j/" + ORDER_KEY);
        b.client()
                .acknowledge(
                        AckRequest.newBuilder().setSubscriptionId(worker.id()).setUpTo(2));
        sim.run(ofSeconds(3));
        assertThat(worker.payloads("j/" + ORDER_KEY)).containsExactly("1", "2");
        assertThat(worker.payloads("j/" + DEDUP_ID)).containsExactly("1");
        assertThat(worker.payloads("j/" + DELAY_MS)).containsOnlyOnce("1");
        assertThat(worker.payloads("j/" + DELIVER_AT)).containsExactlyInAnyOrder("1", "2");
    }

    @ParameterizedTest
    @EnumSource
    void shouldApplyEachOptionThroughASidecar(Entry way) {
        Simulation mesh = JobDesk.mesh(1, 3, false);
        mesh.node(1).set("node.role", "sidecar");
        start(mesh);
        Map<String, String> options = options();
        for (int node = 1; node <= 2; node++) {
            for (String name : options.keySet()) {
                publish(way, node, "j/" + name, String.valueOf(node), Map.of(name, options.get(name)));
            }
        }

        assertThatOptionsHold("w");
    }

    @ParameterizedTest
    @EnumSource(names = "URL", mode = EnumSource.Mode.EXCLUDE)
    void shouldNotApplyTheOptionsAmongCopiedHeaders(Entry way) {
        start(JobDesk.mesh(2, 1, false));
        GrpcSubscription plain = a.client().subscribe("j/#");
        options()
                .forEach((name, value) ->
                        a.client().publish(job("j/" + name, name, value).putHeaders("tenant", "acme")));
        GrpcSubscription next = a.client().subscribe(JobDesk.worker("next", "next"));

        for (Message received : plain.awaitMessages(4).messages()) {
            publish(way, 0, "next", "1", received.getHeadersMap());
            publish(way, 0, "next", "2", received.getHeadersMap());
        }
        sim.run(ofSeconds(1));

        assertThat(next.messages())
                .hasSize(8)
                .allSatisfy(job -> assertThat(job.getHeadersMap())
                        .containsKey("tenant")
                        .doesNotContainKeys(DELAY_MS, DELIVER_AT, DEDUP_ID, ORDER_KEY));
    }

    @Test
    void shouldApplyAnOptionThatIsSetAgainBesideItsCopy() {
        start(JobDesk.mesh(3, 1, false));
        a.client().publish(job("j/a", ORDER_KEY, "ada"));
        a.client().publish(job("j/a", DELAY_MS, 2000));
        List<Message> first = a.work(JobDesk.worker("w", "j/#"), null);
        Map<String, String> keyed = first.get(0).getHeadersMap();

        sim.application(0)
                .await(client -> client.publishAsync(
                        io.nexusd.client.Message.of("j/a", "").orderKey("ada").headers(keyed)));
        sim.application(0)
                .await(client -> client.publishAsync(io.nexusd.client.Message.of("j/a", "")
                        .delay(Duration.ofSeconds(2))
                        .headers(first.get(1).getHeadersMap())));

        assertThat(a.list("w", JobState.STATE_WAITING))
                .extracting(JobView::getOrderKey)
                .containsExactly("ada");
        assertThat(a.list("w", JobState.STATE_DELAYED)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEachOptionOfAJobThatMoves(Move move) {
        start(JobDesk.mesh(4, 3, true));
        Map<String, String> options = options();
        options.forEach((name, value) -> publish(Entry.GRPC, 0, "j/" + name, "1", Map.of(name, value)));

        switch (move) {
            case ROLLOUT ->
                sim.nodes().forEach(node -> {
                    node.stop().start();
                    sim.awaitMesh();
                });
            case KILL -> sim.node(0).kill();
            case RESTART_OF_ALL -> restartAll();
            case OTHER_GROUP -> {
                b.take("v", "j/#");
                b.act("MoveJobs", JobDesk.all("w").setTo("v"));
            }
            case PAUSE ->
                b.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w").setDurationMs(30_000));
            case NODE_WITH_WRONG_CLOCK -> restartWithClock(sim.node(1), ofHours(1));
        }
        sim.run(ofSeconds(10));
        options.forEach((name, value) -> publish(Entry.GRPC, 2, "j/" + name, "2", Map.of(name, value)));

        assertThatOptionsHold(move == Move.OTHER_GROUP ? "v" : "w");
    }

    private void restartAll() {
        sim.nodes().forEach(SimNode::kill);
        sim.up().run(ofSeconds(2));
    }

    private void restartWithClock(SimNode node, Duration ahead) {
        node.stop().stepWallClock(ahead);
        node.start();
        sim.awaitMesh().run(ofSeconds(5));
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveNothingOfADeletedJob(Exit exit) {
        start(JobDesk.mesh(5, 3, true));
        a.client().publish(job("j/a", DEDUP_ID, "done"));
        a.take("w", "j/#");
        options().forEach((name, value) -> publish(Entry.GRPC, 0, "j/" + name, "deleted", Map.of(name, value)));
        // Jobs and ids now have different owners.
        restartWithClock(sim.node(0), Duration.ZERO);

        switch (exit) {
            case DELETE_BY_ID ->
                b.list("w", JobState.STATE_ANY)
                        .forEach(job -> b.act(
                                "DeleteJobs",
                                ChangeJobsRequest.newBuilder().setGroup("w").addIds(job.getId())));
            case DELETE_ALL ->
                List.of(JobState.STATE_WAITING, JobState.STATE_DELAYED)
                        .forEach(state -> b.act("DeleteJobs", JobDesk.all("w").setState(state)));
            case PURGE ->
                b.admin("PurgeGroup", PurgeGroupRequest.newBuilder().setName("w"), PurgeGroupResponse.parser());
            case DELETE_GROUP ->
                b.admin("DeleteGroup", DeleteGroupRequest.newBuilder().setName("w"), DeleteGroupResponse.parser());
        }
        sim.run(ofSeconds(1));
        restartAll();

        assertThat(a.client().publish(job("j/a", DEDUP_ID, "done")).getDuplicate())
                .isTrue();
        options()
                .forEach((name, value) -> List.of("1", "2")
                        .forEach(text -> publish(Entry.GRPC, 0, "j/" + name, text, Map.of(name, value))));
        assertThatOptionsHold("w");
    }

    @ParameterizedTest(name = "as dead letters: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRetryFailedJobsAtOnceAndInOrder(boolean hasRepairGroup) {
        start(JobDesk.mesh(6, 2, false));
        if (hasRepairGroup) {
            b.take("repair", "dead");
        }
        options()
                .forEach((name, value) -> List.of("1", "2")
                        .forEach(text -> publish(Entry.GRPC, 0, "j/" + name, text, Map.of(name, value))));
        sim.run(ofMillis(DELAY));
        b.fail("w", "j/#");

        assertThat(b.act("RetryJobs", JobDesk.all(hasRepairGroup ? "repair" : "w"))
                        .getJobs())
                .isEqualTo(7);

        GrpcSubscription worker = b.client().subscribe(JobDesk.worker("w", "j/#"));
        sim.run(ofSeconds(2));
        assertThat(worker.messages()).hasSize(6);
        assertThat(worker.payloads("j/" + ORDER_KEY)).containsExactly("1");
    }

    @Test
    void shouldMoveTheSuccessorsOfARunningJobWhenItHasEnded() {
        start(JobDesk.mesh(7, 3, false));
        GrpcSubscription old = b.client().subscribe(JobDesk.worker("w", "j/#"));
        List<String> ids = a.publish(job("j/a", ORDER_KEY, "ada"), 3).stream()
                .map(PublishResponse::getMessageId)
                .toList();
        b.take("v", "j/#");

        assertThat(b.act("MoveJobs", JobDesk.all("w").setTo("v")).getJobs()).isEqualTo(2);
        sim.node(0).stop();
        assertThat(b.take("v", "j/#")).isEmpty();
        b.client()
                .acknowledge(AckRequest.newBuilder().setSubscriptionId(old.id()).setUpTo(1));

        assertThat(b.take("v", "j/#")).isEqualTo(ids.subList(1, 3));
        assertThat(old.messages()).hasSize(1);
        b.awaitBalance();
    }

    @Test
    void shouldHoldAKeyUntilTheHandlerOfADeletedJobHasEnded() {
        start(JobDesk.mesh(8, 2, false));
        GrpcSubscription worker = b.client().subscribe(JobDesk.worker("w", "j/#"));
        a.publish(job("j/a", ORDER_KEY, "ada"), 2);
        worker.awaitMessages(1);

        b.act("DeleteJobs", JobDesk.all("w").setState(JobState.STATE_RUNNING));
        sim.run(ofSeconds(10));
        assertThat(worker.messages()).hasSize(1);
        b.client()
                .acknowledge(
                        AckRequest.newBuilder().setSubscriptionId(worker.id()).setUpTo(1));
        sim.run(ofSeconds(1));

        assertThat(worker.messages()).hasSize(2);
    }

    @Test
    void shouldOrderAKeyAcrossHandlersAndIgnoreAFilterThatTheyHaveReplaced() {
        start(JobDesk.mesh(9, 2, false));
        a.take("accounts", "account/#");
        GrpcSubscription closed = a.client().subscribe(JobDesk.worker("accounts", "account/closed"));
        GrpcSubscription opened = b.client().subscribe(JobDesk.worker("accounts", "account/opened"));

        a.client().publish(job("account/opened", ORDER_KEY, "ada"));
        a.client().publish(job("account/closed", ORDER_KEY, "ada"));
        sim.run(ofSeconds(3));
        b.client().unsubscribe(opened.id());
        sim.run(ofSeconds(3));

        assertThat(closed.messages()).isEmpty();
        assertThat(b.take("accounts", "account/opened")).hasSize(1);
        assertThat(closed.messages()).hasSize(1);
    }

    @Test
    void shouldShowAndFindKeysAndIdsAndCountOnlyWhatCanRun() {
        start(JobDesk.mesh(10, 2, false));
        String first = a.publish(job("j/a", ORDER_KEY, "ada"), 3).get(0).getMessageId();
        a.publish(job("j/a", ORDER_KEY, "bob"), 100);
        options().forEach((name, value) -> a.client().publish(job("j/a", name, value)));
        ListJobsRequest.Builder all = ListJobsRequest.newBuilder().setGroup("w");

        assertThat(b.admin("ListJobs", all.clone().setOrderKey("ada"), JobPage.parser())
                        .getJobsList())
                .extracting(JobView::getBlockedBy)
                .containsExactly("", first, first, first);
        assertThat(b.admin("ListJobs", all.setDedupId("pay"), JobPage.parser()).getJobsList())
                .extracting(JobView::getDedupId)
                .containsExactly("pay");
        assertThat(b.admin("GetGroupLoad", GetGroupLoadRequest.newBuilder().setGroup("w"), GroupLoad.parser()))
                .isEqualTo(GroupLoad.newBuilder()
                        .setWork(3)
                        .setWaiting(105)
                        .setBlocked(102)
                        .setDelayed(2)
                        .build());
    }

    @Test
    void shouldLogTheIdOfAJobThatTheRetryPolicyFails() {
        start(JobDesk.mesh(11, 1, false).set("jobs.retries", "w attempts=1"));
        String id = a.put("j/a", 1).get(0);

        a.work(JobDesk.worker("w", "j/#"), AckRequest.newBuilder());

        assertThat(sim.node(0).log()).anyMatch(line -> line.contains("job failed") && line.contains(id));
    }

    @Test
    void shouldKeepAPauseAndAnAgeAndNameTheNodeWhoseClockIsAhead() {
        start(JobDesk.mesh(12, 3, true));
        a.put("j/a", 1);
        a.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w").setDurationMs(60_000));

        restartWithClock(sim.node(2), ofHours(1));
        b.put("j/a", 1);

        assertThat(b.take("w", "j/#")).isEmpty();
        assertThat(a.group("w").getPausedMs()).isBetween(1L, 60_000L);
        assertThat(a.group("w").getOldestAgeMs()).isBetween(1L, 60_000L);
        assertThat(a.admin("GetMeshHealth", GetMeshHealthRequest.newBuilder(), GetMeshHealthResponse.parser())
                        .getNodesList())
                .filteredOn(node -> node.toString().contains("its clock"))
                .singleElement()
                .asString()
                .contains(sim.node(2).id(), "3,600 seconds ahead");
        sim.run(ofSeconds(60));
        assertThat(a.take("w", "j/#")).hasSize(2);
    }

    @ParameterizedTest(name = "by {0} s")
    @ValueSource(ints = {600, -60})
    void shouldKeepTimesInMemoryAndOnDiskWhenTheClockIsCorrected(int seconds) {
        start(JobDesk.mesh(13, 1, true).set("jobs.backlog-bytes", 100_000));
        Instant due = Instant.ofEpochMilli(wallMs() + 90_000);
        restartWithClock(sim.node(0), ofSeconds(-seconds));
        a.client().publish(job("j/delay", DELAY_MS, DELAY).putHeaders(DEDUP_ID, "pay"));
        a.publish(job("j/time", DELIVER_AT, due), 200);
        a.publish(job("j/delay", DELAY_MS, DELAY), 199);
        assertThat(sim.node(0).spilledJobs()).isGreaterThan(250);

        sim.node(0).stepWallClock(ofSeconds(seconds));
        sim.run(ofMillis(due.toEpochMilli() - wallMs() - 4000));
        assertThat(a.take("w", "j/#")).isEmpty();
        assertThat(a.take("w", "j/#")).hasSize(200);
        restartAll();

        assertThat(a.take("w", "j/#")).isEmpty();
        assertThat(a.client().publish(job("j/delay", DEDUP_ID, "pay")).getDuplicate())
                .isTrue();
        sim.run(ofSeconds(30));
        assertThat(a.take("w", "j/#")).hasSize(200);
    }

    @Test
    void shouldKeepTheJobsOfADeclaredGroupFromAMemberThatDoesNotAcknowledge() {
        start(JobDesk.mesh(14, 2, false));
        GrpcSubscription plain = b.client().subscribe(GrpcClient.awaiting("j/#").setGroup("w"));

        List<String> ids = a.put("j/a", 10);

        assertThat(a.take("w", "j/#")).isEqualTo(ids);
        assertThat(plain.messages()).isEmpty();
        assertThat(a.group("w").getWarningsList()).singleElement().asString().contains("without acknowledgements");
    }
}
