package io.nexusd.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that is too slow for every build. It runs with {@code -Dnexusd.long} or {@code -Dnexusd.lab=required}, or when {@code -Dtest} or
 * {@code -Dit.test} selects it, and is otherwise left out and listed.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(LongRun.Condition.class)
public @interface LongRun {
    /** Skips the class or the method unless it is asked for. */
    public final class Condition extends NeedsCondition {
        public Condition() {
            super(Needs.TIME);
        }
    }
}
