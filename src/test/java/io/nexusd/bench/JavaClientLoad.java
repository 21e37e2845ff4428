package io.nexusd.bench;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The load of {@link NatsLoad} for a daemon, through the Java client with its default settings. */
@Command(name = "java-client-load")
public final class JavaClientLoad extends ThreadedLoad implements Runnable {
    private final List<NexusdClient> clients = new ArrayList<>();

    /** Runs the load and prints the result as JSON. */
    public static void main(String[] args) {
        System.exit(
                new CommandLine(new JavaClientLoad()).setExpandAtFiles(false).execute(args));
    }

    @Override
    public void run() {
        System.out.println(measure(progress -> {}).toJson(payloadBytes).encode());
    }

    @Override
    void subscribe(String server, SubscriberStats tally) {
        connect(server)
                .subscribe(
                        "bench/+",
                        message -> count(
                                tally,
                                PayloadStamp.intendedNs(message.payload(), 0),
                                PayloadStamp.rest(message.payload(), 0)));
    }

    @Override
    Outlet outlet(String server) {
        NexusdClient client = connect(server);
        List<String> topics = topics("bench/");
        return (topic, payload) -> client.publishAsync(Message.of(topics.get(topic), payload));
    }

    @Override
    void disconnect() {
        clients.forEach(NexusdClient::close);
    }

    private NexusdClient connect(String server) {
        NexusdClient client = NexusdClient.connect(server);
        clients.add(client);
        return client;
    }
}
