package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Fields;
import io.nexusd.cli.render.Text;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Receipt;
import io.nexusd.model.JobBackup;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.jobs.JobPage;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListJobsRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes the jobs of backups again, to undo a purge. */
@Command(
        name = "REPUBLISH",
        description =
                "Publishes the jobs that backups have and the group has not. Plain subscribers of their topics get them too.")
final class Republish extends JobQueries.OnGroup {
    private static final int PAGE_JOBS = 500;
    private static final int WINDOW_JOBS = 256;
    private static final int WINDOW_BYTES = 4 << 20;

    /** Above the time for which a publish waits for the owner of the keys. */
    private static final int CONFIRMATION_MS = 30_000;

    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(1);

    private record Sent(CompletionStage<Receipt> receipt, int bytes) {}

    /** The outcomes of one run. A prompt uses the same command object again. */
    private static final class Counts {
        private long damaged;
        private long published;
        private long duplicates;
        private long expired;
    }

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "backup",
            description = "Directories that 'nexusd backup' has written. Name one for each server.")
    private List<Path> directories;

    @Option(names = "--dry-run", description = "Only count the jobs.")
    private boolean dryRun;

    @Option(names = "--failed", description = "Also publish the jobs that had failed, so that they run again.")
    private boolean includesFailed;

    @Option(names = "--other-groups", description = "Publish even if other groups get the jobs too.")
    private boolean allowsOtherGroups;

    private long quietUntilNs;

    @Override
    void run() {
        quietUntilNs = System.nanoTime() + PROGRESS_NS;
        try {
            openAndRun(new ArrayList<>());
        } catch (IOException e) {
            throw new CliException(CliException.FAILED, Text.safe(e.getMessage()));
        }
    }

    private void openAndRun(List<JobBackup> backups) throws IOException {
        if (backups.size() == directories.size()) {
            republish(backups);
            return;
        }
        try (JobBackup next = context().backups().open(directories.get(backups.size()))) {
            backups.add(next);
            openAndRun(backups);
        }
    }

    private void republish(List<JobBackup> backups) throws IOException {
        Counts counts = new Counts();
        RepublishPlan plan = plan(backups, counts);
        List<RepublishPlan.Item> jobs = plan.jobs();
        checkReceivers(plan, jobs);
        if (!dryRun) {
            try {
                publish(backups, jobs, counts);
            } catch (CliException e) {
                throw new CliException(
                        e.exitCode(),
                        e.getMessage() + "; " + (counts.published + counts.duplicates) + " of " + jobs.size()
                                + " jobs are confirmed, so repeat the command to continue");
            }
        }
        output().fields(new Fields()
                .add(dryRun ? "would_publish" : "published", dryRun ? jobs.size() : counts.published)
                .add("already_in_group", plan.present())
                .add("duplicates", counts.duplicates)
                .add("expired", plan.expired() + counts.expired)
                .add("failed_left_out", plan.failed()));
        if (plan.failed() > 0) {
            output().note("--failed publishes the failed jobs too");
        }
        if (counts.damaged > 0) {
            output().flush();
            throw new CliException(
                    CliException.FAILED,
                    "left out " + Text.count(counts.damaged, "damaged row")
                            + " of the backups; name the backups of other servers too, which may have those jobs");
        }
    }

    private RepublishPlan plan(List<JobBackup> backups, Counts counts) throws IOException {
        List<SharedFilter> groups =
                call("GetGroups", GetGroupsRequest.getDefaultInstance(), GetGroupsResponse.parser())
                        .getGroupsList()
                        .stream()
                        .map(one -> new SharedFilter(one.getName(), one.getFilter()))
                        .toList();
        RepublishPlan plan = new RepublishPlan(group, groups, includesFailed);
        if (groups.stream().noneMatch(plan::isSelected)) {
            throw new CliException(
                    CliException.REJECTED,
                    "the mesh has no group '" + Text.safe(group)
                            + "' to take the jobs; declare it in jobs.groups or start a worker, and GROUPS lists it");
        }
        for (int i = 0; i < backups.size(); i++) {
            int index = i;
            counts.damaged += backups.get(i).scan(plan::isSelected, job -> {
                plan.add(index, job, System.currentTimeMillis(), System.nanoTime());
                if (isProgressDue()) {
                    output().note("reading " + Text.safe(directories.get(index).toString()));
                }
            });
        }
        if (plan.isEmpty() && counts.damaged == 0) {
            throw new CliException(
                    CliException.REJECTED,
                    "the backups have no job of the group '" + Text.safe(group)
                            + "'; 'nexusd data inspect' lists the groups of a backup");
        }
        leaveOutPresent(plan);
        return plan;
    }

    /** Deduplication ids are remembered for minutes only, so they alone would not make a later repetition safe. */
    private void leaveOutPresent(RepublishPlan plan) {
        ListJobsRequest.Builder request =
                ListJobsRequest.newBuilder().setGroup(group).setLimit(PAGE_JOBS);
        long listed = 0;
        do {
            JobPage page = call("ListJobs", request.build(), JobPage.parser());
            String missing = missing(page.getSilentNodesList());
            if (!missing.isEmpty()) {
                throw new CliException(
                        CliException.TIMED_OUT,
                        missing
                                + ", so jobs could be doubled, and none was published; repeat the command when those nodes are back");
            }
            if (page.getJobsList().stream().anyMatch(JobView::getRedacted)) {
                throw new CliException(
                        CliException.DENIED,
                        "the ids of some jobs of '" + Text.safe(group)
                                + "' are hidden, so jobs could be doubled, and none was published; use a credential that may subscribe to their topics");
            }
            page.getJobsList().forEach(job -> plan.onPresent(job.getId(), job.getDedupId()));
            listed += page.getJobsCount();
            if (isProgressDue()) {
                output().note("compared with " + Text.count(listed, "job") + " of the group so far");
            }
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
    }

    private void checkReceivers(RepublishPlan plan, List<RepublishPlan.Item> jobs) {
        long unmatched = plan.unmatched(jobs);
        if (unmatched > 0) {
            throw new CliException(
                    CliException.REJECTED,
                    "no present filter of '" + Text.safe(group) + "' matches the topics of "
                            + Text.count(unmatched, "job")
                            + ", so none was published; declare the former filter in jobs.groups, or name one filter as name/filter");
        }
        List<String> others = plan.otherGroups(jobs);
        if (!others.isEmpty()) {
            String text = "a publish reaches every group of its topic, so " + Text.safe(Text.names(others))
                    + " would get these jobs again";
            if (!allowsOtherGroups && !dryRun) {
                throw new CliException(
                        CliException.REJECTED, text + ", and none was published; add --other-groups to accept that");
            }
            output().note("warning: " + text + (allowsOtherGroups ? "" : "; that needs --other-groups"));
        }
        if (!jobs.isEmpty()) {
            output().note("warning: plain subscribers of their topics get these messages again,"
                    + " and jobs that have finished since the backup run again");
        }
    }

    /** One client sends on one stream, which keeps the order of each key. */
    private void publish(List<JobBackup> backups, List<RepublishPlan.Item> jobs, Counts counts) throws IOException {
        NexusdClient client = context().messages();
        Deque<Sent> unconfirmed = new ArrayDeque<>();
        long bytes = 0;
        for (RepublishPlan.Item job : jobs) {
            while (unconfirmed.size() >= WINDOW_JOBS || bytes >= WINDOW_BYTES) {
                bytes -= confirm(unconfirmed.remove(), jobs.size(), counts);
            }
            Optional<Message> message = RepublishedJob.of(
                    backups.get(job.backup()).message(job.row()),
                    job.state().dueMs(),
                    System.currentTimeMillis(),
                    System.nanoTime());
            if (message.isPresent()) {
                unconfirmed.add(new Sent(
                        client.publishAsync(message.get()), message.get().payload().length));
                bytes += unconfirmed.getLast().bytes;
            } else {
                counts.expired++;
            }
        }
        unconfirmed.forEach(sent -> confirm(sent, jobs.size(), counts));
    }

    /** Waits for a receipt, and returns the size of its message. */
    private int confirm(Sent sent, int total, Counts counts) {
        Receipt receipt = context()
                .await(
                        client -> sent.receipt,
                        Math.max(CONFIRMATION_MS, context().timeoutMs()));
        if (receipt.isDuplicate()) {
            counts.duplicates++;
        } else {
            counts.published++;
        }
        if (isProgressDue()) {
            output().note((counts.published + counts.duplicates) + " of " + Text.count(total, "job") + " so far");
        }
        return sent.bytes;
    }

    private boolean isProgressDue() {
        boolean isDue = System.nanoTime() - quietUntilNs >= 0;
        if (isDue) {
            quietUntilNs = System.nanoTime() + PROGRESS_NS;
        }
        return isDue;
    }
}
