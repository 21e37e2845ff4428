package io.nexusd.sim;

import java.time.Duration;

/** A cut, a delay or a pause, which lasts until it is ended. */
public final class Fault {
    final Timeline.Span span;
    private final Simulation sim;
    private final String name;
    private final Runnable repair;

    Fault(Simulation sim, String name, Timeline.Span span, Runnable repair) {
        this.sim = sim;
        this.name = name;
        this.span = span;
        this.repair = repair;
        sim.note(name);
    }

    public void end() {
        if (span.isOpen()) {
            sim.note("end of " + name);
            span.end(sim.world.nowNs());
            repair.run();
        }
    }

    /** Ends it later; returns at once. */
    public void endAfter(Duration time) {
        sim.after(time, this::end);
    }

    /** Waits for a time, and ends it. */
    public void last(Duration time) {
        sim.run(time);
        end();
    }
}
