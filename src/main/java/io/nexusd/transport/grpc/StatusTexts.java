package io.nexusd.transport.grpc;

/** The texts of refusals that several frontends share. */
public final class StatusTexts {
    /** A component did not reply to a query. */
    public static final String NOT_READY = "the node is starting or stopping; try again";

    /** The node no longer accepts calls. */
    public static final String DRAINING = "this node is draining; connect to another one or try again";

    /** A part of each refusal of a job with too few copies. By it, clients tell that UNAVAILABLE from a lost connection. */
    public static final String MIN_COPIES = "jobs.min-copies";

    /** A part of the refusal of a token that cannot be judged yet. By it, clients know that the call had no effect. */
    public static final String NO_KEY = "no key of the identity provider";

    private StatusTexts() {}
}
