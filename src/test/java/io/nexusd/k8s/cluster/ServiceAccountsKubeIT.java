package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The recipe for service accounts in docs/operating/security.md, with the tokens and keys of the API server. */
class ServiceAccountsKubeIT {
    @Test
    void shouldAcceptTokensOfServiceAccountsForItsAudience() throws IOException {
        try (Kube kube = new Kube(Workloads.SMALL)) {
            Workloads.installMesh(kube);
            kube.run("kubectl scale statefulset nexusd --replicas=0; kubectl create serviceaccount billing");
            kube.run(Kube.documented("docs/operating/security.md", "NEXUSD_AUTH_JWT_TOKEN_FILE")
                    .replace("-n nexusd ", ""));
            kube.run("kubectl delete pods --all --now; kubectl scale statefulset nexusd --replicas=1");
            kube.awaitPods("nexusd", 1);

            kube.awaitOutput(view("--audience nexusd"), "200 OK");
            kube.awaitOutput(
                    "kubectl logs nexusd-0", "principal=system:serviceaccount:" + kube.namespace() + ":billing by=jwt");
            assertThat(kube.run(view(""))).contains("401 Unauthorized", "another audience");
        }
    }

    /** The command that reads a view with a new token of the account. */
    private static String view(String options) {
        return "kubectl create token billing " + options
                + " | kubectl exec -i nexusd-0 -- bash -c 'exec 3<>/dev/tcp/127.0.0.1/9090;"
                + " printf \"GET /varz HTTP/1.0\\r\\nHost: localhost\\r\\nAuthorization: Bearer %s\\r\\n\\r\\n\" \"$(cat)\" >&3; cat <&3'";
    }
}
