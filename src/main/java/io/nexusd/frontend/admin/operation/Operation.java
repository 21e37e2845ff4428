package io.nexusd.frontend.admin.operation;

import com.google.protobuf.Message;
import io.nexusd.frontend.admin.inspect.InspectionException;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.vertx.core.Future;

/**
 * A query or an action of an operator. Its method of the AdminService, its route of the admin API and the check of rights follow from this.
 *
 * @param method the name in the AdminService
 * @param path below the prefix of the admin API. A query is a GET with its fields as parameters, an action a POST with a JSON body
 * @param request the default instance of its request
 */
public record Operation<Q extends Message>(
        String method, String path, Requirement requirement, Q request, Handler<Q> handler) {
    /** Answers a request, or refuses it with an {@link InspectionException}. */
    @FunctionalInterface
    public interface Handler<Q> {
        Future<? extends Message> answer(Caller caller, Access access, Q request);
    }

    public boolean isAction() {
        return requirement == Requirement.ADMINISTER;
    }

    /** Answers a message of the type of {@link #request}. */
    @SuppressWarnings("unchecked") // Both protocols build the message from that instance.
    public Future<Message> call(Caller caller, Access access, Message stated) {
        return Future.succeededFuture((Q) stated)
                .compose(typed -> handler.answer(caller, access, typed))
                .map(Message.class::cast);
    }
}
