package io.nexusd.sim;

/** The exceptions to the promises that the checker accepts, each with the words by which the manual states it. None concerns a lost or repeated job. */
enum Excuse {
    NEW_MQTT_SESSION_REORDERS("operating/failures.md", "The order of messages holds only within one session."),
    MERGED_SESSION_REORDERS("operating/storage.md", "They arrive after newer messages that the client already has"),
    RECOVERY_BEFORE_SUBACK_REORDERS(
            "operating/failures.md",
            "A message that was published before the SUBACK may be recovered after newer messages."),
    PUBLISHER_CHANGED_NODES("concepts/safety.md", "during a failure or over a slow link can overtake its own messages"),
    NO_GAP_BEHIND_PARTITION("concepts/safety.md", "unless the publisher's node dies behind a partition"),
    GAP_WITHOUT_LOSS("concepts/subscriptions.md", "A gap does not always mean a loss."),
    LOG_LOST("concepts/safety.md", "Killing the publisher's node or sidecar loses the messages that only it had."),
    LOG_OUT_OF_REACH("concepts/safety.md", "no interruption exceeds `history.linger-ms`"),
    LOG_FULL("concepts/safety.md", "The log is bounded."),
    RETAINED_MESSAGE_LOST(
            "operating/failures.md",
            "A retained message is lost if every node that has it ends before another node has fetched it, and no disk with it returns."),
    MESSAGE_ENDED_WITH_SESSION(
            "operating/failures.md", "The messages that were on their way to such a session are lost with it."),
    SESSION_LOST("clients/mqtt.md", "a session without `data.dir` is lost"),
    SESSION_OUT_OF_REACH("clients/mqtt.md", "The client then gets a new session"),
    LOST_SESSION_AWAITED(
            "reference/limits.md",
            "publishes fail as unconfirmed after the end of a sidecar whose sessions no server has | 5 min"),
    DURABLE_BUFFER_LOST("concepts/safety.md", "a server's own buffers need a data directory to survive a kill."),
    ERROR_OF_DISK("operating/failures.md", "The node logs an error that names `data.dir`"),
    ERROR_OF_DRAIN("operating/failures.md", "The node logs an error with what it could not hand over"),
    OPTIONS_IN_PARTITION(
            "concepts/safety.md",
            "The exceptions are a network partition, a node that is frozen for `discovery.peer-timeout-ms`"),
    DUPLICATE_IN_PARTITION(
            "operating/failures.md",
            "Each side may accept the same deduplication id once, so the job may run on both sides, even if a repeated publish was answered as a duplicate."),
    OPTIONS_WITHOUT_SUCCESSOR(
            "operating/failures.md",
            "If a server without a working disk ends while no other server can take over, its deduplication ids, the pauses of its groups and the order of its keys are forgotten."),
    OPTIONS_ON_EMPTY_DISK("concepts/safety.md", "with an outdated or empty disk"),
    OPTIONS_ON_OUTDATED_DISK(
            "operating/failures.md",
            "Of two servers that are killed in turn, the first cannot know what the second did."),
    PAUSE_MISSED(
            "operating/failures.md",
            "It also ignores a pause or deletion that it has missed, until it meets a server that knows of it."),
    MOVE_INCOMPLETE("reference/cli.md", "An incomplete move splits the keys of its jobs");

    /** The path below {@code docs}. */
    final String page;

    final String sentence;

    Excuse(String page, String sentence) {
        this.page = page;
        this.sentence = sentence;
    }
}
