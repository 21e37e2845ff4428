package io.nexusd.bench;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The load of {@link NatsLoad} for a daemon, through the Java client with its default settings. */
@Command(name = "java-client-load")
final class JavaClientLoad extends ThreadedLoad {
    private final List<NexusdClient> clients = new ArrayList<>();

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
