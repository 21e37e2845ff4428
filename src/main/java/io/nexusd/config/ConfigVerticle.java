package io.nexusd.config;

import io.micrometer.core.instrument.Counter;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Configuration.NotApplied;
import io.nexusd.bus.Configuration.ReloadResult;
import io.nexusd.bus.Configuration.SharedHash;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ConfigChanged;
import io.nexusd.config.keys.JobKeys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.SafeValue;
import io.nexusd.config.security.CertificateExpiry;
import io.nexusd.config.security.Providers;
import io.nexusd.config.security.Revocations;
import io.nexusd.config.security.SecurityLoader;
import io.nexusd.config.source.ConfigStores;
import io.nexusd.config.source.Problem;
import io.nexusd.config.source.Snapshot;
import io.nexusd.config.source.StoreContent;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.GetConfigResponse;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.security.AccessRules;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.ServerPolicy;
import io.nexusd.security.SidecarAccess;
import io.nexusd.security.SidecarCertificates;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the effective configuration, reloads it when files change or on request, and publishes CONFIG_CHANGED. A reload is all or
 * nothing: if any value is invalid, the previous configuration stays in effect, except for {@link Revocations}.
 */
public final class ConfigVerticle extends VerticleBase {
    /** Edits are detected within this interval plus the time until the file is stable. */
    public static final int SCAN_INTERVAL_MS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(ConfigVerticle.class);
    /** A file of credentials that is missing for this time is deleted, and not just being replaced. */
    private static final long MISSING_MS = 5000;

    private static final long MINUTE_MS = 60_000;

    private final Bus bus;
    private final Meters meters;
    /** Whether edits are detected; otherwise files are read again on RELOAD only. */
    private final boolean watch;

    private final int scanIntervalMs;
    /** Also read by the thread that reads the files. */
    private volatile EffectiveConfig current;

    private final RestartKeys restartKeys;
    /** The settings that the components have. */
    private Settings published;

    /** That of the current configuration, without what rejected reloads have revoked since. */
    private SecuritySettings security;
    /** 1 or 0; read by the metrics registry on other threads. */
    private final AtomicInteger lastReloadSuccessful = new AtomicInteger(1);

    private final AtomicInteger accessRulesValid = new AtomicInteger(1);

    private ReloadResult lastReload;
    /** Settings that components could not apply, by keys. */
    private final Map<String, NotApplied> notApplied = new TreeMap<>();

    /** Read by the metrics registry on other threads. */
    private final AtomicInteger accessRules = new AtomicInteger();

    private final CertificateExpiry expiry;
    private boolean stopped;

    /** Adds what a sidecar has got from its servers. */
    private UnaryOperator<SecuritySettings> withServers;

    private ConfigStores stores;
    private Providers providerKeys;
    private Counter succeeded;
    private Counter failed;

    /**
     * Creates the verticle. It detects edits of the files.
     *
     * @param initial the configuration from {@link ConfigLoader}
     */
    public ConfigVerticle(Bus bus, Meters meters, EffectiveConfig initial) {
        this(bus, meters, initial, true, SCAN_INTERVAL_MS);
    }

    ConfigVerticle(Bus bus, Meters meters, EffectiveConfig initial, boolean watch, int scanIntervalMs) {
        this.bus = bus;
        this.meters = meters;
        this.watch = watch;
        this.scanIntervalMs = scanIntervalMs;
        current = initial;
        restartKeys = new RestartKeys(initial);
        published = initial.settings();
        security = initial.security();
        withServers = initial.settings().node().role() == Settings.Role.SIDECAR
                ? SidecarAccess::awaiting
                : UnaryOperator.identity();
        expiry = new CertificateExpiry(meters.registry());
    }

