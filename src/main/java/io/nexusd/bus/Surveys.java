package io.nexusd.bus;

import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_LINK;

import io.nexusd.bus.Membership.Peers;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.NodeSummary;
import io.nexusd.model.note.JobNote.Figures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Questions of operators to all nodes. A question spreads over the links between neighbours, and the answers return the same way. */
public final class Surveys {
    /** Asks all nodes. Requests for the same subject share a survey that is under way, and summaries are kept for two seconds. */
    @Flow(from = FRONTEND_ADMIN, to = FRONTEND_ADMIN)
    public static final Query<Subject, Result> TAKE = new Query<>("surveys.take");

    /** Passes a question to a neighbour. Fails if its link is down, and opens none. */
    @Flow(from = FRONTEND_ADMIN, to = MESH_DIALER)
    public static final Query<Ask, Answer> ASK = new Query<>("surveys.ask");

    /** The question of a neighbour. The answer is empty if this node has already had it from another one. */
    @Flow(from = MESH_LINK, to = FRONTEND_ADMIN)
    public static final Query<Question, Answer> ASKED = new Query<>("surveys.asked");

    private Surveys() {}

    /** What the nodes are asked for. */
    public enum Subject {
        SUMMARY,
        /** The values that should be the same on all nodes. */
        CONFIG,
        /** The figures of acknowledged groups. */
        GROUPS
    }

    /**
     * A question on its way.
     *
     * @param id the same on every node
     * @param withinMs the time after which the receiver answers with what it has
     * @param asked the sender and the nodes that it asks itself
     * @param excluded the nodes that nobody is to ask
     */
    public record Question(long id, Subject subject, int withinMs, Set<NodeId> asked, Set<NodeId> excluded) {
        public Question {
            asked = Set.copyOf(asked);
            excluded = Set.copyOf(excluded);
        }
    }

    /** A question for a neighbour. */
    public record Ask(NodeId neighbour, Question question) {}

    /** The answer of one node, with the part that the subject asks for. */
    public record Report(NodeId node, Optional<NodeSummary> summary, Optional<Configuration.Shared> config) {}

    /**
     * The answers of a node and of all that have the question from it.
     *
     * @param failures why nodes that were asked did not answer
     * @param groups summed over the nodes of the reports
     */
    public record Answer(List<Report> reports, Map<NodeId, String> failures, List<Figures> groups) {
        public static final Answer EMPTY = new Answer(List.of(), Map.of(), List.of());

        public Answer {
            reports = List.copyOf(reports);
            failures = Map.copyOf(failures);
            groups = List.copyOf(groups);
        }
    }

    /**
     * A complete survey.
     *
     * @param atMs its end, milliseconds since the epoch
     * @param members the membership table of this node at its start
     * @param answer its failures are the members without a report, except older ones that are alive
     */
    public record Result(long atMs, Peers members, Answer answer, List<Lost> lost) {
        public Result {
            lost = List.copyOf(lost);
        }
    }

    /** A former member that was removed as dead in the last minutes. */
    public record Lost(NodeIdentity node, long agoMs) {}
}
