package io.nexusd.core.cluster.echo;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The part of one node in the echo algorithm. A question floods the links between neighbours. A node takes the sender from which it first
 * hears a round for its parent, merges its own answer with those of its children, and sends the result to that parent. The parent has heard
 * the round earlier, or hears a later one, so answers cannot go in a circle. Does no I/O. Not thread-safe.
 *
 * @param <K> identifies a question
 * @param <P> the way to a parent
 * @param <A> an answer of one node or of several
 */
public final class Echo<K, P, A> {
    /** Up to this many members are asked directly, which may open a link to each. For more, a flood is cheaper. */
    public static final int MAX_DIRECT = 16;

    /** Sends merged answers towards the author of a question. */
    public interface Upstream<K, P, A> {
        void send(K question, P parent, A merged);
    }

    /** The place of this node in the tree of one question. It stays usable after the question is forgotten. */
    public final class Branch {
        private final K question;
        private P parent;
        private long round;
        private int expected;
        private long untilNs;

        private Branch(K question) {
            this.question = question;
        }

        /** Holds the answers back until this many more have been added, for a parent that takes only one. */
        public void expect(int answers) {
            expected = answers;
        }

        /** Adds the answer of this node or of a child, for the next {@link #flush}. */
        public void add(A answer) {
            expected--;
            collected.computeIfAbsent(this, same -> new ArrayList<>()).add(answer);
        }

        /** Sets the time from which {@link #expire} forgets the question. */
        public void keepUntil(long timeNs) {
            untilNs = timeNs;
        }
    }

    private final Map<K, Branch> branches;
    private final Map<Branch, List<A>> collected = new LinkedHashMap<>();
    private final Function<List<A>, A> merge;
    private final Upstream<K, P, A> upstream;

    /** Creates a node that remembers the last {@code maxQuestions} questions. */
    public Echo(int maxQuestions, Function<List<A>, A> merge, Upstream<K, P, A> upstream) {
        branches = new BoundedMap<>(maxQuestions);
        this.merge = merge;
        this.upstream = upstream;
    }

    /** The merge for answers that name their members. The count is then exact, whatever is lost or repeated. */
    public static <V> Map<V, List<NodeId>> byValue(List<Map<V, List<NodeId>>> answers) {
        Map<V, List<NodeId>> merged = new LinkedHashMap<>();
        for (Map<V, List<NodeId>> answer : answers) {
            answer.forEach((value, members) ->
                    merged.computeIfAbsent(value, same -> new ArrayList<>()).addAll(members));
        }
        merged.replaceAll((value, members) -> members.stream().distinct().toList());
        return merged;
    }

    /** Hears a round of a question. Empty if it is no later than one heard before; otherwise the caller answers it and passes it on. */
    public Optional<Branch> hear(K question, long round, P sender) {
        Branch known = branches.get(question);
        if (known != null && round <= known.round) {
            return Optional.empty();
        }
        Branch branch = hearDirectly(question, sender);
        branch.round = round;
        return Optional.of(branch);
    }

    /** Hears a question outside its rounds, from an author that misses the answer of this node. */
    public Branch hearDirectly(K question, P author) {
        Branch branch = branches.computeIfAbsent(question, Branch::new);
        branch.parent = author;
        return branch;
    }

    public Optional<Branch> find(K question) {
        return Optional.ofNullable(branches.get(question));
    }

    /** Sends the answers that were added since the last call, merged for each question. */
    public void flush() {
        if (collected.isEmpty()) {
            return;
        }
        for (Branch branch : List.copyOf(collected.keySet())) {
            // Sending may complete another question, and flush again.
            List<A> answers = branch.expected > 0 ? null : collected.remove(branch);
            if (answers != null) {
                upstream.send(branch.question, branch.parent, merge.apply(answers));
            }
        }
    }

    /** Forgets a question, and the answers to it that are not sent yet. */
    public void forget(K question) {
        collected.remove(branches.remove(question));
    }

    /** Forgets and returns the questions that have expired. For users that set their expiry with {@link Branch#keepUntil}. */
    public List<K> expire(long nowNs) {
        List<K> expired = branches.values().stream()
                .filter(branch -> branch.untilNs - nowNs <= 0)
                .map(branch -> branch.question)
                .toList();
        expired.forEach(branches::remove);
        return expired;
    }
}
