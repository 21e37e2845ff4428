package io.nexusd.launch;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.model.Version;
import io.nexusd.telemetry.MeterId;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.vertx.micrometer.Label;
import io.vertx.micrometer.MetricsDomain;
import io.vertx.micrometer.MicrometerMetricsOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** The meters of the process, named by the conventions of Prometheus. */
public final class ProcessMeters {
    private static final double NS_PER_SECOND = 1e9;

    private static final Path STATUS = Path.of("/proc/self/status");

    private ProcessMeters() {}

    /** Returns a registry that renames or drops meters whose names violate the conventions of Prometheus. */
    public static PrometheusMeterRegistry registry(Clock clock) {
        PrometheusMeterRegistry registry =
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
        registry.config()
                // Measured in nanoseconds; replaced by process.cpu.seconds.
                .meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"))
                .meterFilter(renamed("system.cpu.count", "system.cpus"));
        return registry;
    }

    /**
     * Returns the options that enable the Vert.x meters of HTTP servers (see {@link ConnectionMeters}) and pools. Those of the event bus
     * would cost time for each message and duplicate our own.
     */
    static MicrometerMetricsOptions ofVertx() {
        Set<String> disabled =
                EnumSet.complementOf(EnumSet.of(MetricsDomain.HTTP_SERVER, MetricsDomain.NAMED_POOLS)).stream()
                        .map(MetricsDomain::toCategory)
                        .collect(Collectors.toSet());
        MicrometerMetricsOptions options = new MicrometerMetricsOptions()
                .setDisabledMetricsCategories(disabled)
                .setLabels(EnumSet.of(Label.LOCAL, Label.POOL_TYPE, Label.POOL_NAME));
        options.setEnabled(true);
        return options;
    }

    @SuppressWarnings("resource")
    public // The listener for garbage collections lives as long as the process.
    static void bind(MeterRegistry registry, Bus bus) {
        MeterId.UPTIME.gauge(
                registry, () -> ManagementFactory.getRuntimeMXBean().getUptime() / 1000.0);
        MeterId.BUILD_INFO.gauge(registry, () -> 1, Version.current());
        FunctionCounter.builder(MeterId.BUS_HANDLER_FAILURES.id(), bus, Bus::handlerFailures)
                .description(MeterId.BUS_HANDLER_FAILURES.help())
                .register(registry);
        FunctionCounter.builder(MeterId.LOG_LINES_DROPPED.id(), registry, any -> Logging.dropped())
                .description(MeterId.LOG_LINES_DROPPED.help())
                .register(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new JvmGcMetrics().bindTo(registry);
        bindOperatingSystem(registry);
    }

    private static void bindOperatingSystem(MeterRegistry registry) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system) {
            FunctionCounter.builder("process.cpu.seconds", system, bean -> bean.getProcessCpuTime() / NS_PER_SECOND)
                    .description("User and system CPU time spent")
                    .register(registry);
        }
        if (Files.isReadable(STATUS)) {
            Gauge.builder("process.resident.memory.bytes", ProcessMeters::residentBytes)
                    .description("Resident memory of the process")
                    .register(registry);
        }
    }

    private static double residentBytes() {
        try {
            return Files.readAllLines(STATUS).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    // The kernel's kB are KiB.
                    .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")) * 1024)
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    private static MeterFilter renamed(String from, String to) {
        return new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                return id.getName().equals(from) ? id.withName(to) : id;
            }
        };
    }
}
