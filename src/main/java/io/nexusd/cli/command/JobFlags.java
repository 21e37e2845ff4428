package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.client.Message;
import io.nexusd.model.Durations;
import io.nexusd.model.JobTimes;
import io.nexusd.model.Tracked;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of PUBLISH that apply to jobs. */
final class JobFlags {
    @Option(
            names = "--require-job",
            description = "Fail unless every group of workers for the topic takes it as a job.")
    private boolean requireJob;

    @Option(
            names = {"--delay", "--delay-ms"},
            paramLabel = "TIME",
            converter = Delay.class,
            description = "Start the job after this time: milliseconds, or a number with s, m, h or d.")
    private Duration delay;

    @Option(
            names = "--deliver-at",
            paramLabel = "TIME",
            converter = Time.class,
            description = "Start the job at this time, such as 2030-01-31T09:00:00Z.")
    private Instant deliverAt;

    @Option(
            names = "--dedup-id",
            paramLabel = "ID",
            description = "Make one job of all recent publishes with this id and topic.")
    private String dedupId;

    @Option(
            names = "--order-key",
            paramLabel = "KEY",
            description = "Run the jobs with this key one at a time, in order.")
    private String orderKey;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            converter = Keep.class,
            description = "Track the job, keep its outcome for this time, such as 1d, and print only its id.")
    private Duration keep;

    @Option(
            names = "--keep-group",
            paramLabel = "G",
            description = "The group whose job is tracked, if the topic has several.")
    private String keepGroup;

    Message applyTo(Message plain) {
        if (keepGroup != null && keep == null) {
            throw new CliException(
                    CliException.USAGE, "--keep-group has no effect without --keep; add --keep, such as --keep 1d");
        }
        Message job = requireJob ? plain.requireJob() : plain;
        job = delay == null ? job : job.delay(delay);
        job = deliverAt == null ? job : job.deliverAt(deliverAt);
        job = dedupId == null ? job : job.dedupId(dedupId);
        job = keep == null ? job : job.keep(keep);
        job = keepGroup == null ? job : job.keepGroup(keepGroup);
        return orderKey == null ? job : job.orderKey(orderKey);
    }

    boolean hasDedupId() {
        return dedupId != null;
    }

    boolean isTracked() {
        return keep != null;
    }

    static final class Keep implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return Durations.millis(text, TimeUnit.MILLISECONDS)
                    .filter(ms -> ms.signum() > 0 && ms.compareTo(BigDecimal.valueOf(Tracked.MAX_KEEP_MS)) <= 0)
                    .map(ms -> Duration.ofMillis(ms.setScale(0, RoundingMode.UP).longValue()))
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + text + "' is not a time from 1 ms to 14 days; write it as 30s, 10m, 2h or 7d"));
        }
    }

    static final class Delay implements ITypeConverter<Duration> {
        private static final BigDecimal MAX_MS =
                BigDecimal.valueOf(Duration.ofDays(366).toMillis());

        @Override
        public Duration convert(String text) {
            return Durations.millis(text, TimeUnit.MILLISECONDS)
                    .filter(ms -> ms.signum() >= 0 && ms.compareTo(MAX_MS) <= 0)
                    .map(ms -> Duration.ofMillis(ms.setScale(0, RoundingMode.UP).longValue()))
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + text + "' is not a delay from 0 to 366 days; write it as 1500, 30s, 10m, 2h or 7d"));
        }
    }

    static final class Time implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            return Instant.ofEpochMilli(JobTimes.timeMs(text)
                    .orElseThrow(() -> new TypeConversionException("'" + text
                            + (JobTimes.lacksZone(text) ? "' has no time zone" : "' is not a time with an offset")
                            + "; write it as 2030-01-31T09:00:00Z or 2030-01-31T10:00:00+01:00")));
        }
    }
}
