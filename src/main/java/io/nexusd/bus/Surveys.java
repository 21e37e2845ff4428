package io.nexusd.bus;

import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_LINK;

import io.nexusd.bus.Membership.Peers;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.DismissNodeRequest;
import io.nexusd.proto.admin.DismissNodeResponse;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Question;
import java.util.List;

/** Questions of operators to all nodes. A question spreads over the links between neighbours, and the answers return the same way. */
public final class Surveys {
    /** Asks all nodes a question that has no id yet. Equal ones share a survey that is under way, and summaries are kept for two seconds. */
    @Flow(from = FRONTEND_ADMIN, to = FRONTEND_ADMIN)
    public static final Query<Question, Result> TAKE = new Query<>("surveys.take");

    /** Passes a question to a neighbour. Fails if its link is down, and opens none. */
    @Flow(from = FRONTEND_ADMIN, to = MESH_DIALER)
    public static final Query<Ask, Answer> ASK = new Query<>("surveys.ask");

    /** The question of a neighbour. The answer is empty if this node has already had it from another one. */
    @Flow(from = MESH_LINK, to = FRONTEND_ADMIN)
    public static final Query<Question, Answer> ASKED = new Query<>("surveys.asked");

    /** Makes this node forget a dead member. */
    @Flow(from = FRONTEND_ADMIN, to = FRONTEND_ADMIN)
    public static final Query<DismissNodeRequest, DismissNodeResponse> DISMISS = new Query<>("surveys.dismiss");

    private Surveys() {}

    /** A question for a neighbour. */
    public record Ask(NodeId neighbour, Question question) {}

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

    /** A former member that was removed as dead. */
    public record Lost(NodeIdentity node, long agoMs) {}
}
