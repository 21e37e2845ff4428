package io.nexusd.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChecklistTest {
    private final List<String> items = new ArrayList<>(List.of("a", "b", "c"));
    private final Set<String> undone = new HashSet<>(Set.of("c"));
    private final List<String> tested = new ArrayList<>();
    private final Checklist<String> checklist = new Checklist<>(() -> items);

    private boolean areDone() {
        tested.clear();
        return checklist.all(item -> tested.add(item) && !undone.contains(item));
    }

    @Test
    void shouldTestOnlyTheItemThatWasNotDone() {
        assertThat(areDone()).isFalse();

        assertThat(areDone()).isFalse();
        assertThat(tested).containsExactly("c");
    }

    @Test
    void shouldFindAnItemThatIsNoLongerDone() {
        assertThat(areDone()).isFalse();
        undone.clear();
        undone.add("a");

        assertThat(areDone()).isFalse();
        undone.clear();
        assertThat(areDone()).isTrue();
    }

    @Test
    void shouldFindANewItem() {
        assertThat(areDone()).isFalse();
        undone.clear();
        items.add("d");
        undone.add("d");

        assertThat(areDone()).isFalse();
    }
}
