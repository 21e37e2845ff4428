package io.nexusd.core.compat;

import io.nexusd.core.cluster.Parts;
import io.nexusd.core.replay.Attachment;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Position;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.Bequest;
import io.nexusd.proto.notes.Wire.Bookmark;
import io.nexusd.proto.notes.Wire.Claim;
import io.nexusd.proto.notes.Wire.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The positions at which drains have ended subscriptions, for clients that keep none. Not thread-safe. */
public final class Bookmarks implements Attachment {
    private static final int MAX_BOOKMARKS = 20_000;
    private static final int MAX_TRAILS = 4;
    private static final int ENTRY_BYTES = 100;

    private final Map<String, Bookmark> byKey = new BoundedMap<>(MAX_BOOKMARKS);
    private final Map<String, List<Step>> trailsByHome = new BoundedMap<>(MAX_TRAILS);
    private boolean hasOwn;

    void add(Bookmark bookmark) {
        byKey.merge(bookmark.getKey(), bookmark, Bookmarks::newer);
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
    public boolean inherit(Bequest part) {
        part.getBookmarksList().forEach(this::add);
        addTrail(part.getOrigin(), part.getTrailList());
        return !part.getBookmarksList().isEmpty() || !part.getTrailList().isEmpty();
    }

    private void addTrail(String home, List<Step> trail) {
        if (!trail.isEmpty()) {
            trailsByHome.put(home, trail);
        }
    }

    static Bookmark newer(Bookmark one, Bookmark other) {
        return one.getMadeAt() > other.getMadeAt() ? one : other;
    }

    /** Removes a bookmark, and returns it at the position of its application, which may not have received all that was written. */
    Optional<Bookmark> take(Claim claim) {
        return Optional.ofNullable(byKey.remove(claim.getKey()))
                .map(found -> found.toBuilder()
                        .setPosition(rewound(found, claim).text())
                        .clearLastMessageId()
                        .build());
    }

    private Position rewound(Bookmark bookmark, Claim claim) {
        Position written = Position.parse(bookmark.getPosition());
        if (bookmark.getLastMessageId().isEmpty() || bookmark.getLastMessageId().equals(claim.getLastMessageId())) {
            return written;
        }
        boolean isById = !claim.getLastMessageId().isEmpty();
        boolean hasPassedId = false;
        boolean isExact = true;
        Map<String, Long> wanted = new HashMap<>();
        Set<String> seen = new HashSet<>();
        for (Step step : trailsByHome.getOrDefault(written.home(), List.of())) {
            long stated = claim.getLastSequencesMap().getOrDefault(step.getTopic(), Long.MAX_VALUE);
            boolean isFirst = seen.add(step.getTopic());
            if ((isById ? hasPassedId : step.getSequence() > stated)
                    && bookmark.getFiltersList().stream().anyMatch(filter -> Topic.matches(filter, step.getTopic()))) {
                wanted.merge(step.getOrigin(), step.getNumber(), Math::min);
                isExact &= isById ? !step.getAfterCut() : !isFirst || step.getSequence() == stated + 1;
            }
            hasPassedId |= step.getMessageId().equals(claim.getLastMessageId());
        }
        Position position = written.before(wanted).limitedTo(Position.MAX_ORIGINS);
        return isExact && hasPassedId == isById ? position : position.with(Position.Flag.INEXACT);
    }

    @Override
    public void removeBefore(long reading) {
        byKey.values().removeIf(bookmark -> bookmark.getMadeAt() < reading);
        if (byKey.isEmpty()) {
            trailsByHome.clear();
        }
    }

    @Override
    public List<Bequest> parts(String self, int partBytes) {
        List<Bequest> parts = new ArrayList<>();
        Parts.of(List.copyOf(byKey.values()), Bookmarks::bytes, partBytes)
                .forEach(part -> parts.add(Bequest.newBuilder()
                        .setOrigin(self)
                        .addAllBookmarks(part)
                        .build()));
        trailsByHome.forEach((home, trail) -> parts.add(
                Bequest.newBuilder().setOrigin(home).addAllTrail(trail).build()));
        return parts;
    }

    private static int bytes(Bookmark bookmark) {
        return ENTRY_BYTES
                * (2
                        + bookmark.getFiltersList().size()
                        + Position.parse(bookmark.getPosition()).numbers().size());
    }
}
