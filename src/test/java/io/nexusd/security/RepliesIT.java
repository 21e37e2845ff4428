package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests under the recommended access rules, with a responder that may do more than the requester. */
@ExtendWith(ShowLogs.class)
@LongRun
class RepliesIT {
    private static TestDaemon daemon;
    private static NexusdClient service;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        Path rules = Files.writeString(dir.resolve("acl.yaml"), """
                rules:
                - {who: ["*"], allow: [subscribe], topics: ["replies/{principal}/#", "own/{principal}/#", "config/#"]}
                - {who: [gw], allow: [publish], topics: [price, jobs, notes]}
                - {who: [service], allow: [publish, subscribe], topics: ["replies/#", "own/#", "config/#", price, jobs, dead]}
                """);
        Path tokens = Files.writeString(
                dir.resolve("tokens.yaml"),
                "gw: [" + TokenFile.hash("gw") + "]\nservice: [" + TokenFile.hash("service") + "]");
        daemon = TestDaemon.onLoopback("replies")
                .environment("NEXUSD_ACL_FILE", rules.toString())
                .environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                .start()
                .awaitReady();
        service = NexusdClient.builder("127.0.0.1:" + daemon.appPort())
                .token("service")
                .connect();
        service.respond(Subscribe.to("price"), request -> request.reply(request.header("reply-to")));
    }

    @AfterAll
    static void stop() {
        service.close();
        daemon.close();
    }

    @Test
    void shouldAnswerTheCommandLine() {
        assertThat(cli("--token", "gw", "REQUEST", "price", "x", "--timeout", "30000"))
                .startsWith("replies/gw/");
        assertThat(cli("--token", "gw", "REQUEST", "price", "x", "--timeout", "30000", "--reply-topic", "own/gw"))
                .startsWith("own/gw/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead", "config/x", "config/gw/replies", "replies/other/1"})
    void shouldRefuseAReplyOnATopicOfOthers(String topic) {
        request("price", "replies/gw/1");
        assertThatThrownBy(() -> request("price", topic))
                .hasMessageContainingAll("PERMISSION_DENIED", "reply-to", topic);
    }

    @Test
    void shouldKeepADeadLetterWhoseReplyTopicTheWorkerMayNotUse() {
        try (ForeignSubscription dead = daemon.client().withToken("service").subscribe("dead")) {
            service.subscribe(Subscribe.to("jobs").manual().giveUpAfter(1, "dead"), ReceivedMessage::reject);
            request("jobs", "notes");
            assertThat(dead.awaitMessages(1).payloads()).hasSize(1);
        }
    }

    private static void request(String topic, String replyTo) {
        daemon.client()
                .withToken("gw")
                .publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .putHeaders("reply-to", replyTo)
                        .build());
    }

    private static String cli(String... arguments) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", arguments)
                .ends(0)
                .text();
    }
}
