package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Storage;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageVerticleTest {
    @Test
    void shouldNotBlameTheDiskForACommitDuringItsStop(@TempDir Path dir) {
        Vertx vertx = Vertx.vertx();
        try {
            Bus bus = new Bus(vertx);
            Meters meters = new Meters(new SimpleMeterRegistry());
            Settings settings = new TestSettings().build(Map.of("data.dir", dir.toString()));
            StorageVerticle storage = new StorageVerticle(bus, settings, meters);
            vertx.deployVerticle(storage).await();
            storage.stop().await();

            Optional<String> problem = bus.request(Storage.COMMIT, new Storage.Changes(List.of(), List.of()))
                    .await();

            assertThat(problem).contains("the data directory is closed");
            assertThat(meters.registry().get(MeterId.DATA_REFUSING.id()).gauge().value())
                    .isZero();
        } finally {
            vertx.close().await();
        }
    }
}
