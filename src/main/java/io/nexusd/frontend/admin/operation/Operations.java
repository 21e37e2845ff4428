package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Surveys;
import io.nexusd.codec.MessageSlice;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.SurveyResults;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.nexusd.proto.survey.SurveyWire.Subject;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.http.ProtoJson;
import io.nexusd.transport.http.Router;
import io.nexusd.transport.http.Router.Route;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The table of the queries and actions of operators. The AdminService and the admin port serve what is declared here, after they have checked
 * the requirement. Each event loop has its own table.
 */
public final class Operations {
    public static final String API = "/api/v1";

    /** The entries of all lists of a view such as /peerz together, which bounds it to a few megabytes. */
    public static final int MAX_VIEW_ENTRIES = 10_000;

    /** Answers a request, or refuses it with a {@code GrpcStatusException}. Any other failure means that a component did not reply. */
    @FunctionalInterface
    interface Handler<Q> {
        Future<? extends Message> answer(Call call, Q request);
    }

    /** Answers a request of the admin port. It may throw its refusal. */
    @FunctionalInterface
    public interface Page {
        Future<JsonObject> answer(ApiRequest request);
    }

    /** A method of the AdminService. */
    public final class Operation<Q extends Message> {
        private final String method;
        private final Requirement requirement;
        private final Q prototype;
        private final Handler<Q> handler;
        private boolean isInApi;

        private Operation(String method, Requirement requirement, Q prototype, Handler<Q> handler) {
            this.method = method;
            this.requirement = requirement;
            this.prototype = prototype;
            this.handler = handler;
        }

        public GrpcMethod in(GrpcService service, Supplier<Access> access) {
            return service.unary(
                    method,
                    requirement,
                    prototype.getParserForType(),
                    (caller, request) -> answer(new Call(caller, access.get()), request));
        }

        /** Serves it in the admin API too: a query as a GET with its fields as parameters, an action as a POST with a JSON body. */
        void at(String path) {
            isInApi = true;
            boolean isAction = requirement == ADMINISTER;
            api.add(isAction ? HttpMethod.POST : HttpMethod.GET, API + path, requirement, request -> {
                Message stated = request.read(prototype.newBuilderForType(), isAction);
                return answer(request.call(), stated).map(ProtoJson::write);
            });
        }

        /** Its name, if the admin API serves its response under the names of the message. */
        public Optional<String> nameInApi() {
            return isInApi ? Optional.of(method) : Optional.empty();
        }

        /** Keeps a released route, which has its own parameters and a shape in {@code aliases.txt}. Such an action is a DELETE. */
        Operation<Q> alias(String path, String shape, Function<ApiRequest, Message.Builder> parameters) {
            page(
                    path,
                    requirement,
                    shape,
                    (call, request) -> answer(call, parameters.apply(request).build()));
            return this;
        }

        @SuppressWarnings("unchecked") // Each protocol builds the message from the prototype.
        private Future<? extends Message> answer(Call call, Message request) {
            return Future.succeededFuture((Q) request)
                    .compose(typed -> handler.answer(call, typed))
                    .andThen(done -> {
                        if (requirement == ADMINISTER) {
                            cached.forEach(CachedAnswer::clear);
                        }
                    });
        }
    }

    private final Bus bus;
    private final List<Operation<?>> methods = new ArrayList<>();
    private final List<CachedAnswer<?>> cached = new ArrayList<>();
    private final Router<Page> api = new Router<>();
    private final Router<Page> views = new Router<>();
    private final Map<String, Function<ByteString, Future<? extends Message>>> parts = new HashMap<>();

    public Operations(Inspector inspector, Audit audit) {
        bus = inspector.bus();
        new NodeCalls(inspector, bus, audit).declare(this);
        new MeshCalls(inspector, bus).declare(this);
        new TopicCalls(inspector, bus).declare(this);
        new MeshViewCalls(inspector).declare(this);
        new RoamingCalls(bus, audit).declare(this);
        new GroupCalls(bus, audit).declare(this);
        new JobCalls(bus, audit).declare(this);
        new TrackedCalls(bus, audit).declare(this);
    }

