package io.nexusd.core.jobs.segment;

/**
 * Names a segment. A process counts its segments from 0 for each group, so a disk that goes back in time cannot cause a name to be used twice.
 *
 * @param group the group in which the jobs were admitted; a job that is moved keeps its segment
 * @param process the process that has admitted the jobs
 */
public record SegmentId(String group, String process, int index) {
    /** All segments that one process has admitted for one group. */
    public record Series(String group, String process) {}

    public Series series() {
        return new Series(group, process);
    }
}
