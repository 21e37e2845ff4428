package io.nexusd.frontend.admin;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.bus.AlignedTimer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.bus.Links;
import io.nexusd.frontend.admin.console.ConsoleFrontend;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.OwnSummary;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.frontend.admin.survey.SurveyService;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.grpc.RequestHead;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.grpc.WrongPort;
import io.nexusd.transport.http.DnsRebinding;
import io.nexusd.transport.http.HttpAnswer;
import io.nexusd.transport.listen.Callers;
import io.nexusd.transport.listen.KeyWait;
import io.nexusd.transport.listen.RebindableListener;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server for probes, metrics, JSON views and the web console. It owns the readiness of the node and the liveness of its event loops; everything
 * else is inspected over the bus. Deployed first, so that it receives every event on which the readiness depends.
 */
public final class AdminVerticle extends VerticleBase {
    /** The application of a sidecar starts after this time even if no server has answered. */
    private static final long RULES_WAIT_MS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(AdminVerticle.class);
    private static final long PING_INTERVAL_MS = 2000;

    private final Map<ListenerRole, Integer> ports = new EnumMap<>(ListenerRole.class);
    private final Bus bus;
    private Settings settings;
    private final boolean isPortDefault;
    private final Meters meters;
    private final PrometheusMeterRegistry registry;
    private final Readiness readiness = new Readiness();
    private final EventLoopWatchdog watchdog = new EventLoopWatchdog();
    /** Written here, read by a metrics scrape on another thread. */
    private final AtomicInteger stuckLoops = new AtomicInteger();

    private final Audit audit;
    private SecuritySettings security;

    private RebindableListener listener;
    private HttpViews views;
    private OwnSummary summary;
    private ConsoleFrontend console;
    private boolean hasLeft;
    private List<String> loggedStuck = List.of();
    private boolean publishedReady;

    /**
     * Creates the verticle.
     *
     * @param isPortDefault whether the port is not configured; the daemon then starts without it while another process uses it
     */
    public AdminVerticle(
            Bus bus,
            Settings settings,
            SecuritySettings security,
            boolean isPortDefault,
            Meters meters,
            PrometheusMeterRegistry registry) {
        this.security = security;
        this.audit = new Audit(meters.security());
        this.bus = bus;
        this.settings = settings;
        this.isPortDefault = isPortDefault;
        this.meters = meters;
        this.registry = registry;
        meters.gauge(MeterId.EVENT_LOOPS_STUCK, stuckLoops);
    }

