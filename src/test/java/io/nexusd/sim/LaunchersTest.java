package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A seed that fails in CI must fail in the same way from a shell or an IDE. */
@ReleaseRun
class LaunchersTest {
    @Test
    void shouldRepeatASeedInAJvmWithOtherOptions() throws Throwable {
        Set<RandomRun.Step> steps = RandomRun.Step.all();
        Explore.run(4L, steps, false, new TreeMap<>());
        Object here = Explore.run(3L, steps, false, new TreeMap<>());

        try (Program other = new Program(Program.java(
                "-da",
                "-XX:ActiveProcessorCount=7",
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:hashCode=3",
                "-Duser.language=de",
                "-Duser.timezone=Asia/Tokyo",
                "-cp",
                System.getProperty("java.class.path"),
                Explore.class.getName(),
                "--seed",
                "3"))) {
            assertThat(other.awaitSuccess()).contains("fingerprint " + here);
        }
    }
}
