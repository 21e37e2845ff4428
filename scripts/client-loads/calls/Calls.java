import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nexusd.client.JobOutput;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/** The driver of table.py in Java. */
final class Calls {
    private static final int CONCURRENCY = 32;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** The call of a feature. That of {@code retain} stores the value that {@code get} reads. */
    private interface Call {
        void run(byte[] payload) throws Exception;
    }

    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

    private final List<NexusdClient> clients = new ArrayList<>();

    void main() throws Exception {
        // The threads of the clients would keep a failed driver alive.
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Map<String, Map<String, Call>> systems = new HashMap<>();
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            String[] words = line.split(" ", -1);
            String url = words[0];
            if (!systems.containsKey(url)) {
                systems.put(url, url.startsWith("nats:") ? natsCalls(url) : nexusdCalls(url.replace("nexusd://", "")));
            }
            byte[] payload = new byte[Integer.parseInt(words[2])];
            if (words[1].equals("get")) {
                systems.get(url).get("retain").run(payload);
            }
            Call call = systems.get(url).get(words[1]);
            int inFlight = Integer.parseInt(words[3]);
            IO.println(call == null ? "" : measure(call, payload, inFlight, Double.parseDouble(words[4])));
        }
        clients.forEach(NexusdClient::close);
        Runtime.getRuntime().halt(0);
    }

    private Map<String, Call> nexusdCalls(String address) {
        NexusdClient web = NexusdClient.connect(address);
        NexusdClient worker = NexusdClient.connect(address);
        clients.addAll(List.of(web, worker));
        Semaphore started = new Semaphore(0);
        worker.respond(Subscribe.to("request").concurrency(CONCURRENCY), request -> request.reply(request.payload()));
        worker.subscribe(workers("job"), _ -> started.release());
        worker.work(workers("tracked"), _ -> JobOutput.of("done"));
        Call job = payload -> {
            web.publish(Message.of("job", payload));
            started.acquire();
        };
        return Map.of(
                "publish", payload -> web.publish(Message.of("publish", payload)),
                "request", payload -> web.request(Message.of("request", payload), LIMIT),
                "job", job,
                "tracked", payload -> web.submit(Message.of("tracked", payload)).result(LIMIT),
                "retain", payload -> web.publish(Message.of("value", payload).retained()),
                "get", _ -> web.getRetained("value").orElseThrow());
    }

    private static Subscribe workers(String topic) {
        return Subscribe.to(topic).group("workers").acknowledged().concurrency(CONCURRENCY);
    }

    private static Map<String, Call> natsCalls(String url) throws Exception {
        // Each flush is a ping.
        Connection web = Nats.connect(
                Options.builder().server(url).maxPingsOut(2 * CONCURRENCY).build());
        Connection worker = Nats.connect(url);
        JetStream streams = web.jetStream();
        KeyValue values = web.keyValue("values");
        Semaphore started = new Semaphore(0);
        worker.createDispatcher(request -> worker.publish(request.getReplyTo(), request.getData()))
                .subscribe("request");
        worker.getConsumerContext("jobs", "workers").consume(job -> {
            started.release();
            job.ack();
        });
        Call publish = payload -> {
            web.publish("publish", payload);
            web.flush(LIMIT);
        };
        Call job = payload -> {
            streams.publish("job", payload);
            started.acquire();
        };
        return Map.of(
                "publish", publish,
                "request", payload -> Objects.requireNonNull(web.request("request", payload, LIMIT)),
                "job", job,
                "retain", payload -> values.put("value", payload),
                "get", _ -> Objects.requireNonNull(values.get("value")));
    }

    private String measure(Call call, byte[] payload, int inFlight, double seconds) throws Exception {
        long start = System.nanoTime();
        Callable<List<Long>> repeat = () -> {
            List<Long> own = new ArrayList<>();
            do {
                long began = System.nanoTime();
                call.run(payload);
                own.add(System.nanoTime() - began);
            } while (System.nanoTime() - start < seconds * 1e9);
            return own;
        };
        List<Long> times = new ArrayList<>();
        for (Future<List<Long>> series : threads.invokeAll(Collections.nCopies(inFlight, repeat))) {
            times.addAll(series.get());
        }
        double perSecond = times.size() * 1e9 / (System.nanoTime() - start);
        Collections.sort(times);
        return perSecond + " " + times.get(times.size() / 2) / 1e6;
    }
}