    @Override
    public Future<?> start() {
        lastReload = new ReloadResult(System.currentTimeMillis(), true, List.of(), List.of());
        registerMeters();
        warnOfDroppedJobs(List.of());
        bus.answer(Configuration.EFFECTIVE, () -> Future.succeededFuture(effective()));
        bus.answer(
                Configuration.SHARED,
                () -> Future.succeededFuture(Config.newBuilder()
                        .addAllValues(SharedConfig.values(current))
                        .build()));
        bus.answer(Configuration.RELOAD, this::reload);
        bus.on(Configuration.NOT_APPLIED, this::onNotApplied);
        bus.on(Configuration.SERVER_POLICY, this::onServerPolicy);
        providerKeys = new Providers(vertx, meters.registry(), this::publishChange);
        providerKeys.follow(security);
        bus.answer(Configuration.REFRESH_KEYS, wanted -> providerKeys.refresh(wanted.issuer()));
        ConfigReader reader = new ConfigReader(current.sources());
        stores = new ConfigStores(
                vertx,
                current.sources().environment(),
                () -> reader.read(current.namedPaths()),
                watch ? scanIntervalMs : ConfigStores.NEVER,
                this::onChange);
        publishHash();
        checkSecurity();
        vertx.setPeriodic(MINUTE_MS, timer -> {
            expiry.check(current.security(), Instant.now());
            retry();
        });
        return Future.succeededFuture();
    }

    private void onServerPolicy(ServerPolicy policy) {
        vertx.executeBlocking(policy::parse)
                .onSuccess(rules -> {
                    withServers = own -> SidecarAccess.under(policy, rules, own);
                    LOG.info(
                            "access rules of the servers applied rules={}",
                            rules.map(AccessRules::size).map(String::valueOf).orElse("none"));
                    if (policy.isCredentialRequired()
                            && !SecurityLoader.hasCredentials(current.settings(), security.tls())) {
                        LOG.warn(
                                "the servers require credentials (auth.required) and this sidecar accepts none, so it refuses its"
                                        + " application; give it a sidecar certificate, or set auth.tokens");
                    }
                    countRules();
                    publishChange();
                })
                .onFailure(e -> LOG.error(
                        "access rules of the servers cannot be read, the former ones stay; upgrade this sidecar: {}",
                        e.getMessage()));
    }

    private void countRules() {
        accessRules.set(withServers.apply(current.security()).access().rules());
    }

    private void publishChange() {
        Settings before = published;
        published = restartKeys.inForce(current);
        bus.publish(
                Lifecycle.CONFIG_CHANGED,
                new ConfigChanged(before, published, withServers.apply(providerKeys.addTo(security))));
        warnOfDroppedJobs(JobKeys.droppingJobs(before.jobs()));
    }

    private void warnOfDroppedJobs(List<String> reported) {
        List<String> settings = JobKeys.droppingJobs(current.settings().jobs());
        if (!reported.containsAll(settings)) {
            LOG.warn("these settings can drop confirmed jobs: {}", String.join("; ", settings));
        }
    }

    private void publishHash() {
        bus.publish(Configuration.SHARED_HASH, new SharedHash(SharedConfig.hash(current)));
    }

    private void checkSecurity() {
        countRules();
        expiry.check(current.security(), Instant.now());
    }

    @Override
    public Future<?> stop() {
        stopped = true;
        providerKeys.stop();
        return stores.close();
    }

    private void onNotApplied(NotApplied report) {
        if (report.problem().isEmpty()) {
            notApplied.remove(report.keys());
        } else {
            notApplied.put(report.keys(), report);
        }
        updateGauge();
    }

    private void onRestartKeyChanged(NotApplied report) {
        if (!report.problem().isEmpty()) {
            LOG.warn("config not applied {}", report.problem());
        }
        onNotApplied(report);
    }

    private void updateGauge() {
        lastReloadSuccessful.set(outcome().successful() ? 1 : 0);
    }

    /** The result of the last reload, including the settings that could not be applied. */
    private ReloadResult outcome() {
        if (notApplied.isEmpty()) {
            return lastReload;
        }
        List<String> problems = new ArrayList<>(lastReload.problems());
        notApplied.values().forEach(report -> problems.add(report.problem()));
        boolean onlyDefaults = notApplied.values().stream().allMatch(NotApplied::isDefault);
        return new ReloadResult(
                lastReload.atMs(), lastReload.successful() && onlyDefaults, lastReload.changedKeys(), problems);
    }

