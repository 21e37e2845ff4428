package io.nexusd.config.keys;

import io.nexusd.config.schema.Values;
import io.nexusd.model.Settings;

/** Builds the {@link Settings} from valid values. */
public final class SettingsFactory {
    private SettingsFactory() {}

    public static Settings from(Values v) {
        return new Settings(
                new Settings.Cluster(v.get(Keys.CLUSTER_ID)),
                new Settings.Node(v.get(Keys.NODE_NAME), v.get(Keys.NODE_ADVERTISE)),
                new Settings.Mesh(
                        v.get(Keys.MESH_BIND),
                        v.get(Keys.MESH_PORT),
                        v.get(Keys.MESH_OUTBOUND_QUEUE_LIMIT),
                        v.get(Keys.MESH_OUTBOUND_QUEUE_BYTES),
                        v.get(SecurityKeys.MESH_HANDSHAKE_TIMEOUT_MS),
                        new Settings.MeshTls(v.get(SecurityKeys.MESH_TLS_MODE), v.get(SecurityKeys.MESH_TLS_PEERS))),
                new Settings.App(
                        v.get(Keys.APP_BIND),
                        v.get(Keys.APP_PORT),
                        v.get(Keys.APP_MAX_PAYLOAD_BYTES),
                        v.get(Keys.APP_MAX_SUBSCRIPTIONS),
                        v.get(Keys.APP_MAX_TOPICS),
                        new Settings.Http(
                                v.get(HttpKeys.ENABLED), v.get(HttpKeys.CORS_ORIGINS), v.get(HttpKeys.APP_HOST_NAMES)),
                        v.get(SecurityKeys.APP_MAX_CONNECTIONS),
                        v.get(SecurityKeys.APP_MAX_CONNECTIONS_PER_ADDRESS),
                        v.get(SecurityKeys.APP_HANDSHAKE_TIMEOUT_MS),
                        v.get(SecurityKeys.APP_SOCKET),
                        v.get(SecurityKeys.APP_SOCKET_MODE),
                        new Settings.AppTls(
                                v.get(SecurityKeys.APP_TLS_MODE),
                                v.get(SecurityKeys.APP_TLS_CLIENT_CA),
                                v.get(SecurityKeys.APP_TLS_CERT),
                                v.get(SecurityKeys.APP_TLS_KEY))),
                new Settings.Admin(
                        v.get(Keys.ADMIN_BIND),
                        v.get(Keys.ADMIN_PORT),
                        v.get(Keys.ADMIN_REMOTE),
                        v.get(HttpKeys.HOST_NAMES),
                        v.get(SecurityKeys.ADMIN_AUTH),
                        new Settings.AdminTls(v.get(SecurityKeys.ADMIN_TLS_MODE))),
                new Settings.Connections(
                        v.get(ConnectionKeys.KEEPALIVE_INTERVAL_MS),
                        v.get(ConnectionKeys.KEEPALIVE_TIMEOUT_MS),
                        v.get(ConnectionKeys.REQUEST_TIMEOUT_MS),
                        v.get(ConnectionKeys.IDLE_TIMEOUT_MS),
                        v.get(ConnectionKeys.MAX_PER_PORT),
                        v.get(ConnectionKeys.MAX_CONTROL_FRAMES_PER_SECOND),
                        v.get(ConnectionKeys.MAX_METADATA_BYTES),
                        v.get(ConnectionKeys.MAX_REQUEST_BYTES)),
                new Settings.Tls(
                        v.get(SecurityKeys.TLS_CERT),
                        v.get(SecurityKeys.TLS_KEY),
                        v.get(SecurityKeys.TLS_CA),
                        v.get(SecurityKeys.TLS_DENIED),
                        v.get(SecurityKeys.TLS_MIN_VERSION),
                        v.get(SecurityKeys.TLS_ENGINE)),
                auth(v),
                new Settings.Acl(v.get(SecurityKeys.ACL_FILE)),
                discovery(v),
                new Settings.Peers(
                        v.get(DiscoveryKeys.PEERS_STATIC),
                        v.get(DiscoveryKeys.PEERS_DNS),
                        v.get(DiscoveryKeys.PEERS_DNS_REFRESH_MS),
                        v.get(DiscoveryKeys.PEERS_RETRY_COUNT),
                        v.get(DiscoveryKeys.PEERS_RETRY_INTERVAL_MS),
                        v.get(DiscoveryKeys.PEERS_RETRY_MAX_INTERVAL_MS),
                        v.get(DiscoveryKeys.PEERS_DIAL_TIMEOUT_MS)),
                new Settings.Delivery(
                        v.get(DeliveryKeys.SUBSCRIBER_QUEUE_LIMIT),
                        v.get(DeliveryKeys.SUBSCRIBER_QUEUE_BYTES),
                        v.get(DeliveryKeys.BACKPRESSURE_POLICY),
                        v.get(DeliveryKeys.BLOCK_TIMEOUT_MS),
                        v.get(DeliveryKeys.SLOW_SUBSCRIBER_SHARE),
                        v.get(DeliveryKeys.DEFAULT_MESSAGE_TTL_MS),
                        v.get(DeliveryKeys.TTL_REAPER_INTERVAL_MS),
                        v.get(DeliveryKeys.DRAIN_TIMEOUT_MS)),
                new Settings.History(
                        v.get(DeliveryKeys.HISTORY_MESSAGES_PER_TOPIC),
                        v.get(DeliveryKeys.HISTORY_MAX_BYTES),
                        v.get(DeliveryKeys.PAUSED_SUBSCRIPTION_TTL_MS),
                        v.get(DeliveryKeys.LINGER_MS),
                        v.get(DeliveryKeys.LOG_BYTES)),
                new Settings.Retained(
                        v.get(DeliveryKeys.RETAINED_MAX_MESSAGES), v.get(DeliveryKeys.RETAINED_MAX_BYTES)),
                new Settings.Jobs(
                        v.get(JobKeys.BACKLOG_BYTES),
                        v.get(JobKeys.STANDBY),
                        v.get(JobKeys.GROUP_LINGER_MS),
                        v.get(JobKeys.GROUPS),
                        v.get(JobKeys.WHEN_FULL)),
                new Settings.Metrics(v.get(Keys.METRICS_TOPICS)),
                new Settings.Tracing(v.get(Keys.TRACING_ENABLED), v.get(Keys.TRACING_ENDPOINT)),
                new Settings.Log(v.get(Keys.LOG_LEVEL), v.get(Keys.LOG_FORMAT)));
    }

