package io.nexusd.config;

import static io.nexusd.config.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.source.ConfigSources;
import io.nexusd.config.source.ConfigStores;
import io.nexusd.config.source.FileSource;
import io.nexusd.config.source.Snapshot;
import io.nexusd.config.source.StoreContent;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigStoresTest {
    @Test
    void shouldCarryTheContentOfEverySourceUnchanged(@TempDir Path dir) throws Exception {
        write(
                dir,
                "nexusd.yaml",
                "# \u00fc \ud83d\ude00\r\ncluster.id: 12:30\nacl.file: acl.txt\nauth.tokens: missing\n");
        write(dir, "NEXUSD_NODE_NAME", "00123\n");
        write(dir, "acl.txt", "rules: []\n");
        write(dir, "other.yaml", "");
        Map<String, String> environment = Map.of("NEXUSD_TLS_MIN_VERSION", "1.30", "a.b", "{\"c\": yes}");
        ConfigReader reader = new ConfigReader(
                new ConfigSources(Map.of(), environment, FileSource.named(Keys.TABLE, dir.toString(), "test", dir)));
        Snapshot files = reader.read();
        assertThat(files.yaml()).hasSize(1);
        assertThat(files.values()).hasSize(1);
        assertThat(files.problems()).hasSize(1);
        assertThat(files.named()).hasSize(2);

        Vertx vertx = Vertx.vertx();
        try {
            CompletableFuture<StoreContent> scanned = new CompletableFuture<>();
            ConfigStores stores = new ConfigStores(vertx, environment, reader::read, 200, scanned::complete);
            assertThat(scanned.get(60, TimeUnit.SECONDS)).isEqualTo(new StoreContent(environment, files));
            assertThat(stores.latest()).contains(scanned.get());
        } finally {
            vertx.close().await(60, TimeUnit.SECONDS);
        }
    }
}
