import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** Written against release 0.1.0. ReleasedApplication describes its arguments and lines. */
public class Application {
    public static void main(String[] args) throws Exception {
        try (NexusdClient client = NexusdClient.connect(args[0])) {
            client.subscribe(
                    Subscribe.to("news/" + args[1]).onEvent(event -> System.out.println(event)),
                    message -> System.out.println("news " + message.text()));
            client.subscribe(Subscribe.to("jobs/" + args[2]).group("workers").acknowledged(), job -> {
                if (job.text().startsWith("fail") && job.deliveryCount() == 1) {
                    throw new IllegalStateException("the first attempt fails");
                }
                System.out.println("jobs " + job.text());
            });
            System.out.println("ready");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", 2);
                client.publish(words[0], words[1]);
                System.out.println("confirmed " + words[1]);
            }
        }
    }
}
