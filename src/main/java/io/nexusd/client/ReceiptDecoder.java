package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.ProtoFieldReader;
import io.nexusd.codec.Utf8StringCache;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishResponse;
import java.util.ArrayList;
import java.util.List;

/** Decodes the responses to publishes and completes their futures. Lives on the event loop of its client. */
final class ReceiptDecoder {
    private final ClientCounters counters;
    private final ProtoFieldReader batch = new ProtoFieldReader();
    private final ProtoFieldReader response = new ProtoFieldReader();

    private final Stages stages;
    private final MissedGroups missed;
    /** The outcomes of a batch are passed on together. */
    private final List<PendingPublish> settled = new ArrayList<>();

    ReceiptDecoder(ClientCounters counters, Stages stages, MissedGroups missed) {
        this.missed = missed;
        this.stages = stages;
        this.counters = counters;
    }

    /** Completes the publishes of a batch with a PublishBatchResponse. */
    void complete(List<PendingPublish> publishes, MessageSlice bytes) {
        int answered = 0;
        try {
            MessageSlice usual =
                    batch.reset(bytes.array(), bytes.from(), bytes.to()).skipAll()
                            ? bytes
                            : MessageSlice.of(
                                    bytes.parsed(PublishBatchResponse.parser()).toByteArray());
            batch.reset(usual.array(), usual.from(), usual.to());
            while (answered < publishes.size() && batch.next()) {
                if (batch.is(PublishBatchResponse.RESPONSES_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                    complete(publishes.get(answered), usual.array(), batch.start(), batch.end());
                    answered++;
                }
            }
        } finally {
            for (PendingPublish publish : publishes.subList(answered, publishes.size())) {
                refuse(
                        publish,
                        new NexusdException(Reason.UNCONFIRMED, "the response of the daemon has no result for it"));
            }
            passOn();
        }
    }

    /** Completes a publish with a PublishResponse. */
    void complete(PendingPublish publish, MessageSlice bytes) {
        complete(publish, bytes.array(), bytes.from(), bytes.to());
        passOn();
    }

    private void complete(PendingPublish publish, byte[] array, int from, int to) {
        response.reset(array, from, to);
        String id = "";
        int receivers = 0;
        int dropped = 0;
        int copies = 0;
        int disks = 0;
        boolean simple = true;
        boolean success = false;
        while (response.next()) {
            switch (response.number()) {
                case PublishResponse.SUCCESS_FIELD_NUMBER -> success = response.value() != 0;
                case PublishResponse.MESSAGE_ID_FIELD_NUMBER ->
                    id = Utf8StringCache.decode(array, response.start(), response.end());
                case PublishResponse.SUBSCRIBER_COUNT_FIELD_NUMBER -> receivers = (int) response.value();
                case PublishResponse.SUBSCRIBERS_DROPPED_FIELD_NUMBER -> dropped = (int) response.value();
                case PublishResponse.COPIES_FIELD_NUMBER -> copies = (int) response.value();
                case PublishResponse.DISKS_FIELD_NUMBER -> disks = (int) response.value();
                default -> simple = false;
            }
            boolean isText = response.number() == PublishResponse.MESSAGE_ID_FIELD_NUMBER;
            simple &= id != null
                    && response.wireType() == (isText ? ProtoFieldReader.LENGTH_DELIMITED : ProtoFieldReader.VARINT);
        }
        if (simple && success && response.isWellFormed()) {
            confirm(
                    publish,
                    new Receipt(id, receivers, dropped, 0, List.of())
                            .withCopies(copies)
                            .withDisks(disks));
        } else {
            completeGenerated(publish, new MessageSlice(array, from, to).parsed(PublishResponse.parser()));
        }
    }

    void fail(PendingPublish publish, NexusdException failure) {
        refuse(publish, failure);
        passOn();
    }

    private void refuse(PendingPublish publish, NexusdException failure) {
        counters.failed();
        if (publish.settle(null, failure)) {
            settled.add(publish);
        }
    }

    private void passOn() {
        if (!settled.isEmpty()) {
            stages.addAll(settled);
            settled.clear();
        }
    }

    private void completeGenerated(PendingPublish publish, PublishResponse parsed) {
        if (!parsed.getSuccess()) {
            refuse(publish, Failures.ofRefusal(parsed));
            return;
        }
        if (parsed.getMissedGroupsCount() > 0) {
            missed.add(parsed.getMissedGroupsList());
        }
        List<Receipt.Node> nodes = parsed.getReceiptsList().stream()
                .map(node -> new Receipt.Node(
                        node.getNodeId(),
                        node.getNodeName(),
                        switch (node.getOutcome()) {
                            case RECEIPT_DELIVERED -> Receipt.Outcome.DELIVERED;
                            case RECEIPT_DROPPED -> Receipt.Outcome.DROPPED;
                            case RECEIPT_UNREACHABLE -> Receipt.Outcome.UNREACHABLE;
                            case RECEIPT_TIMED_OUT, UNRECOGNIZED -> Receipt.Outcome.TIMED_OUT;
                        },
                        node.getSubscribers(),
                        node.getDropped()))
                .toList();
        confirm(
                publish,
                new Receipt(
                                parsed.getMessageId(),
                                parsed.getSubscriberCount(),
                                parsed.getSubscribersDropped(),
                                parsed.getSubscribersWaiting(),
                                nodes)
                        .withCopies(parsed.getCopies())
                        .withDisks(parsed.getDisks())
                        .withDuplicate(parsed.getDuplicate())
                        .withMissedGroups(parsed.getMissedGroupsList()));
    }

    private void confirm(PendingPublish publish, Receipt receipt) {
        counters.confirmed();
        if (publish.settle(receipt, null)) {
            settled.add(publish);
        }
    }
}
