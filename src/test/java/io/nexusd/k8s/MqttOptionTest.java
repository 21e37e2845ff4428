package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Needs;
import io.nexusd.testkit.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The MQTT port as an option of the manifests, the chart and the Compose file. */
class MqttOptionTest {
    private static void assertOpen(String yaml) {
        Map<String, Map<String, Object>> objects = HelmChart.documents(yaml);
        assertThat(objects.get("StatefulSet nexusd").toString()).contains("containerPort=1883");
        assertThat(objects.get("Service nexusd-lb").toString()).contains("port=1883", "targetPort=mqtt");
        assertThat(objects.get("NetworkPolicy nexusd").toString()).contains("port=mqtt");
    }

    @Test
    void shouldOpenThePortWithTheComponent(@TempDir Path overlay) throws IOException {
        Path k8s = overlay.toRealPath().relativize(Path.of("k8s").toRealPath());
        Files.writeString(
                overlay.resolve("kustomization.yaml"),
                "resources: [" + k8s + "]\ncomponents: [" + k8s + "/components/mqtt]\n");
        String yaml = Manifests.text(overlay.toString());
        assertOpen(yaml);
        assertThat(yaml).contains("NEXUSD_MQTT_PORT");
    }

    @Test
    void shouldOpenThePortOfTheChartOnlyIfItIsConfigured() {
        Needs.HELM.require();
        assertOpen(HelmChart.NEXUSD.template("config: {mqtt: {port: 1883}}"));
        assertThat(HelmChart.NEXUSD.template("{}")).doesNotContain("mqtt");
    }

    @Test
    void shouldPublishAPortForEachNodeOfTheComposeFile() {
        Needs.COMPOSE.require();
        assertThat(ShellCommand.run("docker-compose", "-f", "compose.yaml", "-f", "deploy/compose/mqtt.yaml", "config"))
                .contains("NEXUSD_MQTT_PORT", "NEXUSD_APP_BIND", "1883", "1884", "1885", "5674");
    }
}
