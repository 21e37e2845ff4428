package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.Bridge;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.lang.module.ResolvedModule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;

/** The JVM of the image runs the daemon and the bridge. */
class ImageModulesTest {
    @Test
    void shouldContainEveryModuleThatTheClassesUse() throws Exception {
        Matcher added = Pattern.compile("--add-modules (\\S+)").matcher(Files.readString(Path.of("Dockerfile")));
        assertThat(added.find()).isTrue();
        // jlink adds the modules that these depend on.
        List<String> linked = Configuration.empty()
                .resolve(
                        ModuleFinder.ofSystem(),
                        ModuleFinder.of(),
                        List.of(added.group(1).split(",")))
                .modules()
                .stream()
                .map(ResolvedModule::name)
                .toList();
        Path bridge = Path.of(
                Bridge.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        StringWriter used = new StringWriter();
        PrintWriter out = new PrintWriter(used);
        int exitCode = ToolProvider.findFirst("jdeps")
                .orElseThrow()
                .run(out, out, "--ignore-missing-deps", "--print-module-deps", "target/classes", bridge.toString());
        assertThat(exitCode).as(used.toString()).isZero();
        assertThat(linked).contains(used.toString().strip().split(","));
    }
}
