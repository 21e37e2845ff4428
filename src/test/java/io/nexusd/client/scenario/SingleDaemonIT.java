package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.Figures;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios of all clients that need no mesh. */
@LongRun
@ExtendWith(ShowLogs.class)
class SingleDaemonIT {
    private static final int MIB = 1024 * 1024;
    private static final String RULES = """
            rules:
              - {who: [anonymous, "*"], allow: [publish, subscribe, admin, watch], topics: ["#"]}
              - {who: [anonymous], deny: [publish], topics: [forbidden]}
            """;

    @TempDir
    static Path directory;

    private static List<Application> applications = List.of();
    private static TestDaemon daemon;
    private static String address;

    @BeforeAll
    static void start() throws IOException {
        applications = Application.inEachLanguage();
        daemon = TestDaemon.onLoopback("single")
                .environment(
                        "NEXUSD_AUTH_TOKENS",
                        TokenFiles.permit(directory, "first").toString())
                .environment(
                        "NEXUSD_ACL_FILE",
                        Files.writeString(directory.resolve("acl.yaml"), RULES).toString())
                .start()
                .awaitReady();
        address = "127.0.0.1:" + daemon.appPort();
    }

    @AfterAll
    static void stop() {
        applications.forEach(Application::close);
        if (daemon != null) {
            daemon.close();
        }
    }

