package io.nexusd.bench;

import io.nexusd.cli.CliException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Option;

/**
 * The load of {@code nexusd bench} through a client library of others, with the same phases, window, stamps and result. Each publisher
 * is a thread. A message counts as accepted once the library has taken it, so one that the server refuses counts as lost.
 */
abstract class ThreadedLoad implements Phases.Load {
    /** A subscriber wakes waiting publishers after this number of messages, a small part of the window. */
    private static final int PROGRESS_MASK = 63;

    private static final int NOT_PUBLISHING = -1;
    private static final int PROBE_PAUSE_MS = 20;
    private static final int PROBES = 1500;
    private static final int IDLE_POLL_NS = 100_000;
    private static final int TIMEOUT_MS = 5000;

    /** The connection of a publisher. */
    interface Outlet {
        /** Publishes on the topic with that index in {@link #topics}, and takes the array for good. */
        void publish(int topic, byte[] payload);

        /** Called when no further message is ready. */
        default void flush() {}
    }

    @Option(names = "--target", required = true)
    private String target;

    @Option(names = "--target2")
    private String target2;

    @Option(names = "--size", defaultValue = "256")
    int payloadBytes;

    @Option(names = "--topics", defaultValue = "1")
    private int topics;

    @Option(names = "--publishers", defaultValue = "1")
    private int publishers;

    @Option(names = "--subscribers", defaultValue = "1")
    private int subscribers;

    @Option(names = "--rate", defaultValue = "0")
    long ratePerSecond;

    @Option(names = "--duration", defaultValue = "10")
    private double durationS;

    @Option(names = "--warm-up", defaultValue = "3")
    private double warmUpS;

    @Option(names = "--pid", split = ",")
    private List<Long> pids = List.of();

    private final List<Publisher> threads = new ArrayList<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private FlowWindow flow;
    private volatile int phase = NOT_PUBLISHING;
    private volatile Pacer.Schedule schedule;
    private volatile boolean closed;

    /** Subscribes over a new connection, and passes each message to {@link #count}. */
    abstract void subscribe(String server, SubscriberStats tally) throws IOException, InterruptedException;

    /** Opens a new connection. */
    abstract Outlet outlet(String server) throws IOException, InterruptedException;

    /** Closes all connections. */
    abstract void disconnect() throws InterruptedException;

    /** Returns the topics, on which each publisher publishes in turn. They are the same in each run, as those of a fleet of devices. */
    final List<String> topics(String prefix) {
        return IntStream.range(0, topics).mapToObj(index -> prefix + index).toList();
    }

    /** Runs the load once. */
    final Result measure(Consumer<Phases.Progress> progress) {
        List<SubscriberStats> tallies = Stream.generate(() -> new SubscriberStats(publishers))
                .limit(subscribers)
                .toList();
        flow = new FlowWindow(BenchPlan.defaultWindow(payloadBytes), tallies, publishers, this::wake);
        try {
            try {
                connect(tallies);
                Phases.Shape shape = new Phases.Shape(
                        publishers, ratePerSecond, (int) (warmUpS * 1000), (int) (durationS * 1000), TIMEOUT_MS, pids);
                return new Phases(shape, this, flow, tallies, progress).run();
            } finally {
                closed = true;
                threads.forEach(LockSupport::unpark);
                disconnect();
            }
        } catch (IOException e) {
            throw new CliException(CliException.UNREACHABLE, "cannot reach " + target + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException(CliException.FAILED, "interrupted");
        }
    }

    /** Counts a message by the two halves of its {@link PayloadStamp}. */
    final void count(SubscriberStats tally, long intendedNs, long rest) {
        tally.onMessage(intendedNs, rest, System.nanoTime());
        if ((tally.received() & PROGRESS_MASK) == 0) {
            flow.onProgress();
        }
    }

    /** Ends the run with a failure; from any thread. */
    final void fail(Throwable cause) {
        failure.compareAndSet(null, cause);
    }

    private void connect(List<SubscriberStats> tallies) throws IOException, InterruptedException {
        for (SubscriberStats tally : tallies) {
            subscribe(target2 == null ? target : target2, tally);
        }
        for (int i = 0; i < publishers; i++) {
            threads.add(new Publisher(i, outlet(target)));
        }
        for (int probes = 0; !tallies.stream().allMatch(SubscriberStats::isReached); probes++) {
            check();
            if (probes == PROBES) {
                throw new CliException(CliException.TIMED_OUT, "messages from " + target + " reach no subscriber");
            }
            threads.get(0).outlet.publish(0, new byte[PayloadStamp.BYTES]);
            threads.get(0).outlet.flush();
            Thread.sleep(PROBE_PAUSE_MS);
        }
        threads.forEach(Thread::start);
    }

    @Override
    public void begin(int newPhase, Optional<Pacer.Schedule> newSchedule) {
        schedule = newSchedule.orElse(null);
        phase = newPhase;
        threads.forEach(LockSupport::unpark);
    }

    @Override
    public void wake(int publisher) {
        LockSupport.unpark(threads.get(publisher));
    }

    @Override
    public void end() {
        phase = NOT_PUBLISHING;
        // The thread has published its last message once it has seen this flag.
        while (threads.stream().anyMatch(thread -> thread.isAlive() && !thread.idle)) {
            threads.forEach(LockSupport::unpark);
            LockSupport.parkNanos(IDLE_POLL_NS);
        }
    }

    @Override
    public boolean isAnswered() {
        return true;
    }

    @Override
    public long accepted() {
        return flow.totalPublished();
    }

    @Override
    public long rejected() {
        return 0;
    }

    @Override
    public Histogram answerNs() {
        return SubscriberStats.newHistogram();
    }

    @Override
    public void check() {
        if (failure.get() != null) {
            throw new CliException(CliException.FAILED, "the load has failed: " + failure.get());
        }
    }

    private final class Publisher extends Thread {
        private final int index;
        private final Outlet outlet;
        private final byte[] template = new byte[payloadBytes];
        private volatile boolean idle = true;

        Publisher(int index, Outlet outlet) {
            super("load-publisher-" + index);
            setDaemon(true);
            setUncaughtExceptionHandler((thread, e) -> fail(e));
            this.index = index;
            this.outlet = outlet;
            Arrays.fill(template, (byte) 'n');
        }

        @Override
        public void run() {
            while (!closed) {
                int now = phase;
                idle = now == NOT_PUBLISHING;
                if (idle) {
                    LockSupport.park();
                } else {
                    publish(now);
                }
            }
        }

        private void publish(int now) {
            Pacer.Schedule paced = schedule;
            long number = 0;
            while (phase == now && !closed) {
                long due = paced == null ? Long.MAX_VALUE : paced.dueOf(index, System.nanoTime()) - number;
                long room = Math.min(due, flow.available());
                if (room <= 0 && (due <= 0 || flow.park(index))) {
                    LockSupport.park();
                }
                for (long i = 0; i < room && phase == now; i++) {
                    byte[] payload = template.clone();
                    long dueNs = paced == null ? System.nanoTime() : paced.dueNs(index, number);
                    PayloadStamp.write(payload, 0, dueNs, now, index, number);
                    number++;
                    flow.published(index, number);
                    outlet.publish((int) (number % topics), payload);
                }
                outlet.flush();
            }
        }
    }
}
