package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.MessageSlice;
import io.nexusd.fuzz.ProtobufTarget;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishResponse;
import java.util.List;
import java.util.stream.Stream;

class ReceiptFuzzTest extends ProtobufTarget<PublishBatchResponse> {
    @Override
    protected PublishBatchResponse type() {
        return PublishBatchResponse.getDefaultInstance();
    }

    @Override
    protected Object expected(PublishBatchResponse message) {
        return message.getResponsesList().stream()
                .filter(PublishResponse::getSuccess)
                .map(one -> List.<Object>of(
                        one.getMessageId(),
                        one.getSubscriberCount(),
                        one.getSubscribersDropped(),
                        one.getSubscribersWaiting(),
                        one.getCopies(),
                        one.getReceiptsCount()))
                .toList();
    }

    @Override
    protected Object decoded(MessageSlice bytes) {
        PublishEncoder request = new PublishEncoder(Message.of("a", ""), new Utf8Encoder());
        // A response takes two bytes or more, so each one has a publish.
        List<PendingPublish> publishes = Stream.generate(() -> new PendingPublish(request, false, 0))
                .limit(bytes.size() / 2 + 1L)
                .toList();
        new ReceiptDecoder(new ClientCounters(), new Stages(), new MissedGroups(new Callbacks()))
                .complete(publishes, bytes);
        assertThat(publishes).allMatch(PendingPublish::isDone);
        return publishes.stream()
                .filter(publish -> !publish.isCompletedExceptionally())
                .map(PendingPublish::join)
                .map(one -> List.<Object>of(
                        one.messageId(),
                        one.receivers(),
                        one.dropped(),
                        one.waiting(),
                        one.copies(),
                        one.nodes().size()))
                .toList();
    }

    @Override
    protected List<byte[]> seeds() {
        PublishResponse.Builder usual = PublishResponse.newBuilder()
                .setSuccess(true)
                .setMessageId("id")
                .setSubscriberCount(2)
                .setCopies(2);
        return List.of(
                super.seeds().get(0),
                PublishBatchResponse.newBuilder().addResponses(usual).build().toByteArray());
    }
}
