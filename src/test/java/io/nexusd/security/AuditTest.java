package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.telemetry.Meters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AuditTest {
    private static final Refusal NO_CREDENTIAL = Refusal.unauthenticated("no credential");

    private final Logger logger = (Logger) LoggerFactory.getLogger("nexusd.audit");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Audit audit = new Audit(new Meters(new SimpleMeterRegistry()).security());

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
    }

    @Test
    void shouldLimitTheLinesOfAHostWithManyConnections() {
        for (int port = 1; port <= 1000; port++) {
            audit.refused(Caller.anonymous("10.0.0.1:" + port, false), NO_CREDENTIAL);
        }
        audit.refused(Caller.anonymous("[fd00::1]:5", false), NO_CREDENTIAL);
        // Twice as many if a minute ends meanwhile.
        assertThat(lines.list).hasSizeBetween(11, 22);
        assertThat(lines.list).last().asString().contains("[fd00::1]:5");
    }

    @Test
    void shouldLimitTheLinesOfManyHosts() {
        for (int host = 0; host < 1000; host++) {
            for (int call = 0; call < 20; call++) {
                audit.refused(Caller.anonymous("10.0." + host / 250 + "." + host % 250 + ":1", false), NO_CREDENTIAL);
            }
        }
        // Those of 50 hosts and of all others together, twice as many if a minute ends meanwhile.
        assertThat(lines.list).hasSizeBetween(510, 1021);
    }

    @Test
    void shouldLogADenialAfterManyHarmlessLines() {
        Caller caller = new Caller("ops, intern", Caller.Proof.TOKEN, "127.0.0.1:1", true);
        for (int i = 0; i < 30; i++) {
            audit.administered(caller, "/varz");
            audit.refused(caller, Refusal.denied(caller, Action.SUBSCRIBE, "a", "subscribe", Decision.NOT_ALLOWED));
        }
        audit.refused(caller, Refusal.denied(caller, Action.PUBLISH, "a\" rule=x", "publish", Decision.NOT_ALLOWED));

        assertThat(lines.list)
                .last()
                .asString()
                .contains("principal=\"ops, intern\"")
                .endsWith("topic=\"a\\\" rule\\u003dx\" rule=none");
    }
}
