package io.nexusd.cli.command;

import io.nexusd.cli.render.HealthReport;
import io.nexusd.cli.render.JobsVerdict;
import io.nexusd.cli.render.Layout;
import io.nexusd.cli.render.Text;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.admin.GetMeshHealthRequest;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the state of every node. */
@Command(
        name = "HEALTH",
        description =
                "Shows losses, backlogs, slow subscribers and resources of all nodes, worst first, and jobs that need attention.")
final class MeshHealth extends Subcommand {
    private static final int DEFAULT_ROWS = 20;

    @Option(
            names = "--limit",
            paramLabel = "count",
            description = "The most nodes to list, 0 for all. Default: 20, and all with --json.")
    private Integer limit;

    @Override
    void run() {
        int wanted = limit != null ? limit : output().isJson() ? 0 : DEFAULT_ROWS;
        atLeast("--limit", wanted, 0);
        HealthReport report = new HealthReport(
                daemon().admin(
                                "GetMeshHealth",
                                GetMeshHealthRequest.getDefaultInstance(),
                                GetMeshHealthResponse.parser())
                        .getNodesList(),
                wanted == 0 ? Integer.MAX_VALUE : wanted);
        JobsVerdict jobs = new JobsVerdict(
                daemon().admin("GetGroups", GetGroupsRequest.getDefaultInstance(), GetGroupsResponse.parser()));
        if (output().isJson()) {
            output().rows(new Layout<>("Health"), report.listed());
            jobs.problems().forEach(problem -> output().note("warning: " + Text.safe(problem)));
        } else {
            output().fields(report.totals().add("jobs", jobs.summary()));
            output().line("");
            output().table(report.table());
            output().lines(report.findings(jobs.problems()));
        }
        if (report.notListed() > 0) {
            output().note(report.notListed() + " not listed; --limit 0 lists all nodes");
        }
    }
}
