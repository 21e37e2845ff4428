package io.nexusd.client;

import io.nexusd.model.JobHeaders;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Publishes that need not wait for each other, and of which none overtakes a refused one: the daemon refuses the rest of the chain too. It
 * also does so when the client has changed to another daemon. These refusals are {@linkplain NexusdException#isTemporary temporary}. After a
 * failure, wait for the other outcomes, and repeat the failed messages in a new chain. Not thread-safe.
 *
 * <p>If the owner of a job refuses it after the daemon has passed it on, only the later jobs with its order key are refused with it.
 */
public final class PublishChain {
    private final String prefix = JobHeaders.CHAIN + UUID.randomUUID() + "/";
    private final BiFunction<Message, String, CompletionStage<Receipt>> sender;
    private long count;

    PublishChain(BiFunction<Message, String, CompletionStage<Receipt>> sender) {
        this.sender = sender;
    }

    /** As {@link NexusdClient#publishAsync}. */
    public CompletionStage<Receipt> publishAsync(Message message) {
        return sender.apply(message, prefix + count++);
    }
}