    /** Declares an operation, given the default instance of its request. */
    <Q extends Message> Operation<Q> add(String method, Requirement requirement, Q request, Handler<Q> handler) {
        Operation<Q> operation = new Operation<>(method, requirement, request, handler);
        methods.add(operation);
        return operation;
    }

    /**
     * Declares a query of all nodes. Each answers with its part of the response, and the lists of the parts are joined. The response needs
     * a field {@code silent_nodes}. Other nodes do not know the caller, so a part must name no topic.
     */
    <Q extends Message, R extends Message> Operation<Q> addMeshWide(
            String method, Q request, R response, Function<Q, Future<R>> part) {
        Function<Q, Future<Joined<R>>> ask = addSurvey(method, request, response, part);
        FieldDescriptor silent = response.getDescriptorForType().findFieldByName("silent_nodes");
        return add(
                method,
                INSPECT,
                request,
                (call, stated) -> ask.apply(stated)
                        .map(all -> all.response().toBuilder()
                                .setField(silent, all.silentNodes())
                                .build()));
    }

    /** An answer that requests share until the next action, whose effect its caller expects to see. */
    <T> CachedAnswer<T> cache(Supplier<Future<T>> source) {
        CachedAnswer<T> answer = new CachedAnswer<>(source);
        cached.add(answer);
        return answer;
    }

    /** The joined parts of the nodes, and the names of the nodes that have given none. */
    public record Joined<R>(R response, List<String> silentNodes) {}

    /**
     * Declares the part of this node in a question to all nodes, and returns the function that asks the question. Only nodes with all rights
     * can ask. The user of the function must remove what its caller may not see.
     */
    public <Q extends Message, R extends Message> Function<Q, Future<Joined<R>>> addSurvey(
            String method, Q request, R response, Function<Q, Future<R>> part) {
        parts.put(method, bytes -> part.apply(parse(request, bytes)));
        return stated -> {
            Question question = Question.newBuilder()
                    .setSubject(Subject.SUBJECT_OPERATION)
                    .setMethod(method)
                    .setRequest(stated.toByteString())
                    .build();
            return bus.request(Surveys.TAKE, question)
                    .map(survey -> new Joined<>(
                            parse(response, survey.answer().getResponse()), SurveyResults.unanswered(survey)));
        };
    }

    /** The part of this node in a query of all nodes. Fails for one of a later version. */
    public Future<? extends Message> part(Question question) {
        return parts.getOrDefault(question.getMethod(), bytes -> Future.failedFuture("unknown method"))
                .apply(question.getRequest());
    }

    @SuppressWarnings("unchecked") // A parser returns the type of its message.
    private static <M extends Message> M parse(M prototype, ByteString bytes) {
        return (M) MessageSlice.of(bytes.toByteArray()).parsed(prototype.getParserForType());
    }

    /** Declares a released route that no method of the AdminService answers alike. Its JSON has a shape in {@code aliases.txt}. */
    void page(String path, Requirement requirement, String shape, Handler<ApiRequest> handler) {
        boolean isApi = path.startsWith(API);
        int maxEntries = isApi ? Integer.MAX_VALUE : MAX_VIEW_ENTRIES;
        Page page = request -> handler.answer(request.call(), request)
                .map(response -> JsonRenderer.render(shape, response, maxEntries));
        (isApi ? api : views)
                .add(requirement == ADMINISTER ? HttpMethod.DELETE : HttpMethod.GET, path, requirement, page);
    }

    public List<Operation<?>> methods() {
        return List.copyOf(methods);
    }

    /** The routes below {@link #API}. */
    public List<Route<Page>> api() {
        return api.routes();
    }

    /** The other routes, such as /varz. */
    public List<Route<Page>> views() {
        return views.routes();
    }
}
