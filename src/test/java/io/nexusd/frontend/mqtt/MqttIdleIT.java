package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Many idle devices on a daemon with default settings and the memory of a pod. */
@LongRun
@Tag("load")
@ExtendWith(ShowLogs.class)
class MqttIdleIT {
    private static final int DEVICES = 10_000;
    private static final int AT_ONCE = 500;
    private static final long POD_KIB = 512 * 1024;

    @Test
    void shouldHoldTenThousandSubscribedConnectionsInAPod() throws IOException {
        int port = FreePort.tcp();
        List<RawClient> devices = new ArrayList<>();
        try (TestDaemon daemon = MqttMesh.withPort(TestDaemon.onLoopback("mqtt-idle"), port)
                .javaOptions(
                        "-XX:MaxRAM=512m",
                        "-XX:MaxRAMPercentage=50",
                        "-XX:NewRatio=5",
                        "-XX:MaxDirectMemorySize=64m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1")
                .start()
                .awaitReady()) {
            long heapBefore = daemon.heapAfterCollection();
            while (devices.size() < DEVICES) {
                for (int i = 0; i < AT_ONCE; i++) {
                    String id = "device-" + devices.size();
                    devices.add(new RawClient(port)
                            .send(RawClient.connect3(id, true)
                                    + RawClient.packet(0x82, "0001" + RawClient.text(id) + "01")));
                }
                for (RawClient device : devices.subList(devices.size() - AT_ONCE, devices.size())) {
                    assertThat(device.read() + device.read()).isEqualTo("200000" + "90000101");
                }
            }
            try (Device publisher = new Device("publisher", port).connect()) {
                publisher.publish("device-9999", "x", 0);
            }
            assertThat(devices.get(DEVICES - 1).read()).isEqualTo("30" + RawClient.text("device-9999") + "78");
            long peakKib = Files.readAllLines(Path.of("/proc", String.valueOf(daemon.pid()), "status")).stream()
                    .filter(line -> line.startsWith("VmHWM"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
            System.out.printf(
                    "resident at most %d MiB, heap for each connection %d bytes%n",
                    peakKib / 1024, (daemon.heapAfterCollection() - heapBefore) / DEVICES);
            assertThat(peakKib).isBetween(1L, POD_KIB);
        } finally {
            for (RawClient device : devices) {
                device.close();
            }
        }
    }
}
