package io.nexusd.client;

/** A tracked job has no result: it has failed, was cancelled or deleted, has expired, or is not found. */
public final class JobException extends NexusdException {
    private static final long serialVersionUID = 1L;

    private final transient JobState state;

    JobException(JobState state) {
        super(Reason.REJECTED, textOf(state));
        this.state = state;
    }

    private static String textOf(JobState state) {
        String job = "the job '" + ErrorTexts.cut(state.id()) + "' ";
        return job
                + switch (state.stage()) {
                    case NOT_FOUND ->
                        "is not found; it is not tracked, belongs to another principal, or its outcome is not kept any more";
                    case FAILED ->
                        "has failed in attempt " + state.attempts()
                                + (state.error().isEmpty() ? "" : ": " + state.error());
                    case CANCELLED -> "was cancelled";
                    case DELETED -> "was deleted";
                    case EXPIRED -> "has expired";
                    default -> "is " + state.stage();
                };
    }

    /** The state in which the job has ended. Null in a deserialized exception. */
    public JobState state() {
        return state;
    }
}