    private Future<ReloadResult> reload() {
        bus.publish(Configuration.RELOADING);
        return stores.retrieve()
                .compose(this::evaluate)
                .recover(failure -> Future.succeededFuture(unreadable(failure)))
                .map(evaluated -> {
                    ReloadResult result = apply(evaluated);
                    record(result);
                    bus.publish(Configuration.RELOADED, result);
                    return result;
                });
    }

    private void onChange(StoreContent content) {
        if (stopped) {
            return;
        }
        evaluate(content).onComplete(evaluated -> {
            if (stopped) {
                return;
            }
            ReloadResult result = apply(evaluated.succeeded() ? evaluated.result() : unreadable(evaluated.cause()));
            // The first scan and edits of comments change no value and are not reported.
            if (!result.successful() || !result.changedKeys().isEmpty() || !lastReload.successful()) {
                record(result);
            }
        });
    }

    /** Evaluates rejected files again: a certificate may have become valid in the meantime. */
    private void retry() {
        if (stopped || lastReload.successful()) {
            return;
        }
        stores.latest()
                .ifPresent(content -> evaluate(content).onSuccess(evaluated -> {
                    if (!stopped && evaluated.config().isPresent()) {
                        record(apply(evaluated));
                    }
                }));
    }

    /**
     * Evaluates the files on a worker thread, since large ones take a while, and applies the revocations of rejected ones. Evaluations
     * complete in the order of the calls.
     */
    private Future<Evaluation.Result> evaluate(StoreContent content) {
        record Evaluated(Evaluation.Result result, Optional<Revocations> revocations) {}
        Snapshot snapshot = content.files();
        EffectiveConfig inForce = current;
        return vertx.executeBlocking(() -> {
                    Evaluation.Result result = checkChange(inForce, evaluate(inForce, content));
                    return new Evaluated(
                            result,
                            result.config().isPresent()
                                    ? Optional.empty()
                                    : Optional.of(Revocations.read(inForce, snapshot, false)));
                })
                .map(evaluated -> {
                    evaluated.revocations().ifPresent(revocations -> {
                        revoke(revocations);
                        revokeIfLasting(snapshot);
                    });
                    return evaluated.result();
                });
    }

    private static Evaluation.Result evaluate(EffectiveConfig inForce, StoreContent content) {
        Snapshot snapshot = content.files();
        Optional<String> file = inForce.file();
        if (file.isPresent() && snapshot.isAbsent()) {
            return Evaluation.Result.failed(removed(file.get()));
        }
        return file.isPresent() && snapshot.isEmpty() && !inForce.hasEmptyFile()
                ? Evaluation.Result.failed(emptied(file.get()))
                : Evaluation.evaluate(content.sourcesFrom(inForce.sources()), snapshot, inForce.security());
    }

    /** Rejects a valid configuration to which a running node must not change. */
    private static Evaluation.Result checkChange(EffectiveConfig inForce, Evaluation.Result result) {
        List<Problem> problems = new ArrayList<>();
        result.config().ifPresent(next -> {
            otherPrincipal(inForce, next).ifPresent(problems::add);
            problems.addAll(MissingLines.problems(inForce, next));
        });
        return problems.isEmpty() ? result : new Evaluation.Result(Optional.empty(), problems, List.of());
    }

    /** The instance id of a restricted sidecar is derived from its principal, so the other nodes would refuse it under another. */
    private static Optional<Problem> otherPrincipal(EffectiveConfig inForce, EffectiveConfig next) {
        return SidecarCertificates.ownPrincipal(next.security().tls())
                        .equals(SidecarCertificates.ownPrincipal(
                                inForce.security().tls()))
                ? Optional.empty()
                : Optional.of(new Problem(
                        "tls.cert",
                        next.shown(SecurityKeys.TLS_CERT),
                        "",
                        "changes the principal of this node; restart it to use that certificate"));
    }

    private void revokeIfLasting(Snapshot rejected) {
        vertx.timer(MISSING_MS).onSuccess(tick -> {
            EffectiveConfig inForce = current;
            if (!stopped && stores.latest().map(StoreContent::files).equals(Optional.of(rejected))) {
                vertx.executeBlocking(() -> Revocations.read(inForce, rejected, true))
                        .onSuccess(this::revoke);
            }
        });
    }

