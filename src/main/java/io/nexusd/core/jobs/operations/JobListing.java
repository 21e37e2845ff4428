package io.nexusd.core.jobs.operations;

import com.google.protobuf.UnsafeByteOperations;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListedJob;
import io.nexusd.proto.jobs.PageToken;
import java.util.Comparator;
import java.util.List;

/** Renders jobs for operators, and merges the lists of nodes into a page. Does no I/O. */
public final class JobListing {
    private static final Comparator<ListedJob> ORDER = Comparator.comparingLong(ListedJob::getNumber)
            .thenComparing(ListedJob::getKey)
            .thenComparingLong(ListedJob::getRow);

    private JobListing() {}

    public static JobState state(JobStatus status, boolean isLeased, long nowNs) {
        if (isLeased || status.hasLease() || status.isFailed()) {
            return status.isFailed() ? JobState.STATE_FAILED : JobState.STATE_RUNNING;
        }
        return status.delayMs(nowNs) > 0 ? JobState.STATE_DELAYED : JobState.STATE_WAITING;
    }

    /** The view of a job, without its state and its nodes. */
    static JobView.Builder view(JobCopy job, boolean withContent, long wallMs, long nowNs) {
        Envelope message = job.message().unpack();
        JobStatus status = job.status();
        JobView.Builder view = JobView.newBuilder()
                .setId(message.messageId())
                .setGroup(SharedFilter.of(job.group()).orElseThrow().declaration())
                .setTopic(message.topic())
                .setOrderKey(message.headers().getOrDefault(JobHeaders.ORDER_KEY, ""))
                .setDedupId(message.headers().getOrDefault(JobHeaders.DEDUP_ID, ""))
                .setAgeMs(Math.max(0, wallMs - message.timestampMs()))
                .setAttempts(status.deliveries() - (status.hasLease() ? 1 : 0))
                .setDueInMs(status.hasLease() ? 0 : status.delayMs(nowNs))
                .setFailedAgoMs(status.isFailed() ? status.failedMs(nowNs) : 0)
                .setError(error(job))
                .setPayloadBytes(message.payload().size());
        if (JobEdits.isDeadLetter(job)) {
            view.setDeadLetter(true);
        }
        if (withContent) {
            Bytes payload = message.payload();
            view.getContentBuilder()
                    .putAllHeaders(message.headers())
                    .setContentType(message.contentType())
                    .setCorrelationId(message.correlationId())
                    .setPayload(UnsafeByteOperations.unsafeWrap(payload.array(), payload.offset(), payload.size()));
        }
        return view;
    }

    /** The last error of a job, or else the error that has made it a dead letter. */
    static String error(JobCopy job) {
        return job.status().error().isEmpty()
                ? JobStatus.cut(job.message().unpack().headers().getOrDefault(JobHeaders.DEAD_LETTER_ERROR, ""))
                : job.status().error();
    }

    /** Keeps the oldest of the listed jobs. */
    static void trim(JobProgress.Builder progress, int limit) {
        List<ListedJob> oldest =
                progress.getListedList().stream().sorted(ORDER).limit(limit).toList();
        progress.clearListed().addAllListed(oldest);
    }

    static String key(JobId job) {
        return job.source() + job.group();
    }

    /** Whether a job belongs to a later page. */
    static boolean follows(JobId job, PageToken token) {
        return job.number() > token.getNumber()
                || (job.number() == token.getNumber() && key(job).compareTo(token.getKey()) > 0);
    }
}
