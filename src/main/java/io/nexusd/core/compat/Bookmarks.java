package io.nexusd.core.compat;

import io.nexusd.core.cluster.Parts;
import io.nexusd.core.replay.Annex;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Position;
import io.nexusd.model.Topic;
import io.nexusd.model.note.ReplayNote.Bookmark;
import io.nexusd.model.note.ReplayNote.Claim;
import io.nexusd.model.note.ReplayNote.Estate;
import io.nexusd.model.note.ReplayNote.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The positions at which drains have ended subscriptions, for clients that keep none. Not thread-safe. */
public final class Bookmarks implements Annex {
    private static final int MAX_BOOKMARKS = 20_000;
    private static final int MAX_TRAILS = 4;
    private static final int ENTRY_BYTES = 100;

    private final Map<String, Bookmark> byKey = new BoundedMap<>(MAX_BOOKMARKS);
    private final Map<String, List<Step>> trailsByHome = new BoundedMap<>(MAX_TRAILS);
    private boolean hasOwn;

    void add(Bookmark bookmark) {
        byKey.merge(bookmark.key(), bookmark, Bookmarks::newer);
    }

    /** Keeps the last messages that this node has delivered, by which its bookmarks are rewound. */
    void setOwnTrail(String self, List<Step> trail) {
        hasOwn = true;
        addTrail(self, trail);
    }

    @Override
    public boolean hasOwn() {
        return hasOwn;
    }

    @Override
    public boolean inherit(Estate estate) {
        estate.bookmarks().forEach(this::add);
        addTrail(estate.origin(), estate.trail());
        return !estate.bookmarks().isEmpty() || !estate.trail().isEmpty();
    }

    private void addTrail(String home, List<Step> trail) {
        if (!trail.isEmpty()) {
            trailsByHome.put(home, trail);
        }
    }

    static Bookmark newer(Bookmark one, Bookmark other) {
        return one.madeAt() > other.madeAt() ? one : other;
    }

    /** Removes a bookmark, and returns it at the position of its application, which may not have received all that was written. */
    Optional<Bookmark> take(Claim claim) {
        return Optional.ofNullable(byKey.remove(claim.key()))
                .map(found -> new Bookmark(found.key(), found.filters(), rewound(found, claim), "", found.madeAt()));
    }

    private Position rewound(Bookmark bookmark, Claim claim) {
        Position written = bookmark.position();
        if (bookmark.lastMessageId().isEmpty() || bookmark.lastMessageId().equals(claim.lastMessageId())) {
            return written;
        }
        boolean isById = !claim.lastMessageId().isEmpty();
        boolean hasPassedId = false;
        boolean isExact = true;
        Map<String, Long> wanted = new HashMap<>();
        Set<String> seen = new HashSet<>();
        for (Step step : trailsByHome.getOrDefault(written.home(), List.of())) {
            long stated = claim.lastSequences().getOrDefault(step.topic(), Long.MAX_VALUE);
            boolean isFirst = seen.add(step.topic());
            if ((isById ? hasPassedId : step.sequence() > stated)
                    && bookmark.filters().stream().anyMatch(filter -> Topic.matches(filter, step.topic()))) {
                wanted.merge(step.origin(), step.number(), Math::min);
                isExact &= isById ? !step.isAfterCut() : !isFirst || step.sequence() == stated + 1;
            }
            hasPassedId |= step.messageId().equals(claim.lastMessageId());
        }
        Position position = written.before(wanted).limitedTo(Position.MAX_ORIGINS);
        return isExact && hasPassedId == isById ? position : position.with(Position.Flag.INEXACT);
    }

    @Override
    public void removeBefore(long reading) {
        byKey.values().removeIf(bookmark -> bookmark.madeAt() < reading);
        if (byKey.isEmpty()) {
            trailsByHome.clear();
        }
    }

    @Override
    public List<Estate> estates(String self, int partBytes) {
        List<Estate> estates = new ArrayList<>();
        Parts.of(List.copyOf(byKey.values()), Bookmarks::bytes, partBytes)
                .forEach(part -> estates.add(new Estate(self, List.of(), Map.of(), part, List.of())));
        trailsByHome.forEach((home, trail) -> estates.add(new Estate(home, List.of(), Map.of(), List.of(), trail)));
        return estates;
    }

    private static int bytes(Bookmark bookmark) {
        return ENTRY_BYTES
                * (2 + bookmark.filters().size() + bookmark.position().numbers().size());
    }
}
