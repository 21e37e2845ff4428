package io.nexusd.core.session.service;

import io.nexusd.model.FilterHint;
import io.nexusd.telemetry.SafeText;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the first few filters that have the wildcards of another system, for clients that do not warn of them. Not thread-safe. */
final class FilterHints {
    private static final Logger LOG = LoggerFactory.getLogger(FilterHints.class);
    private static final int MAX_LINES = 10;

    private final Set<String> logged = new HashSet<>();

    void log(List<String> filters) {
        if (logged.size() < MAX_LINES) {
            FilterHint.ofAny(filters)
                    .map(SafeText::escaped)
                    .filter(logged::add)
                    .ifPresent(hint -> LOG.warn("a subscription may get no messages: {}", hint));
        }
    }
}
