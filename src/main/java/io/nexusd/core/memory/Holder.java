package io.nexusd.core.memory;

import java.util.Locale;

/** The kinds of state that are charged to the {@link MemoryBudget}. The elastic ones come first, in the order in which they give way. */
public enum Holder {
    /** The logs that drained nodes have handed over. */
    INHERITED_LOGS(10, 0),
    /** The index of topics. */
    TOPICS(10, 0),
    /** The origin log of this node. */
    LOG(40, 0),
    /** The messages that wait for peers. */
    LINKS(10, 0),
    /** The messages that wait for subscribers, for their sockets, or for their acknowledgements. */
    QUEUES(25, 0),
    /** Requests that are incomplete or not answered. */
    REQUESTS(0, 0),
    CONNECTIONS(0, 74),
    /** The sessions and filters of this node, and the filters of its peers. */
    SUBSCRIPTIONS(0, 74),
    RETAINED(0, 74),
    JOBS(0, 68),
    /** The copies of the jobs of other nodes. */
    JOB_COPIES(0, 80);

    /** For an elastic holder, its part of the elastic memory that no other one can take. */
    final int guaranteedPercent;

    /** For a firm holder, the part of the limit that all firm holders may fill before it gets no more. */
    final int admittedPercent;

    Holder(int guaranteedPercent, int admittedPercent) {
        this.guaranteedPercent = guaranteedPercent;
        this.admittedPercent = admittedPercent;
    }

    /** Whether it gives memory back when others need it. */
    public boolean isElastic() {
        return guaranteedPercent > 0;
    }

    /** Whether it keeps what it has accepted, and so refuses more instead. */
    public boolean isFirm() {
        return admittedPercent > 0;
    }

    /** The name in metrics and views. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
