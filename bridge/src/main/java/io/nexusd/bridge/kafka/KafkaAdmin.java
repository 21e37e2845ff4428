package io.nexusd.bridge.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Asks the brokers about topics and groups, with the rights that a consumer has. Fails with a {@link KafkaException}. */
final class KafkaAdmin implements KafkaCatalog {
    private final Admin admin;
    private final int limitMs;

    KafkaAdmin(Admin admin) {
        this(admin, KafkaClients.ANSWER_WITHIN);
    }

    KafkaAdmin(Admin admin, Duration answerWithin) {
        this.admin = admin;
        limitMs = (int) answerWithin.toMillis();
    }

    /** Fails unless a broker answers. */
    void requireBrokers() {
        answer(admin.describeCluster(new DescribeClusterOptions().timeoutMs(limitMs))
                .nodes());
    }

    /** Returns the topics that exist, by name. */
    Map<String, TopicDescription> describe(Collection<String> topics) {
        Map<String, TopicDescription> found = new HashMap<>();
        admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(limitMs))
                .topicNameValues()
                .forEach((name, topic) -> unless(UnknownTopicOrPartitionException.class, topic)
                        .ifPresent(description -> found.put(name, description)));
        return found;
    }

    @Override
    public Map<String, String> ids(Collection<String> topics) {
        Map<String, String> ids = new HashMap<>();
        describe(topics).forEach((name, topic) -> ids.put(name, String.valueOf(topic.topicId())));
        return ids;
    }

    /** Returns the settings of a topic; empty without the right to read them. */
    Optional<Config> settings(String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return unless(
                AuthorizationException.class,
                admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().timeoutMs(limitMs))
                        .values()
                        .get(resource));
    }

    @Override
    public boolean hasLostPositions(String group) {
        return exists(group) && positions(group).isEmpty();
    }

    boolean exists(String group) {
        return unless(
                        GroupIdNotFoundException.class,
                        admin.describeConsumerGroups(
                                        List.of(group), new DescribeConsumerGroupsOptions().timeoutMs(limitMs))
                                .describedGroups()
                                .get(group))
                .filter(found -> found.groupState() != GroupState.DEAD)
                .isPresent();
    }

    /** Returns the names of the groups that the bridge may see. */
    List<String> groups() {
        return answer(admin.listGroups(new ListGroupsOptions().timeoutMs(limitMs))
                        .all())
                .stream()
                .map(GroupListing::groupId)
                .toList();
    }

    Map<TopicPartition, OffsetAndMetadata> positions(String group) {
        return answer(admin.listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().timeoutMs(limitMs))
                .partitionsToOffsetAndMetadata());
    }

    private static <T> Optional<T> unless(Class<? extends KafkaException> expected, KafkaFuture<T> future) {
        try {
            return Optional.of(answer(future));
        } catch (KafkaException e) {
            if (expected.isInstance(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static <T> T answer(KafkaFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