    private static Settings.Discovery discovery(Values v) {
        return new Settings.Discovery(
                new Settings.Multicast(
                        v.get(DiscoveryKeys.MULTICAST_ENABLED),
                        v.get(DiscoveryKeys.MULTICAST_GROUP),
                        v.get(DiscoveryKeys.MULTICAST_PORT),
                        v.get(DiscoveryKeys.MULTICAST_TTL),
                        v.get(DiscoveryKeys.MULTICAST_INTERFACE)),
                v.get(DiscoveryKeys.BEACON_INTERVAL_MS),
                v.get(DiscoveryKeys.PEER_TIMEOUT_MS),
                v.get(SecurityKeys.DISCOVERY_KEYS),
                v.get(SecurityKeys.DISCOVERY_VERIFY));
    }

    private static Settings.Auth auth(Values v) {
        return new Settings.Auth(
                v.get(SecurityKeys.AUTH_REQUIRED),
                v.get(SecurityKeys.AUTH_TOKENS),
                v.get(SecurityKeys.AUTH_TOKENS_IN_CLEAR),
                new Settings.Jwt(
                        v.get(SecurityKeys.JWT_KEYS),
                        v.get(SecurityKeys.JWT_ISSUER),
                        v.get(SecurityKeys.JWT_AUDIENCE),
                        v.get(SecurityKeys.JWT_PRINCIPAL),
                        v.get(SecurityKeys.JWT_ROLES),
                        v.get(SecurityKeys.JWT_LEEWAY_MS)));
    }
}