    @Test
    void shouldRenewTheTokenOfOpenStreams() throws IOException {
        String where = address + " token=" + TokenFiles.replace(directory.resolve("token"), "first\n");
        try (Numbers numbers = new Numbers(applications, "rotation")) {
            List<Role> workers = applications.stream()
                    .map(application -> application.start(
                            "work ack=1 topic=renewed group=" + application.language() + " at=" + where))
                    .toList();
            CliRun monitor = CliRun.start(
                            "127.0.0.1",
                            daemon.appPort(),
                            "",
                            "--token-file",
                            directory.resolve("token").toString(),
                            "MONITOR",
                            "renewed",
                            "--ready",
                            "--count",
                            "2")
                    .awaitReady();
            daemon.client().publish("renewed", "long sleep 12000");
            numbers.listen(where);
            numbers.publish(where);
            TokenFiles.permit(directory, "first", "second");
            try (NexusdClient probe =
                    NexusdClient.builder(address).token("second").connect()) {
                Application.waitFor(
                        "the new token",
                        () -> probe.publishAsync(Message.of("probe", ""))
                                .handle((receipt, failure) -> failure == null)
                                .toCompletableFuture()
                                .get());
            }
            TokenFiles.replace(directory.resolve("token"), "second\n");
            // Seven seconds of publishing, in which each client reads the file.
            numbers.awaitMore(1400);
            TokenFiles.permit(directory, "second");
            await().atMost(Application.LIMIT)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> daemon.client().withToken("first").topics())
                            .hasMessageContaining("UNAUTHENTICATED"));
            daemon.client().publish("renewed", "last sleep 0");
            for (Role worker : workers) {
                worker.awaitEvents("done", 2);
                assertThat(worker.events("started")).as(worker.toString()).containsExactly("long", "last");
                assertThat(worker.events("resumed")).as(worker.toString()).isEmpty();
                worker.close();
            }
            monitor.ends(0);
            numbers.assertComplete();
            numbers.assertUninterrupted();
        }
    }

    @Test
    void shouldShowTheCopiesOfAJobAndRefuseOneWithTooFewForNow() {
        try (ScriptedDaemon scripted = new ScriptedDaemon()) {
            int refusals = 0;
            for (Application application : applications) {
                for (String how : List.of("job", "job awaits=1")) {
                    Role confirmed = application.start(how + " topic=copied at=" + scripted.address());
                    Role refused = application.start(how + " topic=lonely at=" + scripted.address());
                    assertThat(confirmed.events("outcome"))
                            .as(confirmed + " " + how)
                            .containsExactly("copies 2");
                    assertThat(refused.events("outcome"))
                            .as(refused + " " + how)
                            .singleElement()
                            .asString()
                            .startsWith("TEMPORARY ")
                            .endsWith(ScriptedDaemon.REFUSAL);
                    assertThat(scripted.refusals()).isEqualTo(++refusals);
                    List.of(confirmed, refused).forEach(Role::close);
                }
            }
        }
    }

    @Test
    void shouldNotCallItSafeToRepeatAJobThatMayExist() {
        try (ScriptedDaemon scripted = new ScriptedDaemon()) {
            for (Application application : applications) {
                assertThat(outcomeOf(application, "job topic=doubt at=" + scripted.address()))
                        .containsPattern("(?i)unconfirmed|unanswered|may have been published")
                        .contains("a node has failed");
            }
        }
    }

    @Test
    void shouldInsistOnAJobAndShowTheGroupsThatMissAMessage() {
        try (ScriptedDaemon scripted = new ScriptedDaemon()) {
            for (Application application : applications) {
                for (String how : List.of("job", "job awaits=1")) {
                    String job = how + " at=" + scripted.address();
                    assertThat(outcomeOf(application, job + " topic=copied required=1"))
                            .endsWith("copies 2");
                    assertThat(outcomeOf(application, job + " topic=plain")).endsWith("copies 0");
                    assertThat(outcomeOf(application, job + " topic=full required=1"))
                            .contains("the group is full");
                    Role missed = application.start(job + " topic=full");
                    application.tell(missed, "job");
                    missed.awaitEvents("outcome", 2);
                    assertThat(missed.events("outcome")).as(missed.toString()).containsOnly("missed mail/full audit/#");
                    missed.close();
                }
                application.expect(
                        "one warning of each client",
                        () -> (application.errors() + application.otherOutput())
                                        .split("full groups have missed", -1)
                                        .length
                                == 3);
            }
        }
    }

    @Test
    void shouldSendAgainWhatADaemonHasNotBegun() {
        List<ScriptedDaemon.Refusal> refusals = List.of(
                new ScriptedDaemon.Refusal("any text, even jobs.min-copies", "not-ready"),
                new ScriptedDaemon.Refusal("any text", "of-a-later-release"));
        try (ScriptedDaemon scripted = new ScriptedDaemon()) {
            for (Application application : applications) {
                for (String how : List.of("job", "job awaits=1")) {
                    for (ScriptedDaemon.Refusal refusal : refusals) {
                        scripted.refuseOnce(refusal);
                        assertThat(outcomeOf(application, how + " topic=copied at=" + scripted.address()))
                                .as("%s", refusal)
                                .endsWith("copies 2");
                    }
                }
            }
        }
    }

    private static String outcomeOf(Application application, String command) {
        Role publisher = application.start(command);
        publisher.close();
        return application.language() + " " + command + ": "
                + publisher.events("outcome").get(0);
    }

    @Test
    void shouldSendTheBeginningOfAnErrorUnlessToldNotTo() {
        for (Application application : applications) {
            try (ScriptedDaemon scripted = new ScriptedDaemon()) {
                for (String how : List.of("work", "work discreet=1")) {
                    int before = scripted.errors().size();
                    Role worker = application.start(how + " ack=1 topic=rant at=" + scripted.address());
                    application.expect("the rejection", () -> scripted.errors().size() > before);
                    worker.close();
                }
                assertThat(scripted.errors().get(0))
                        .as(application.language().name())
                        .endsWith("\u20ac");
                assertThat(scripted.errors().get(0).getBytes(StandardCharsets.UTF_8))
                        .hasSizeBetween(1022, 1024);
                assertThat(scripted.errors().get(1))
                        .as(application.language().name())
                        .isEmpty();
            }
        }
    }

    @Test
    void shouldPassOnTheReasonTheOriginAndTheTimesOfAGap() {
        try (ScriptedDaemon scripted = new ScriptedDaemon()) {
            for (Application application : applications) {
                Role listener = application.start("listen topic=gap at=" + scripted.address());
                application.start("job topic=gap at=" + scripted.address()).close();
                application.start("job topic=cut at=" + scripted.address()).close();
                listener.awaitEvents("gap", 2);
                assertThat(listener.events("gap"))
                        .as(listener.toString())
                        .containsExactly(
                                "node_lost origin 1700000000123 1700000009456",
                                "node_lost,evicted origin 1700000000123 1700000009457");
                listener.close();
            }
        }
    }

    @Test
    void shouldShowCopiesRefusalsAndGapsOnTheCommandLine() {
        try (ScriptedDaemon scripted = new ScriptedDaemon()) {
            CliRun listener =
                    cli(scripted, "SUB", "gap", "--ready", "--count", "1").awaitReady();
            assertThat(cli(scripted, "--json", "PUB", "gap", "x")
                            .ends(0)
                            .objects()
                            .get(0)
                            .getInteger("copies"))
                    .isEqualTo(2);
            assertThat(cli(scripted, "PUB", "lonely", "x").ends(3).err())
                    .contains("refused for now", ScriptedDaemon.REFUSAL);
            assertThat(listener.ends(0).err())
                    .contains(
                            "(reason=node_lost source=origin from=2023-11-14T22:13:20.123Z until=2023-11-14T22:13:29.456Z)");
        }
    }

    private static CliRun cli(ScriptedDaemon scripted, String... arguments) {
        return CliRun.start("127.0.0.1", scripted.port(), "", arguments);
    }

    @Test
    void shouldTellADeniedPublishFromOtherRefusals() {
        for (Application application : applications) {
            Role denied = application.start("request topic=forbidden action=sleep at=" + address);
            Role refused = application.start("request topic=wild/# action=sleep at=" + address);
            assertThat(denied.events("reply")).singleElement().asString().startsWith("DENIED ");
            assertThat(refused.events("reply"))
                    .singleElement()
                    .asString()
                    .contains("wildcard")
                    .doesNotContain("DENIED");
        }
    }

    @Test
    void shouldHandleTheBacklogInADrain() {
        // More than the windows of HTTP/2 hold, so that some wait in the daemon.
        List<Role> members = membersWithBacklog("drained", 2, 300, 40_000);
        members.forEach(member -> member.application().tell(member, "drain"));
        for (Role member : members) {
            member.awaitClosed();
            assertThat(member.events("done")).as(member.toString()).hasSize(301).doesNotHaveDuplicates();
        }
    }

    @Test
    void shouldReportWhatAPlainCloseDiscards() {
        List<Role> members = membersWithBacklog("closed", 1000, 300, 0);
        members.forEach(Role::beginClosing);
        for (Role member : members) {
            member.awaitClosed();
            int started = member.events("started").size();
            String reports = member.application().errors()
                    + member.events("problem")
                    + member.application().otherOutput();
            assertThat(started).isLessThan(301);
            assertThat(reports)
                    .as(member.toString())
                    .containsPattern(
                            "(?i)(discarded|closed).*\\b" + (301 - started) + "\\b|dropped\":" + (301 - started));
        }
    }

    /** Returns the only member of a group in each language, while it works on a first job that holds up the others. */
    private static List<Role> membersWithBacklog(String topic, int jobMs, int jobs, int paddingBytes) {
        List<Role> members = applications.stream()
                .map(application -> application.start(
                        "work patient=true topic=" + topic + " group=" + application.language() + " at=" + address))
                .toList();
        try (NexusdClient publisher = NexusdClient.connect(address)) {
            publisher.publish(topic, "first sleep 3000");
            for (int id = 1; id < jobs; id++) {
                publisher.publishAsync(Message.of(topic, id + " sleep " + jobMs + " ".repeat(paddingBytes)));
            }
            publisher.publish(topic, "last sleep 0");
        }
        members.forEach(member -> member.awaitEvents("started", 1));
        return members;
    }

    @Test
    @ReleaseRun
    void shouldKeepMemoryFlatWhileAHandlerStalls() {
        List<Role> stalled = applications.stream()
                .map(application -> application.start("work topic=flood at=" + address))
                .toList();
        try (NexusdClient publisher = NexusdClient.connect(address)) {
            publisher.publish("flood", "0 sleep 3600000");
            stalled.forEach(role -> role.awaitEvents("started", 1));
            List<Long> before =
                    applications.stream().map(Application::residentBytes).toList();
            Message filler = Message.of("flood", new byte[MIB / 16]);
            for (int i = 0; i < 400 * 16; i++) {
                publisher.publishAsync(filler);
            }
            publisher.publish(filler);
            for (int i = 0; i < applications.size(); i++) {
                long growthMib = (applications.get(i).residentBytes() - before.get(i)) / MIB;
                Figures.note(stalled.get(i) + " has grown by " + growthMib + " MiB");
                assertThat(growthMib).as("growth of %s in MiB", stalled.get(i)).isLessThan(80);
            }
        }
    }
}
