package io.nexusd.model;

/**
 * A job, as nodes and disks exchange it.
 *
 * @param principal its publisher, on the node where that one has a limit for jobs, or if it has a deduplication id; otherwise empty
 */
public record JobCopy(String group, Packed message, JobStatus status, String principal) {
    public JobCopy(String group, Packed message, JobStatus status) {
        this(group, message, status, "");
    }

    public int deliveries() {
        return status.deliveries();
    }

    public JobId id() {
        return new JobId(group, message.source(), message.number());
    }

    /** The message for a worker. Its sender stays within the node, which needs it for a dead letter. */
    public Envelope forWorker() {
        return message.unpack().without(JobHeaders.DEAD_LETTER_PRINCIPAL).sentBy(Sender.named(principal));
    }
}
