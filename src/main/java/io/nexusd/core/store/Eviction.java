package io.nexusd.core.store;

/**
 * Decides which messages leave a full log. A hand passes over the batches, the oldest first. It evicts the runs of busy topics and skips
 * those of quiet ones. A topic that it has skipped stays so for the rest of the pass, so each topic loses its oldest messages first. Not
 * thread-safe.
 */
final class Eviction {
    /** A topic is quiet while it holds less than this part of what the topic of an average byte holds. */
    private static final int SHARE_DIVISOR = 4;

    /** The part of the log that quiet topics must leave to the others. It bounds the runs that are skipped for each evicted one. */
    private static final int UNPROTECTED_DIVISOR = 16;

    private final Topics topics;
    private final Batches batches;

    /** The sum of the sizes of the topics, and of their squares. */
    private long contentBytes;

    private double squaredBytes;
    private int pass = 1;

    /** What this pass has skipped of topics that were no longer quiet. */
    private long overdueBytes;

    /** What is still to be evicted with a lower {@link #share}, because quiet topics had too much. */
    private long owedBytes;

    Eviction(Topics topics, Batches batches) {
        this.topics = topics;
        this.batches = batches;
    }

    void onAdded(StoredTopic topic, long bytes) {
        count(topic, bytes);
    }

    void onRemoved(StoredTopic topic, long bytes) {
        count(topic, -bytes);
        owedBytes = Math.max(0, owedBytes - bytes);
        if (contentBytes == 0) {
            squaredBytes = 0;
        }
    }

    private void count(StoredTopic topic, long bytes) {
        squaredBytes += (2.0 * topic.logBytes + bytes) * bytes;
        topic.logBytes += bytes;
        contentBytes += bytes;
    }

    /** Moves the hand to the next run that has to leave, and returns the batch that begins with it. The log must not be empty. */
    Batch next() {
        while (true) {
            if (batches.atHand() == null
                    || batches.skippedBytes() > contentBytes - contentBytes / UNPROTECTED_DIVISOR) {
                owedBytes = contentBytes / UNPROTECTED_DIVISOR + 1;
                rewind();
            } else if (overdueBytes > batches.skippedBytes() / UNPROTECTED_DIVISOR) {
                rewind();
            }
            Batch batch = batches.atHand();
            StoredTopic topic = topics.at(batch.topic(batch.firstRun));
            double share = share();
            if (topic.logBytes >= share && topic.skippedInPass != pass) {
                return batch;
            }
            skip(batch, topic, share);
        }
    }

    private void skip(Batch batch, StoredTopic topic, double share) {
        if (batch.start == 0 && isQuiet(batch, share)) {
            for (int run = 0; run < batch.runs; run++) {
                topics.at(batch.topic(run)).skippedInPass = pass;
            }
            batches.skipBatch();
        } else {
            topic.skippedInPass = pass;
            long bytes = batches.skipRun(topic);
            overdueBytes += topic.logBytes < share ? 0 : bytes;
        }
    }

    private boolean isQuiet(Batch batch, double share) {
        for (int run = 0; run < batch.runs; run++) {
            if (topics.at(batch.topic(run)).logBytes >= share) {
                return false;
            }
        }
        return true;
    }

    private void rewind() {
        pass++;
        overdueBytes = 0;
        batches.rewind();
    }

    /** While quiet topics owe room, the measure is the average topic, which a flood hardly raises. The largest topic is above both. */
    private double share() {
        return (owedBytes > 0 ? (double) contentBytes / topics.logged() : squaredBytes / contentBytes) / SHARE_DIVISOR;
    }
}
