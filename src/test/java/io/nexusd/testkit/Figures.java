package io.nexusd.testkit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a test has measured on its way. Under Maven it goes to {@code target/test-logs}. */
public final class Figures {
    private static final Logger LOG = LoggerFactory.getLogger(Figures.class);

    private Figures() {}

    public static void note(String text) {
        LOG.info("{}", text);
    }
}
