package io.nexusd.client;

import io.nexusd.transport.grpc.GrpcFrames;
import java.util.concurrent.CompletableFuture;

/** A message that is being published, and the future of its receipt. */
final class PendingPublish extends CompletableFuture<Receipt> implements Runnable {
    /** Larger requests could exceed the limit of a stream, which would end it for all other messages. */
    private static final int MAX_STREAMED_BYTES = 768 * 1024;

    private final int size;
    private final boolean waits;
    /** The last check of the outbox before which it has to be sent. */
    private final int lastCheck;
    /** Its frame; null if it is a part of the frame of a batch. Never changed. */
    private final byte[] frame;

    /** Whether the application has this future, and may add callbacks. Set before it enters the outbox. */
    private boolean isStage;
    /** The outcome on its way from the event loop to {@link Stages}; one of the two is null. */
    private Receipt receipt;

    private NexusdException failure;

    /** Whether an earlier attempt got no answer, so that no failure proves that it is not published. */
    private boolean isInDoubt;

    /**
     * Creates a publish.
     *
     * @param waits whether the receipt comes after the deliveries, which may take long
     * @param lastCheck see {@link Outbox#lastCheck}
     */
    PendingPublish(Request request, boolean waits, int lastCheck) {
        size = request.size();
        this.waits = waits;
        this.lastCheck = lastCheck;
        frame = needsCall() ? frame(request) : null;
    }

    /** An encoder of a PublishRequest. */
    interface Request {
        int size();

        /** Writes the encoded message; returns the offset after it. */
        int write(byte[] target, int offset);
    }

    int size() {
        return size;
    }

    void markAsStage() {
        isStage = true;
    }

    /** To be called before it returns to the outbox. */
    void markAsInDoubt() {
        isInDoubt = true;
    }

    /** Sets the outcome. Returns whether another thread has to complete the future with it, by {@link #run}. */
    boolean settle(Receipt accepted, NexusdException refused) {
        receipt = accepted;
        failure = isInDoubt && refused != null ? unconfirmed(refused) : refused;
        if (!isStage) {
            run();
        }
        return isStage;
    }

    private static NexusdException unconfirmed(NexusdException last) {
        String text = last.getMessage() + "; the message may have been published by an earlier attempt";
        return new NexusdException(NexusdException.Reason.UNCONFIRMED, text, last);
    }

    @Override
    public void run() {
        if (failure == null) {
            complete(receipt);
        } else {
            completeExceptionally(failure);
        }
    }

    byte[] frame() {
        return frame;
    }

    /** Whether all messages before it have to be answered first, so that it does not overtake them. */
    boolean isTooLargeForStream() {
        return size > MAX_STREAMED_BYTES;
    }

    /** Whether it has a call of its own. The responses of a stream are in order, so a message that waits would delay all others. */
    boolean needsCall() {
        return waits || isTooLargeForStream();
    }

    boolean isExpired(int check) {
        return check - lastCheck > 0;
    }

    private static byte[] frame(Request request) {
        byte[] frame = new byte[GrpcFrames.PREFIX_BYTES + request.size()];
        GrpcFrames.writePrefix(frame, 0, request.size());
        request.write(frame, GrpcFrames.PREFIX_BYTES);
        return frame;
    }
}
