package io.nexusd.measure.scale;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.nexusd.measure.Fleet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Counts log messages of the daemons in this process about suspected or dead members, broken links and blocked event loops.
 * Redirects the log until it is closed.
 */
final class Disturbances extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final List<String> SIGNS = List.of("peer suspected", "link down", "reason=DEAD", "has been blocked");

    /** The loggers of the daemons and of Vert.x. */
    private final Logger log = (Logger) LoggerFactory.getLogger("io");

    private final AtomicLong count = new AtomicLong();

    static Disturbances watch() {
        Disturbances disturbances = new Disturbances();
        disturbances.start();
        disturbances.log.setLevel(Level.INFO);
        disturbances.log.setAdditive(false);
        disturbances.log.addAppender(disturbances);
        return disturbances;
    }

    /** Counts the same in the logs of processes. */
    static long of(Fleet fleet) {
        return fleet.processes().stream()
                .flatMap(process -> Stream.concat(process.logLines().stream(), process.outputLines().stream()))
                .filter(Disturbances::isSign)
                .count();
    }

    private static boolean isSign(String line) {
        return SIGNS.stream().anyMatch(line::contains);
    }

    long count() {
        return count.get();
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (isSign(event.getFormattedMessage())) {
            count.incrementAndGet();
        }
    }

    @Override
    public void close() {
        log.detachAppender(this);
        log.setAdditive(true);
        log.setLevel(null);
    }
}
