package io.nexusd.transport.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.model.TlsEngine;
import io.nexusd.security.Identity;
import io.nexusd.security.TlsSettings;
import java.lang.management.ManagementFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** The TLS contexts of the listeners, made from one state of the settings. Immutable. */
public record TlsContexts(Listener mesh, Listener app, Listener admin, Listener mqtt) {
    /**
     * TLS of one listener.
     *
     * @param context null while the mode is off
     */
    public record Listener(TlsMode mode, SslContext context, PeerTrust trust, Optional<JdkFallback> fallback) {
        static final Listener OFF =
                new Listener(TlsMode.OFF, null, PeerTrust.ofApplications(TlsSettings.OFF), Optional.empty());

        public SslContext contextFor(Channel channel) {
            return fallback.map(jdk -> jdk.contextFor(channel, context)).orElse(context);
        }

        /** Returns the reason why an open connection would not be accepted now; empty if it would. */
        public Optional<String> problemWith(Channel channel, ListenerRole role) {
            if (PeerCertificates.isUnixSocket(channel)) {
                return Optional.empty();
            }
            if (!PeerCertificates.isEncrypted(channel)) {
                return mode == TlsMode.REQUIRED && role != ListenerRole.ADMIN
                        ? Optional.of("the port requires TLS now")
                        : Optional.empty();
            }
            X509Certificate[] chain = PeerCertificates.chain(channel);
            // Without TLS any node may join, but the certificate of an application still grants its rights.
            return (mode == TlsMode.OFF && role == ListenerRole.MESH) || chain.length == 0
                    ? Optional.empty()
                    : trust.problemWith(chain);
        }
    }

    private static final List<String> HTTP =
            List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);
    /** The MQTT port opens WebSockets with HTTP/1.1 only. */
    private static final List<String> MQTT = List.of("mqtt", ApplicationProtocolNames.HTTP_1_1);

    private static final String SLOW = ", slow with -XX:TieredStopAtLevel=1";

    public static final TlsContexts OFF = new TlsContexts(Listener.OFF, Listener.OFF, Listener.OFF, Listener.OFF);

    /**
     * Creates the contexts. Blocks, the first time for up to a second.
     *
     * @throws IllegalStateException with a text for the operator if the certificates cannot be used
     */
    public static TlsContexts of(TlsSettings settings) {
        if (settings.isOff() && settings.clientAuthorities().isEmpty()) {
            return OFF;
        }
        PeerTrust nodes = PeerTrust.ofNodes(settings);
        PeerTrust applications = PeerTrust.ofApplications(settings);
        ClientAuth asked = settings.clientAuthorities().isEmpty() ? ClientAuth.NONE : ClientAuth.OPTIONAL;
        Optional<Identity> shown = settings.listenerIdentity();
        return new TlsContexts(
                listener(settings, settings.mesh(), settings.node(), nodes, ClientAuth.REQUIRE, HTTP),
                listener(settings, settings.app(), shown, applications, asked, HTTP),
                listener(settings, settings.admin(), shown, applications, asked, HTTP),
                listener(settings, settings.app(), shown, applications, asked, MQTT));
    }

    /** The implementation of TLS for the log, and why it is slow if it is; empty while TLS is off. */
    public String description() {
        return Stream.of(mesh, app, admin)
                .map(Listener::context)
                .filter(Objects::nonNull)
                .map(context -> context instanceof JdkSslContext ? "JDK" + (isSlow() ? SLOW : "") : "OpenSSL")
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    /** Without its optimizing compiler, the JVM encrypts some twenty times slower. */
    private static boolean isSlow() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:TieredStopAtLevel=1");
    }

    public Listener of(ListenerRole role) {
        return switch (role) {
            case MESH -> mesh;
            case APP -> app;
            case MQTT -> mqtt;
            case ADMIN -> admin;
        };
    }

    private static Listener listener(
            TlsSettings settings,
            TlsMode mode,
            Optional<Identity> identity,
            PeerTrust trust,
            ClientAuth clients,
            List<String> protocols) {
        if (mode == TlsMode.OFF) {
            return new Listener(mode, null, trust, Optional.empty());
        }
        Identity own = identity.orElseThrow(() -> new IllegalStateException("a mode of TLS is set without tls.cert"));
        TlsEngine engine = TlsEngines.forKey(settings.engine(), identity);
        // A client whose key OpenSSL cannot verify would send no certificate, and be anonymous without an error.
        SslProvider provider = engine == TlsEngine.AUTO && clients == ClientAuth.OPTIONAL
                ? SslProvider.JDK
                : TlsEngines.provider(engine);
        Optional<JdkFallback> fallback = engine == TlsEngine.AUTO && clients == ClientAuth.REQUIRE
                ? Optional.of(new JdkFallback(() -> context(settings, SslProvider.JDK, own, trust, clients, protocols)))
                : Optional.empty();
        return new Listener(mode, context(settings, provider, own, trust, clients, protocols), trust, fallback);
    }

    private static SslContext context(
            TlsSettings settings,
            SslProvider provider,
            Identity own,
            PeerTrust trust,
            ClientAuth clients,
            List<String> protocols) {
        try {
            return SslContextBuilder.forServer(own.key(), own.chain())
                    .keyStoreType(KeyStores.TYPE)
                    .sslProvider(provider)
                    .protocols(TlsEngines.protocols(settings.minVersion()))
                    .ciphers(TlsEngines.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .trustManager(trust)
                    .clientAuth(clients)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            Protocol.ALPN,
                            SelectorFailureBehavior.NO_ADVERTISE,
                            SelectedListenerFailureBehavior.ACCEPT,
                            protocols))
                    .build();

        } catch (SSLException e) {
            throw new IllegalStateException("the certificate cannot be used for TLS: " + e.getMessage(), e);
        }
    }
}
