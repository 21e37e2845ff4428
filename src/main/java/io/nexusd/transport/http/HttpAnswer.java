package io.nexusd.transport.http;

import io.nexusd.transport.grpc.RequestHead;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;

/** The answer to a request of an admin port. */
public record HttpAnswer(int status, String contentType, String body) {
    public static HttpAnswer json(int status, JsonObject body) {
        return new HttpAnswer(status, "application/json", body.encode() + "\n");
    }

    public static HttpAnswer problem(int status, String text) {
        return json(status, new JsonObject().put("error", text));
    }

    /** A scrape reads every meter, which takes milliseconds. */
    public static Future<HttpAnswer> metrics(Vertx vertx, Callable<String> scrape) {
        return vertx.executeBlocking(scrape)
                .map(text -> new HttpAnswer(200, "text/plain; version=0.0.4; charset=utf-8", text))
                .otherwise(e -> problem(500, String.valueOf(e.getMessage())));
    }

    public static HttpAnswer readiness(List<String> reasons) {
        JsonObject body = new JsonObject().put("ready", reasons.isEmpty()).put("reasons", new JsonArray(reasons));
        return json(reasons.isEmpty() ? 200 : 503, body);
    }

    public void send(HttpServerRequest request) {
        request.response().setStatusCode(status).putHeader("content-type", contentType);
        if (status == 401) {
            request.response().putHeader("www-authenticate", "Bearer");
        }
        RequestHead.respond(request, body);
    }
}
