package io.nexusd.codec;

import com.google.protobuf.ByteString;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.proto.jobs.TrackedState.Stage;
import java.util.Comparator;
import java.util.Optional;

/** What all layers need to know of the states and the data of tracked jobs. */
public final class TrackedStates {
    /**
     * Of several outcomes of one job, the first in this order counts. Each node applies the same order, so all report the same result. A job
     * that has become a dead letter can be retried, so that outcome comes last, and its latest one counts.
     */
    public static final Comparator<TrackedState> RANK = Comparator.<TrackedState>comparingInt(
                    state -> isFinal(state) ? state.getStageValue() : Integer.MAX_VALUE)
            .thenComparingLong(state -> isFinal(state) ? state.getEndedMs() : -state.getEndedMs())
            .thenComparing(state -> state.getResult().getPayload(), ByteString.unsignedLexicographicalComparator());

    private TrackedStates() {}

    public static boolean isFinal(TrackedState state) {
        return state.getStageValue() >= Stage.DONE_VALUE && state.getStageValue() <= Stage.EXPIRED_VALUE;
    }

    /** Whether no further state follows in a watch. */
    public static boolean endsWatch(TrackedState state) {
        return isFinal(state) || state.getStage() == Stage.FAILED || state.getStage() == Stage.NOT_FOUND;
    }

    public static TrackedState notFound(String id) {
        return TrackedState.newBuilder().setId(id).build();
    }

    /** Why a result cannot be kept; empty if it can. */
    public static Optional<String> problemWithResult(JobData result) {
        if (result.getPayload().size() > Tracked.MAX_RESULT_BYTES) {
            return Optional.of(resultTooLarge(String.valueOf(result.getPayload().size())));
        }
        return result.getContentType().length() <= Tracked.MAX_CONTENT_TYPE_CHARS
                ? Optional.empty()
                : Optional.of("the content type of its result has "
                        + result.getContentType().length() + " characters, and at most "
                        + Tracked.MAX_CONTENT_TYPE_CHARS + " are allowed");
    }

    /** The error of a job whose result has that many bytes. */
    public static String resultTooLarge(String size) {
        return "its result has " + size + " bytes, and at most " + Tracked.MAX_RESULT_BYTES
                + " are allowed; store it elsewhere, and return its address";
    }

    public static boolean isValidProgress(JobData progress) {
        return progress.getPayload().size() <= Tracked.MAX_PROGRESS_BYTES
                && progress.getContentType().length() <= Tracked.MAX_CONTENT_TYPE_CHARS;
    }
}
