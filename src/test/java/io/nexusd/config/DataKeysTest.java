package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataKeysTest {
    @TempDir
    Path directory;

    private LoadResult.Loaded load(Map<String, String> environment) {
        return (LoadResult.Loaded) ConfigLoader.parse(new String[0], environment, directory);
    }

    @Test
    void shouldWarnOfADurableDiskWithoutADirectory() {
        assertThat(load(Map.of("NEXUSD_DATA_OUTLIVES_HOST", "true")).warnings())
                .singleElement()
                .asString()
                .contains("data.outlives-host", "set data.dir");
        assertThat(load(Map.of("NEXUSD_DATA_OUTLIVES_HOST", "true", "NEXUSD_DATA_DIR", "data"))
                        .warnings())
                .isEmpty();
    }
}
