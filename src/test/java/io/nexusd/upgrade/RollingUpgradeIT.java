package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.upgrade.ReleasedApplication.Library;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Replaces three released nodes in turn, and takes one back, while the released application of each node keeps running. */
@ExtendWith(ShowLogs.class)
@LongRun
class RollingUpgradeIT {
    @Test
    void shouldServeTheApplicationsAtEveryStep() {
        Path released = Baseline.jar();
        try (MixedMesh mesh = new MixedMesh(released, released, released)) {
            mesh.awaitFull();
            mesh.runReleasedCli(0, "PUBLISH state before-the-upgrade --retain");
            try (var a = ReleasedApplication.start(
                            Library.RELEASED_JAVA, mesh.node(0).appPort(), "a", "a");
                    var b = ReleasedApplication.start(
                            Library.RELEASED_JAVASCRIPT, mesh.node(1).appPort(), "b", "b");
                    var c = ReleasedApplication.start(
                            Library.RELEASED_JAVA, mesh.node(2).appPort(), "c", "c")) {
                List<ReleasedApplication> applications = List.of(a, b, c);
                awaitRoutes(applications);
                for (int node = 0; node < applications.size(); node++) {
                    replace(mesh, applications, node, TestDaemon.jar(), "upgrade" + node);
                }
                replace(mesh, applications, 0, released, "rollback");
            }
            assertThat(mesh.runReleasedCli(0, "SUBSCRIBE state --retained --count 1"))
                    .contains("before-the-upgrade");
        }
    }

    private static void replace(MixedMesh mesh, List<ReleasedApplication> all, int node, Path jar, String step) {
        List<ReleasedApplication> others = new ArrayList<>(all);
        Program own = others.remove(node).program();
        int resumptions = own.lines("Resumed").size();
        mesh.node(node).terminate();
        assertExchange(others, "during-" + step);
        mesh.replace(node, jar);
        own.awaitLines("Resumed", resumptions + 1);
        awaitRoutes(all);
        assertExchange(all, "after-" + step);
    }

    private static void awaitRoutes(List<ReleasedApplication> applications) {
        applications.forEach(from -> applications.forEach(from::awaitRoutesTo));
    }

    private static void assertExchange(List<ReleasedApplication> applications, String step) {
        for (ReleasedApplication from : applications) {
            for (ReleasedApplication to : applications) {
                String series = step + "-" + from.name() + to.name();
                from.publish("news/" + to.name(), series);
                from.publish("jobs/" + to.queue(), "job-" + series);
                to.assertNews(series);
                to.assertJobs("job-" + series);
            }
        }
    }
}
