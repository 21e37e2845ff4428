package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The options that {@code bin/nexusd} chooses give way to those of the operator. */
class StartScriptIT {
    private static final String OPTIONS = "-XX:+UseParallelGC -XX:+PrintCommandLineFlags";

    @ParameterizedTest
    @ValueSource(strings = {"NEXUSD_JAVA_OPTS", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS"})
    @LongRun
    void shouldUseTheCollectorOfTheEnvironment(String variable) {
        assertThat(start(variable + "=" + OPTIONS)).contains("+UseParallelGC").doesNotContain("+UseSerialGC");
    }

    @Test
    void shouldUseTheCollectorOfAFileOfOptions(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("options"), OPTIONS);

        assertThat(start("NEXUSD_JAVA_OPTS=@" + file))
                .contains("+UseParallelGC")
                .doesNotContain("+UseSerialGC");
    }

    @Test
    void shouldStartWithoutSharedClasses() {
        assertThat(start("NEXUSD_JAVA_OPTS=-Xshare:off")).containsPattern("\\d+\\.\\d+\\.\\d+");
    }

    @Test
    void shouldStartWithASmallHeapAndTheSerialCollector() {
        assertThat(start("NEXUSD_JAVA_OPTS=-XX:+PrintCommandLineFlags"))
                .contains("+UseSerialGC", "InitialHeapSize=" + (24 << 20), "-XX:-ShrinkHeapInSteps");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xms64m", "-XX:InitialHeapSize=64m", "-XX:MaxRAM=640m -XX:InitialRAMPercentage=10"})
    @LongRun
    void shouldUseTheInitialHeapOfTheEnvironment(String options) {
        assertThat(start("JAVA_TOOL_OPTIONS=-XX:+PrintCommandLineFlags " + options))
                .contains("InitialHeapSize=" + (64 << 20));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin/nexusd", "bin/nexusd-cli"})
    void shouldFindJavaByItsHomeAlone(String script, @TempDir Path tools) {
        ShellCommand.run(
                "sh",
                "-c",
                "for tool in dirname readlink grep locale; do ln -s \"$(command -v $tool)\" \"$0\"; done",
                tools.toString());

        assertThat(ShellCommand.run(
                        "env",
                        "PATH=" + tools,
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "NEXUSD_JAR=" + TestDaemon.jar(),
                        script,
                        "--version"))
                .containsPattern("\\d+\\.\\d+\\.\\d+");
    }

    private static String start(String variable) {
        return ShellCommand.run("env", "NEXUSD_JAR=" + TestDaemon.jar(), variable, "sh", "bin/nexusd", "--version");
    }
}
