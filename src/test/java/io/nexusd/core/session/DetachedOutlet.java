package io.nexusd.core.session;

/** The base of outlets without a bus, whose sessions have any amount of memory. */
class DetachedOutlet extends SessionOutlet {
    DetachedOutlet() {
        this(new QueueMemory());
    }

    private DetachedOutlet(QueueMemory memory) {
        super(null, null, null, null, null, memory, new UnsentWrites(memory, Runnable::run));
    }
}
