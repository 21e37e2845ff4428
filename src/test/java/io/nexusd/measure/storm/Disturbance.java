package io.nexusd.measure.storm;

import io.nexusd.measure.Waiting;
import io.nexusd.testkit.ShellCommand;
import java.util.concurrent.TimeUnit;

/** The faults of a storm. Each returns when all processes run again. */
enum Disturbance {
    /** Drains and restarts each server in turn. */
    ROLLOUT {
        @Override
        void inject(Site site, Site.Node server) {
            for (Site.Node each : site.servers) {
                each.process().terminate();
                each.process().exitCode(Waiting.LIMIT);
                each.start();
                site.awaitMesh();
            }
        }
    },
    /** Kills a server, and starts it again after the others have taken over. */
    KILL {
        @Override
        void inject(Site site, Site.Node server) throws InterruptedException {
            server.process().kill();
            TimeUnit.SECONDS.sleep(ABSENCE_S);
            server.start();
        }
    },
    /** Kills a server, and starts it again before the others have noticed. */
    CRASH {
        @Override
        void inject(Site site, Site.Node server) {
            server.process().kill();
            server.start();
        }
    },
    FREEZE {
        @Override
        void inject(Site site, Site.Node server) throws InterruptedException {
            server.process().freeze();
            TimeUnit.SECONDS.sleep(ABSENCE_S);
            server.process().thaw();
        }
    },
    /** Kills all servers at once. */
    OUTAGE {
        @Override
        void inject(Site site, Site.Node server) {
            site.servers.forEach(each -> each.process().freeze());
            site.servers.forEach(each -> each.process().kill());
            site.servers.forEach(Site.Node::start);
        }
    },
    /** A server returns with an empty volume. */
    LOST_DISK {
        @Override
        void inject(Site site, Site.Node server) throws InterruptedException {
            server.process().kill();
            ShellCommand.run("rm", "-rf", server.data().toString());
            TimeUnit.SECONDS.sleep(ABSENCE_S);
            server.start();
        }
    },
    /** A server returns with an earlier snapshot of its volume. */
    SNAPSHOT {
        @Override
        void inject(Site site, Site.Node server) throws InterruptedException {
            String snapshot = server.data() + "-snapshot";
            server.process().freeze();
            ShellCommand.run("cp", "-a", server.data().toString(), snapshot);
            server.process().thaw();
            TimeUnit.SECONDS.sleep(ABSENCE_S);
            server.process().kill();
            ShellCommand.run("rm", "-rf", server.data().toString());
            ShellCommand.run("mv", snapshot, server.data().toString());
            TimeUnit.SECONDS.sleep(ABSENCE_S);
            server.start();
        }
    },
    /** Kills the sidecar of the workers. */
    SIDECAR {
        @Override
        void inject(Site site, Site.Node server) {
            site.ofWorkers.process().kill();
            site.ofWorkers.start();
        }
    };

    /** Three times {@code discovery.peer-timeout-ms}. */
    static final int ABSENCE_S = 15;

    /** The server is the one to hit, if the fault hits only one. */
    abstract void inject(Site site, Site.Node server) throws InterruptedException;

    /** Whether the manual promises the order of keys through this fault. A long freeze counts as a partition. */
    boolean keepsOrder() {
        return this != FREEZE;
    }
}
