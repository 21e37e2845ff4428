package io.nexusd.frontend.admin;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Retirement;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;

/** The method of the AdminService that retires this node. */
record RetireCall(Bus bus, Audit audit) {
    Future<RetireResponse> retire(Caller caller, RetireRequest request) {
        return bus.request(Retirement.RETIRE, new Retirement.Order(request.getNode()))
                .compose(progress -> {
                    if (progress.refusal().isPresent()) {
                        return Future.failedFuture(new GrpcStatusException(
                                GrpcStatus.FAILED_PRECONDITION,
                                progress.refusal().get()));
                    }
                    audit.retired(caller);
                    return Future.succeededFuture(RetireResponse.newBuilder()
                            .setJobs(progress.jobs())
                            .setSessions(progress.sessions())
                            .setDone(progress.isDone())
                            .build());
                });
    }
}
