package io.nexusd.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue between the event loop, which adds the messages and events of one subscription, and the executor, on which the application
 * processes them one after the other. While it is full, the stream is not read, so the daemon keeps the messages.
 */
final class Handover implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
    private static final int FULL_MESSAGES = 2048;
    private static final long FULL_BYTES = 1024 * 1024;
    /** The messages after which a subscription leaves its thread to others. */
    private static final int TURN_MESSAGES = 512;

    /** The code that processes the elements. Called on one thread at a time. */
    interface Receiver {
        void onMessage(ReceivedMessage message);

        void onEvent(SubscriptionEvent event);
    }

    /** Called when the queue has space again, on the thread of the receiver. */
    interface SpaceListener {
        void onSpace();
    }

    private final Executor executor;
    /** Whether others need the thread. A thread of the client serves one subscription as long as that has messages. */
    private final boolean yields;

    private final Receiver receiver;
    private final SpaceListener listener;
    private final ConcurrentLinkedQueue<List<?>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedMessages = new AtomicLong();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong demand;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean closed;
    private volatile SubscriptionEvent last;
    /** Whether the stream waits for space. */
    private volatile boolean full;

    /** The elements that are processed now, and the first of them that waits for demand. Used by the receiver's thread only. */
    private Iterator<?> current = List.of().iterator();

    private Object next;

    /**
     * Creates a queue.
     *
     * @param demand the number of messages that the receiver takes at first; {@link Long#MAX_VALUE} for all
     */
    Handover(Executor executor, Receiver receiver, SpaceListener listener, long demand) {
        this.executor = executor;
        yields = !(executor instanceof HandlerTasks tasks && tasks.hasOwnThreads());
        this.receiver = receiver;
        this.listener = listener;
        this.demand = new AtomicLong(demand);
    }

    /**
     * Adds messages and events, on the event loop.
     *
     * @return whether the queue is full now, so that the stream must not be read until there is space
     */
    boolean add(List<?> elements) {
        long messages = 0;
        long bytes = 0;
        for (Object element : elements) {
            if (element instanceof ReceivedMessage message) {
                messages++;
                bytes += message.payload().length;
            }
        }
        queue.add(elements);
        long total = queuedMessages.addAndGet(messages);
        if (queuedBytes.addAndGet(bytes) >= FULL_BYTES || total >= FULL_MESSAGES) {
            full = true;
        }
        schedule();
        return full;
    }

    /** Passes nothing to the receiver until the returned action runs, which it may do several times. To be called before any element is added. */
    Runnable hold() {
        scheduled.set(true);
        AtomicBoolean isHeld = new AtomicBoolean(true);
        return () -> {
            if (isHeld.getAndSet(false)) {
                scheduled.set(false);
                schedule();
            }
        };
    }

    /** Lets the receiver take more messages. May be called on any thread. */
    void request(long messages) {
        demand.accumulateAndGet(messages, (before, more) -> before + more < 0 ? Long.MAX_VALUE : before + more);
        schedule();
    }

    /**
     * Discards all elements that the receiver does not have yet.
     *
     * @param event the last event; null for none
     */
    void close(SubscriptionEvent event) {
        if (event != null) {
            last = event;
        }
        closed = true;
        schedule();
    }

    @Override
    public void run() {
        int messages = 0;
        long bytes = 0;
        while (!closed && hasNext()) {
            if (messages >= TURN_MESSAGES) {
                if (yields) {
                    break;
                }
                release(messages, bytes);
                messages = 0;
                bytes = 0;
            }
            if (next instanceof ReceivedMessage message) {
                if (demand.get() == 0) {
                    break;
                }
                if (demand.get() != Long.MAX_VALUE) {
                    demand.decrementAndGet();
                }
                next = null;
                messages++;
                bytes += message.payload().length;
                receiver.onMessage(message);
            } else {
                SubscriptionEvent event = (SubscriptionEvent) next;
                next = null;
                receiver.onEvent(event);
            }
        }

        if (closed) {
            end();
            return;
        }
        release(messages, bytes);
        boolean waits = next != null && demand.get() == 0;
        boolean more = next != null || current.hasNext();
        scheduled.set(false);
        // Read after the flag is reset: a thread that adds or requests something later schedules another run.
        boolean deliverable = (more || !queue.isEmpty()) && !(waits && demand.get() == 0);
        if (deliverable || (full && hasSpace())) {
            schedule();
        }
    }

    private void end() {
        queue.clear();
        current = List.of().iterator();
        next = null;
        SubscriptionEvent event = last;
        last = null;
        if (event != null) {
            receiver.onEvent(event);
        }
        scheduled.set(false);
        if (last != null) {
            schedule();
        }
    }

    private boolean hasNext() {
        while (next == null) {
            if (current.hasNext()) {
                next = current.next();
            } else {
                List<?> elements = queue.poll();
                if (elements == null) {
                    // An idle subscription does not keep its last messages.
                    current = Collections.emptyIterator();
                    return false;
                }
                current = elements.iterator();
            }
        }
        return true;
    }

    private void release(int messages, long bytes) {
        queuedMessages.addAndGet(-messages);
        queuedBytes.addAndGet(-bytes);
        if (full && hasSpace()) {
            full = false;
            listener.onSpace();
        }
    }

    private boolean hasSpace() {
        return queuedMessages.get() <= FULL_MESSAGES / 2 && queuedBytes.get() <= FULL_BYTES / 2;
    }

    private void schedule() {
        if ((!closed || last != null) && scheduled.compareAndSet(false, true)) {
            try {
                executor.execute(this);
            } catch (RejectedExecutionException e) {
                scheduled.set(false);
                if (closed) {
                    return;
                }
                LOG.warn("the executor of the application does not accept messages any more reason={}", e.getMessage());
            }
        }
    }
}
