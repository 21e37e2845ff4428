package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Inspection.RetainedTopic;
import io.nexusd.proto.admin.TopicTraffic;
import io.nexusd.proto.views.TopicsView;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Joins the counted topics and the retained ones to the first rows that match a search, and counts the other matches. */
public final class TopicRows {
    static final int MAX_ROWS = 1000;

    private final NavigableMap<String, TopicsView.Row.Builder> rows = new TreeMap<>();
    private long omitted;

    private TopicRows() {}

    /** The search is a part of the topic, in any case; empty for all topics. */
    public static TopicsView.Builder of(
            List<TopicTraffic> counted, List<RetainedTopic> retained, String search, VisibleTopics visible) {
        String wanted = search.toLowerCase(Locale.ROOT);
        TopicRows found = new TopicRows();
        Map<String, TopicTraffic> traffic = new HashMap<>();
        counted.forEach(one -> traffic.put(one.getTopic(), one));
        for (RetainedTopic one : retained) {
            TopicTraffic counts = traffic.remove(one.topic());
            if (matches(one.topic(), wanted, visible)) {
                TopicsView.Row.Builder row = TopicsView.Row.newBuilder().setRetainedBytes(one.payloadBytes());
                one.holder().ifPresent(row::setHolder);
                found.add(row.setTraffic(
                        counts != null
                                ? counts
                                : TopicTraffic.newBuilder()
                                        .setTopic(one.topic())
                                        .build()));
            }
        }
        // A present value that is no longer retained has left with its client.
        traffic.values().stream()
                .filter(one -> !one.getPresent() && matches(one.getTopic(), wanted, visible))
                .forEach(one -> found.add(TopicsView.Row.newBuilder().setTraffic(one)));
        TopicsView.Builder view = TopicsView.newBuilder().setOmitted(found.omitted);
        found.rows.values().forEach(view::addTopics);
        return view;
    }

    private static boolean matches(String topic, String wanted, VisibleTopics visible) {
        return (wanted.isEmpty() || topic.toLowerCase(Locale.ROOT).contains(wanted)) && visible.includes(topic);
    }

    private void add(TopicsView.Row.Builder row) {
        rows.put(row.getTraffic().getTopic(), row);
        if (rows.size() > MAX_ROWS) {
            rows.pollLastEntry();
            omitted++;
        }
    }
}