    private void revoke(Revocations revocations) {
        if (stopped || !revocations.paths().equals(current.namedPaths())) {
            return;
        }
        SecuritySettings remaining = revocations.applyTo(security);
        if (!remaining.equals(security)) {
            security = remaining;
            LOG.warn("config revocations applied, although the reload is rejected");
            providerKeys.follow(security);
            publishChange();
        }
    }

    private ReloadResult apply(Evaluation.Result evaluated) {
        long nowMs = System.currentTimeMillis();
        accessRulesValid.set(
                evaluated.problems().stream().anyMatch(problem -> SecurityKeys.ACCESS.contains(problem.key())) ? 0 : 1);
        if (evaluated.config().isEmpty()) {
            List<String> problems =
                    evaluated.problems().stream().map(Problem::toString).toList();
            return new ReloadResult(nowMs, false, List.of(), problems);
        }
        EffectiveConfig before = current;
        boolean hadRevocations = !security.equals(before.security());
        current = evaluated.config().get();
        security = current.security();
        List<Key<?>> changed = before.changedKeys(current);
        for (Key<?> key : changed) {
            LOG.info(
                    "config changed key={} old=\"{}\" new=\"{}\" source=\"{}\" applied_by=\"{}\"",
                    key.path(),
                    before.shown(key),
                    current.shown(key),
                    current.value(key).source(),
                    key.components());
        }
        List<Key<?>> changedFiles = before.changedFiles(current);
        for (Key<?> key : changedFiles) {
            LOG.info("config file changed key={} file=\"{}\"", key.path(), current.shown(key));
        }
        changed.addAll(changedFiles);
        restartKeys.reports(changed, current).forEach(this::onRestartKeyChanged);
        if (!changed.isEmpty() || hadRevocations) {
            publishHash();
            checkSecurity();
            evaluated.warnings().forEach(warning -> LOG.warn("config warning {}", warning));
            providerKeys.follow(security);
            publishChange();
        }
        return new ReloadResult(nowMs, true, changed.stream().map(Key::path).toList(), List.of());
    }

    private void record(ReloadResult result) {
        lastReload = result;
        updateGauge();
        (result.successful() ? succeeded : failed).increment();
        if (result.successful()) {
            LOG.info(
                    "config reloaded changed={} digest={}", result.changedKeys().size(), current.digest());
            return;
        }
        LOG.warn(
                "config reload rejected, previous configuration stays in effect problems={}",
                result.problems().size());
        result.problems().forEach(problem -> LOG.warn("config problem {}", problem));
    }

    private GetConfigResponse effective() {
        ReloadResult last = outcome();
        return GetConfigResponse.newBuilder()
                .setDigest(current.digest())
                .setFile(current.file().orElse(""))
                .setWatching(watch)
                .setLastReloadMs(last.atMs())
                .setLastReloadSuccessful(last.successful())
                .addAllLastReloadChanged(last.changedKeys())
                .addAllLastReloadProblems(last.problems())
                .addAllEntries(current.entries())
                .build();
    }

    private void registerMeters() {
        succeeded = reloads("success");
        failed = reloads("failure");
        MeterId.ACCESS_RULES.gauge(meters.registry(), accessRules);
        MeterId.ACCESS_RULES_LAST_RELOAD.gauge(meters.registry(), () -> accessRulesValid);
        MeterId.CONFIG_LAST_RELOAD.gauge(meters.registry(), () -> lastReloadSuccessful);
    }

    private Counter reloads(String result) {
        return MeterId.CONFIG_RELOADS.counter(meters.registry(), result);
    }

    private static Problem removed(String file) {
        return new Problem(
                "configuration", file, "", "was removed; restore it, or restart the daemon to run without it");
    }

    /** An empty file is usually the result of a failed write. Applying it would reset every key to its default. */
    private static Problem emptied(String file) {
        return new Problem("configuration", file, "", "is empty; to restore the defaults, leave a comment in it");
    }

    private static Evaluation.Result unreadable(Throwable failure) {
        LOG.error("config could not be read", failure);
        Problem problem =
                new Problem("configuration", "", "", "could not be read: " + SafeValue.plain(String.valueOf(failure)));
        return Evaluation.Result.failed(problem);
    }
}
