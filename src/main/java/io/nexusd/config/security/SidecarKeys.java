package io.nexusd.config.security;

import io.nexusd.config.keys.JobKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.model.Settings;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.TlsSettings;
import java.util.List;

/** Finds the settings that contradict a sidecar certificate, and that the other nodes would not honour. */
final class SidecarKeys {
    private static final String REASON = ", because tls.cert is a sidecar certificate";

    private SidecarKeys() {}

    static void check(SecurityLoader files, Settings settings, TlsSettings tls) {
        if (CertificateNames.principal(tls.node().orElseThrow().certificate()).isEmpty()) {
            files.problem(SecurityKeys.TLS_CERT, "has several URIs; a sidecar certificate must have one");
        }
        if (settings.node().role() != Settings.Role.SIDECAR) {
            files.problem(Keys.NODE_ROLE, "must be sidecar" + REASON);
        }
        if (settings.node().placement() != Settings.Placement.RANKED) {
            files.problem(Keys.NODE_PLACEMENT, "must be ranked" + REASON);
        }
        if (tls.mesh() == Settings.TlsMode.OFF) {
            files.problem(SecurityKeys.MESH_TLS_MODE, "must be required or optional" + REASON);
        }
        if (!settings.jobs().groups().isEmpty()) {
            files.problem(JobKeys.GROUPS, "must be empty" + REASON + "; declare groups on the servers");
        }
        String unset = "must not be set" + REASON
                + ", whose principal all callers have; give a daemon for several principals a node certificate";
        List.of(
                        SecurityKeys.AUTH_TOKENS,
                        SecurityKeys.AUTH_PASSWORDS,
                        SecurityKeys.JWT_ISSUER,
                        SecurityKeys.APP_TLS_CLIENT_CA)
                .stream()
                .filter(files::isSet)
                .forEach(key -> files.problem(key, unset));
        if (!settings.auth().jwt().issuers().isEmpty()) {
            files.problem(SecurityKeys.JWT_ISSUERS, unset);
        }
    }
}
