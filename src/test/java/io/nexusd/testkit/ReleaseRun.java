package io.nexusd.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A scenario that is too slow even for {@code .ci/run}, and whose feature has other tests there. It runs with {@code -Dnexusd.long}, as in
 * {@code .ci/release}, or when {@code -Dtest} or {@code -Dit.test} selects it, and is otherwise left out and listed.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ReleaseRun.Condition.class)
public @interface ReleaseRun {
    /** Skips the class or the method unless it is asked for. */
    public final class Condition extends NeedsCondition {
        public Condition() {
            super(Needs.MUCH_TIME);
        }
    }
}
