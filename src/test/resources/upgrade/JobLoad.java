import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Written against release 0.5.0; the argument is the address of a node. Publishes jobs with and without keys on the topic j, and works on
 * them slowly. Prints "confirmed TEXT", "refused TEXT REASON" and "done TEXT". A line of input stops the publishers and speeds the worker up.
 * A publisher also stops at its first refusal.
 */
public class JobLoad {
    private static volatile boolean isFinishing;

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (NexusdClient client = NexusdClient.connect(args[0])) {
            client.subscribe(Subscribe.to("j").group("w").acknowledged().concurrency(4), job -> {
                Thread.sleep(isFinishing ? 0 : 100);
                System.out.println("done " + job.text());
            });
            List<Thread> publishers = List.of(
                    new Thread(() -> publish(client, "load", job -> job)),
                    new Thread(() -> publish(client, "key0", job -> job.orderKey("key0").dedupId(new String(job.payload(), StandardCharsets.UTF_8)))));
            publishers.forEach(Thread::start);
            input.readLine();
            isFinishing = true;
            for (Thread publisher : publishers) {
                publisher.join();
            }
            System.out.println("stopped");
            input.readLine();
        }
    }

    private static void publish(NexusdClient client, String series, UnaryOperator<Message> options) {
        // The numbers follow those of the backlog.
        for (int number = 100_000; !isFinishing; number++) {
            String text = series + ":" + number;
            try {
                client.publish(options.apply(Message.of("j", text)));
                System.out.println("confirmed " + text);
                Thread.sleep(50);
            } catch (RuntimeException | InterruptedException e) {
                System.out.println("refused " + text + " " + e);
                return;
            }
        }
    }
}
