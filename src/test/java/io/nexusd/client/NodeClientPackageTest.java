package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The description of the package in {@code clients/js}. */
class NodeClientPackageTest {
    private static final Path DIRECTORY = Path.of("clients", "js");

    @Test
    void shouldHaveTheVersionOfTheProject() throws IOException {
        Matcher version = Pattern.compile("<version>(.*?)</version>").matcher(Files.readString(Path.of("pom.xml")));
        assertThat(version.find()).isTrue();
        for (String file : new String[] {"package.json", "package-lock.json"}) {
            JsonObject description = new JsonObject(Files.readString(DIRECTORY.resolve(file)));
            assertThat(description.getString("version")).as(file).isEqualTo(version.group(1));
        }
    }

    /** For a git URL, npm reads the description in the root of the repository. */
    @Test
    void shouldBeTheSamePackageFromAGitUrl() throws IOException {
        JsonObject root = new JsonObject(Files.readString(Path.of("package.json")));
        JsonObject own = new JsonObject(Files.readString(DIRECTORY.resolve("package.json")));
        for (String key : new String[] {"name", "version", "license", "engines", "dependencies"}) {
            assertThat(root.getValue(key)).as(key).isEqualTo(own.getValue(key));
        }
        assertThat(own.getJsonObject("devDependencies").getMap())
                .containsAllEntriesOf(root.getJsonObject("devDependencies").getMap());
    }
}
