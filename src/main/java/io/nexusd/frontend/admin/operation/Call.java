package io.nexusd.frontend.admin.operation;

import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;

/** Who calls an operation, and the access rules in force at that time. */
public record Call(Caller caller, Access access) {
    VisibleTopics visible() {
        return VisibleTopics.to(caller, access);
    }
}
