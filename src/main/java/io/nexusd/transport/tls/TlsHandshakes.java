package io.nexusd.transport.tls;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads for the calculations of TLS handshakes, so that many new connections do not delay the messages of others. There are at most two,
 * and none while there is nothing to calculate. The number of open connections limits the queue.
 */
public final class TlsHandshakes implements Executor {
    private static final int THREADS = 2;
    private static final int KEEP_ALIVE_SECONDS = 10;

    private final ThreadPoolExecutor threads;

    public TlsHandshakes() {
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "tls-handshake");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }
}
