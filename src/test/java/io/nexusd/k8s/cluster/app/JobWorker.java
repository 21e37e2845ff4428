package io.nexusd.k8s.cluster.app;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;

/** Prints each job that it has done. With PACE=slow, the jobs outlast the worker on any machine. */
public final class JobWorker {
    private JobWorker() {}

    public static void main(String[] args) throws InterruptedException {
        long jobMs = "slow".equals(System.getenv("PACE")) ? 1000 : 10;
        NexusdClient client = NexusdClient.connect(args.length > 0 ? args[0] : "localhost:5672");
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        client.subscribe(Subscribe.to("jobs").group("workers").acknowledged(), job -> {
            Thread.sleep(jobMs);
            System.out.println("done " + job.text());
        });
        System.out.println("ready");
        Thread.currentThread().join();
    }
}