    @Override
    public Future<?> start() {
        bus.on(Lifecycle.LISTENER_BOUND, bound -> {
            ports.put(bound.listener(), bound.port());
            readiness.bound(bound.listener());
            publishReadiness();
        });
        bus.on(Lifecycle.JOIN_ENDED, () -> {
            readiness.firstRoundDone();
            if (security.access().awaitsRules()) {
                readiness.awaitsRules(true);
                vertx.setTimer(RULES_WAIT_MS, timer -> endWaitForRules());
            }
            publishReadiness();
        });
        bus.on(Lifecycle.STARTED, () -> {
            readiness.started();
            publishReadiness();
        });
        bus.on(Lifecycle.READS_JOBS, reads -> {
            readiness.readsJobs(reads);
            publishReadiness();
        });
        bus.on(Lifecycle.DRAINING, draining -> {
            readiness.draining();
            console.endStreams(StatusTexts.DRAINING);
            publishReadiness();
        });
        bus.on(Links.ISOLATION, isolation -> {
            readiness.isolated(isolation);
            summary.isolated(isolation.reason());
            publishReadiness();
        });
        bus.on(Lifecycle.LEAVING, () -> hasLeft = true);
        bus.on(Lifecycle.PONG, pong -> watchdog.present(pong.eventLoop()));
        bus.answer(Lifecycle.LIVENESS, () -> Future.succeededFuture(new Lifecycle.Liveness(watchdog.stuck())));
        Inspector inspector =
                new Inspector(vertx, bus, meters, () -> new ReadinessChanged(readiness.isReady(), readiness.reasons()));
        Operations operations = new Operations(inspector, audit);
        views = new HttpViews(vertx, operations, registry, watchdog, readiness, () -> security.access(), audit);
        console = new ConsoleFrontend(vertx, bus, inspector, operations, () -> settings, () -> security, audit);
        summary = new OwnSummary(vertx, bus, meters, readiness::isReady);
        new SurveyService(vertx, bus, summary, operations).listen();
        new AlignedTimer(vertx, this::callTheRoll).every(PING_INTERVAL_MS);
        listener = new RebindableListener(
                vertx,
                bus,
                ListenerRole.ADMIN,
                new KeyWait(
                        () -> security.access(),
                        issuer -> bus.request(Configuration.REFRESH_KEYS, new Configuration.KeysWanted(issuer)),
                        this::onRequest));
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            Settings.Admin admin = changed.after().admin();
            settings = changed.after();
            security = changed.security();
            if (!security.access().awaitsRules()) {
                endWaitForRules();
            }
            console.judgeStreams();
            if (admin.port() == 0) {
                listener.turnOff();
            } else {
                listener.move(admin.bind(), admin.port());
            }
        });
        if (settings.admin().port() == 0) {
            LOG.info("admin http is off");
            return Future.succeededFuture();
        }
        return isPortDefault
                ? listener.openWhenFree(
                        settings.admin().bind(), settings.admin().port())
                : listener.open(settings.admin().bind(), settings.admin().port());
    }

    @Override
    public Future<?> stop() {
        return listener.close();
    }

    private void callTheRoll() {
        // The loops stop answering while the end of the node waits for its disk.
        if (!hasLeft) {
            watchdog.called();
        }
        onStuck(watchdog.stuck());
        bus.publish(Lifecycle.PING);
        summary.tick();
    }

    private void onStuck(List<String> stuck) {
        stuckLoops.set(stuck.size());
        if (stuck.equals(loggedStuck)) {
            return;
        }
        if (stuck.isEmpty()) {
            LOG.info("event loops running again loops={}", loggedStuck);
        } else {
            LOG.error("event loops blocked loops={}; a thread dump (SIGQUIT) shows the cause", stuck);
        }
        loggedStuck = stuck;
        readiness.stuck(stuck);
        publishReadiness();
    }

    private void endWaitForRules() {
        readiness.awaitsRules(false);
        publishReadiness();
    }

    private void publishReadiness() {
        if (readiness.isReady() != publishedReady) {
            publishedReady = readiness.isReady();
            if (publishedReady) {
                LOG.info("ready");
            } else {
                LOG.info("not ready reasons={}", readiness.reasons());
            }
            bus.publish(Lifecycle.READINESS_CHANGED, new ReadinessChanged(publishedReady, readiness.reasons()));
        }
    }

    private void onRequest(HttpServerRequest request) {
        if (RequestHead.of(request).refused(settings.connections().maxMetadataBytes())) {
            return;
        }
        Optional<String> wrongPort = WrongPort.hint(
                ListenerRole.ADMIN,
                request.path(),
                ports.getOrDefault(ListenerRole.APP, 0),
                ports.getOrDefault(ListenerRole.MESH, 0));
        if (wrongPort.isPresent()) {
            RequestHead.of(request).refuseAtWrongPort(404, wrongPort.get());
            return;
        }
        if (ConsoleFrontend.serves(request.path())) {
            console.handle(request);
            return;
        }
        if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
            HttpAnswer.problem(405, "the admin port serves GET only").send(request);
            return;
        }
        Callers.Result identified = Callers.of(request, security.access(), audit);
        if (views.requirement(request.path()) != Requirement.NONE) {
            if (identified.refusal() != null) {
                HttpViews.refused(identified.refusal()).send(request);
                return;
            }
            if (security.tls().admin() == TlsMode.REQUIRED && !request.isSSL()) {
                HttpAnswer.problem(403, "this path requires TLS; use https (admin.tls.mode)")
                        .send(request);
                return;
            }
        }
        if (isHostChecked(request)) {
            Optional<String> refusal = ConsoleFrontend.refusalOfHost(request, settings);
            if (refusal.isPresent()) {
                HttpAnswer.problem(421, refusal.get()).send(request);
                return;
            }
        }
        views.get(identified.caller(), request.path(), request::params).onSuccess(answer -> answer.send(request));
    }

    /**
     * Whether a request has to name this node. By default, only programs on this host get some of the answers, and no other host reaches the port. A
     * browser on this host is such a program for any page. Programs on other hosts may use names that this node does not know.
     */
    private boolean isHostChecked(HttpServerRequest request) {
        return switch (views.requirement(request.path())) {
            case INSPECT -> true;
            case VIEW -> DnsRebinding.isPossible(request);
            default -> false;
        };
    }
}
