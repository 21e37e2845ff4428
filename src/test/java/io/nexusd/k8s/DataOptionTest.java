package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The data directory in the manifests, the chart and the Compose file. */
class DataOptionTest {
    private static void assertClaimed(Manifests manifests) {
        StatefulSetSpec set = manifests.named(StatefulSet.class, "nexusd").getSpec();
        assertThat(set.getVolumeClaimTemplates()).singleElement().satisfies(claim -> {
            assertThat(claim.getMetadata().getName()).isEqualTo("data");
            assertThat(claim.getSpec().getAccessModes()).containsExactly("ReadWriteOnce");
            assertThat(claim.getSpec().getStorageClassName()).isNull();
            assertThat(claim.getSpec().getResources().getRequests().get("storage"))
                    .hasToString("2Gi");
        });
        assertThat(set.getTemplate().getSpec().getSecurityContext()).satisfies(pod -> {
            assertThat(pod.getFsGroup()).isEqualTo(pod.getRunAsGroup());
            assertThat(pod.getFsGroupChangePolicy()).isEqualTo("OnRootMismatch");
        });
        Container daemon = set.getTemplate().getSpec().getContainers().get(0);
        assertThat(daemon.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
        assertThat(daemon.getVolumeMounts())
                .map(mount -> mount.getName() + " " + mount.getMountPath() + " " + mount.getReadOnly())
                .containsExactlyInAnyOrder("config /etc/nexusd true", "data /var/lib/nexusd null");
        assertThat(daemon.getEnv())
                .filteredOn(variable -> variable.getName().startsWith("NEXUSD_DATA"))
                .map(variable -> variable.getName() + "=" + variable.getValue())
                .containsExactly("NEXUSD_DATA_DIR=/var/lib/nexusd/data");
    }

    @Test
    void shouldGiveEachPodAClaim() {
        assertClaimed(Manifests.render("k8s"));
    }

    @Test
    void shouldGiveEachPodOfTheChartAClaimUnlessDisabled() {
        assertClaimed(HelmChart.NEXUSD.render("{}"));
        assertThat(HelmChart.NEXUSD.template("persistence: {enabled: false}"))
                .doesNotContain("NEXUSD_DATA_DIR", "volumeClaimTemplates");
    }

    @Test
    void shouldRefuseAnotherDirectoryBesideTheClaim() {
        assertThat(HelmChart.NEXUSD.refusal("{persistence: {enabled: true}, config: {data: {dir: /data}}}"))
                .contains("config.data.dir (/data) has no effect with persistence.enabled");
    }

    @Test
    void shouldGiveEachNodeOfTheComposeFileAVolumeThatItsUserOwns() throws IOException {
        Needs.COMPOSE.require();
        assertThat(ShellCommand.run("docker-compose", "-f", "compose.yaml", "config"))
                .contains("NEXUSD_DATA_DIR: /var/lib/nexusd", "data-1", "data-2", "data-3", "/etc/nexusd")
                .contains("read_only: true");
        assertThat(Files.readString(Path.of("Dockerfile")))
                .contains("install -d -o 65532 -g 65532 -m 700 /var/lib/nexusd", "USER 65532:65532");
    }
}
