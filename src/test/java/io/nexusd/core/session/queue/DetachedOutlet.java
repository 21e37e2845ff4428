package io.nexusd.core.session.queue;

/** The base of outlets without a bus, whose sessions have any amount of memory. */
public class DetachedOutlet extends SessionOutlet {
    public DetachedOutlet() {
        this(new QueueMemory());
    }

    private DetachedOutlet(QueueMemory memory) {
        super(null, null, null, null, null, memory, new UnsentWrites(memory, Runnable::run));
    }
}
