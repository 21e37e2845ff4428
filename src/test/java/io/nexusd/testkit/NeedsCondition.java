package io.nexusd.testkit;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips and lists a test class or method whose requirement is not met. */
class NeedsCondition implements ExecutionCondition {
    private final Needs needs;

    NeedsCondition(Needs needs) {
        this.needs = needs;
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        String method =
                context.getTestMethod().map(test -> "#" + test.getName()).orElse("");
        return needs.unmet(context.getRequiredTestClass().getSimpleName() + method)
                .map(ConditionEvaluationResult::disabled)
                .orElseGet(() -> ConditionEvaluationResult.enabled("everything is asked for"));
    }
}
