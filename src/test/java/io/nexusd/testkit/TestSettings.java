package io.nexusd.testkit;

import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import java.util.List;

/** Settings for tests: the defaults with free ports, and the values that a test sets. */
public final class TestSettings {
    public int subscriberQueueLimit = 10_000;
    public long subscriberQueueBytes = 32 * 1024 * 1024;
    public BackpressurePolicy policy = BackpressurePolicy.DROP_OLDEST;
    public int blockTimeoutMs = 5000;
    public int slowSubscriberShare = 20;
    public long defaultTtlMs;
    public int reaperIntervalMs = 50;
    public int maxSubscriptions = 10_000;
    public int maxTopicsPerSubscription = 1000;
    public int maxPayloadBytes = 4 * 1024 * 1024;
    public int outboundQueueLimit = 10_000;
    public long retainedMaxBytes = 67_108_864;
    public int appPort;
    public int adminPort;
    public List<String> adminHostNames = List.of();

    public Settings build() {
        return new Settings(
                new Settings.Cluster("default"),
                new Settings.Node("n1", ""),
                new Settings.Mesh(
                        "127.0.0.1",
                        0,
                        outboundQueueLimit,
                        33_554_432,
                        10_000,
                        new Settings.MeshTls(Settings.TlsMode.OFF, List.of())),
                app(),
                new Settings.Admin(
                        "127.0.0.1",
                        adminPort,
                        false,
                        adminHostNames,
                        Settings.AdminAuth.VIEWS,
                        new Settings.AdminTls(Settings.TlsMode.OFF)),
                new Settings.Connections(10_000, 20_000, 30_000, 3_600_000, 20_000, 10_000, 8192, 0),
                new Settings.Tls("", "", "", "", Settings.TlsVersion.TLS_1_2, Settings.TlsEngine.AUTO),
                new Settings.Auth(
                        false, "", Settings.TokensInClear.LOOPBACK, new Settings.Jwt("", "", "", "sub", "", 30_000)),
                new Settings.Acl(""),
                new Settings.Discovery(
                        new Settings.Multicast(Settings.Switch.FALSE, "239.255.42.1", 5670, 1, "auto"),
                        1000,
                        5000,
                        "",
                        Settings.BeaconVerification.AUTO),
                new Settings.Peers(List.of(), List.of(), 5000, 10, 2000, 60_000, 5000),
                new Settings.Delivery(
                        subscriberQueueLimit,
                        subscriberQueueBytes,
                        policy,
                        blockTimeoutMs,
                        slowSubscriberShare,
                        defaultTtlMs,
                        reaperIntervalMs,
                        10_000),
                new Settings.History(1000, 52_428_800, 300_000, 30_000, 58_720_256),
                new Settings.Retained(100_000, retainedMaxBytes),
                new Settings.Jobs(67_108_864, true, 300_000, List.of(), Settings.BacklogPolicy.REFUSE),
                new Settings.Metrics(0),
                new Settings.Tracing(false, "http://127.0.0.1:4318/v1/traces"),
                new Settings.Log(Settings.Level.INFO, Settings.Format.TEXT));
    }

    /** The section {@code app} alone. */
    public Settings.App app() {
        return new Settings.App(
                "127.0.0.1",
                appPort,
                maxPayloadBytes,
                maxSubscriptions,
                maxTopicsPerSubscription,
                new Settings.Http(true, List.of(), List.of()),
                10_000,
                1000,
                10_000,
                "",
                "0660",
                new Settings.AppTls(Settings.TlsMode.OFF, "", "", ""));
    }
}
