package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestDaemon;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All clients at a daemon of release 0.1.0, which has neither positions nor leases. */
@LongRun
@ExtendWith(ShowLogs.class)
class ReleasedDaemonIT {
    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("released")
                .command(Program.java("-jar", Baseline.file("nexusd.jar").toString()))
                .environment("NEXUSD_HISTORY_MESSAGES_PER_TOPIC", "10")
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        if (daemon != null) {
            daemon.close();
        }
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void shouldResumeAndFinishJobs(Language language) {
        AtomicInteger target = new AtomicInteger(daemon.appPort());
        String topic = "numbers/" + language;
        try (Application application = new Application(language);
                NexusdClient publisher = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
                TcpProxy proxy = new TcpProxy(target::get)) {
            JobQueue queue = new JobQueue(publisher, application);
            Role worker = queue.worker("127.0.0.1:" + proxy.port());
            Role listener = application.start("listen topic=" + topic + " at=127.0.0.1:" + proxy.port());
            publisher.publish(topic, "first");
            listener.awaitEvents("got", 1);
            queue.publish(50, "sleep 20");
            worker.awaitEvents("done", 5);
            target.set(FreePort.tcp());
            proxy.cut();
            IntStream.range(0, 50).forEach(number -> publisher.publish(topic, "missed"));
            target.set(daemon.appPort());

            listener.awaitEvents("got", 11);
            assertThat(listener.events("problem")).singleElement().asString().containsPattern("(?i)missed\\W+40");
            Role own = application.start("publish topic=" + topic + " at=127.0.0.1:" + daemon.appPort());
            listener.awaitEvents("got", 12);
            worker.awaitEvents("resumed", 1);
            queue.publish(1, "extend 1000");
            worker.awaitEvents("started", 51);
            List.of(worker, own).forEach(Role::close);
            assertThat(worker.events("done")).hasSize(51).doesNotHaveDuplicates();
            assertThat(own.events("problem")).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void shouldNotLetTheDaemonIgnoreJobOptions(Language language) {
        String address = "127.0.0.1:" + daemon.appPort();
        String job = "job topic=options at=" + address + " ";
        try (Application application = new Application(language);
                NexusdClient subscriber = NexusdClient.connect(address)) {
            List<String> received = new CopyOnWriteArrayList<>();
            subscriber.subscribe(Subscribe.to("options"), message -> received.add(message.text() + message.headers()));
            for (String option : List.of("delay=1", "due=1", "id=a", "key=a", "id=a awaits=1")) {
                assertThat(application.start(job + option).events("outcome").get(0))
                        .contains("older than version 0.4");
            }
            application.start(job + "resends=1 text=plain");
            application.expect("the plain message", () -> !received.isEmpty());
            assertThat(received).containsExactly("plain{}");
        }
    }
}
