package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.client.DaemonClient;
import io.nexusd.cli.render.Output;
import io.nexusd.client.ClientBuilder;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Receipt;
import io.nexusd.model.DaemonAddress;
import io.nexusd.model.Endpoint;
import io.nexusd.model.JobBackup;
import io.nexusd.model.Settings;
import io.nexusd.transport.connect.ClientOptions;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The state shared by all commands of a process: the target daemon, the connection to it, input, output, and the handler of Ctrl-C.
 * Confined to the thread that runs the commands, except for {@link #interrupt}.
 */
public final class CommandContext implements AutoCloseable {
    private static final int DEFAULT_TIMEOUT_MS = 5000;
    /** Practically none: a command that was suspended for a while must not fail because of a missed answer. */
    private static final Duration CHECK_INTERVAL = Duration.ofDays(1);

    private final InputStream in;
    private Output output;
    private Endpoint target = new Endpoint("127.0.0.1", Settings.App.DEFAULT_PORT);
    private int timeoutMs = DEFAULT_TIMEOUT_MS;
    private boolean mayConnect = true;
    private volatile boolean quitting;
    private String replyTopic = Request.DEFAULT_REPLY_TOPIC;
    private ClientOptions options = ClientOptions.PLAIN;
    private Function<String, ClientBuilder> clients = NexusdClient::builder;

    /** The value of NEXUSD_ADDRESS, until an option or a command chooses the daemon; otherwise empty. */
    private String variable = System.getenv().getOrDefault("NEXUSD_ADDRESS", "").strip();
    /** The connection for calls of the AdminService and other calls that the Java client does not have; null for none. */
    private DaemonClient client;
    /** The connection for messages; null for none. */
    private NexusdClient messages;

    private volatile Runnable onInterrupt;

    /** Null in a context that only describes the commands. */
    private JobBackup.Opener backups;

    private boolean readsScript;

    public CommandContext(InputStream in, Output output) {
        this.in = in;
        this.output = output;
    }

    /** Returns the connection to the daemon, opening it if necessary. */
    public DaemonClient daemon() {
        if (client != null && client.isOpen()) {
            return client;
        }
        checkMayConnect();
        closeClient();
        client = followsVariable() ? connectToAny() : new DaemonClient(target, timeoutMs, options);
        client.onIncomplete(text -> output.note(text));
        return client;
    }

    private boolean followsVariable() {
        return !variable.isEmpty() && options.socket().isEmpty();
    }

    private List<DaemonAddress> addressesOfVariable() {
        try {
            return DaemonAddress.parse(List.of(), variable);
        } catch (IllegalArgumentException e) {
            throw new CliException(CliException.USAGE, "NEXUSD_ADDRESS is '" + variable + "': " + e.getMessage());
        }
    }

    private DaemonClient connectToAny() {
        List<String> failures = new ArrayList<>();
        for (DaemonAddress address : addressesOfVariable()) {
            try {
                return new DaemonClient(
                        address.endpoint(),
                        timeoutMs,
                        new ClientOptions(
                                options.tls(),
                                options.serverName(),
                                options.token(),
                                address.socket().map(Path::toString),
                                options.tokenFile()));
            } catch (CliException e) {
                failures.add(e.getMessage());
            }
        }
        throw new CliException(
                CliException.UNREACHABLE, "NEXUSD_ADDRESS is '" + variable + "': " + String.join("; ", failures));
    }

    /** The address of the daemon, or several with commas. */
    public String addresses() {
        return followsVariable()
                ? addressesOfVariable().stream().map(DaemonAddress::toString).collect(Collectors.joining(","))
                : target.toString();
    }

    /** Returns the Java client, connecting it if necessary. It fails with its connection, after which this method returns another one. */
    NexusdClient messages() {
        if (messages != null && messages.connection().isConnected()) {
            return messages;
        }
        return connectMessages(
                clients.apply(addresses()).keepAlive(CHECK_INTERVAL).failFast());
    }

    /** Replaces the Java client by one whose subscription is resumed. The command ends it with {@link #closeMessages}. */
    NexusdClient resumingMessages() {
        return connectMessages(clients.apply(addresses()).failFastUntilSubscribed());
    }

    /** As {@link #resumingMessages()}, with the time that running handlers get when it is closed. */
    NexusdClient resumingMessages(Duration closeTimeout) {
        return connectMessages(
                clients.apply(addresses()).closeTimeout(closeTimeout).failFastUntilSubscribed());
    }

    private NexusdClient connectMessages(ClientBuilder builder) {
        checkMayConnect();
        closeMessages();
        messages = builder.clientId("nexusd-cli").replyTopic(replyTopic).connect();
        try {
            messages.connected().toCompletableFuture().get(timeoutMs, TimeUnit.MILLISECONDS);
            return messages;
        } catch (ExecutionException e) {
            throw CliException.unreachable(
                    addresses(), String.valueOf(e.getCause().getMessage()));
        } catch (TimeoutException e) {
            throw CliException.of(e, addresses());
        } catch (InterruptedException e) {
            throw new CliException(CliException.FAILED, "interrupted");
        }
    }

    /** Sets the topic below which the replies to later requests come. */
    void replyTopic(String topic) {
        if (!topic.equals(replyTopic)) {
            replyTopic = topic;
            closeMessages();
        }
    }

    /** Publishes a message and waits for its receipt. */
    Receipt publish(Message message, long withinMs) {
        return await(client -> client.publishAsync(message), withinMs);
    }

    /**
     * Waits for the result of an operation of the Java client.
     *
     * @throws CliException with the failure as its cause
     */
    <T> T await(Function<NexusdClient, CompletionStage<T>> operation, long withinMs) {
        try {
            return operation.apply(messages()).toCompletableFuture().get(withinMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            CliException failure = CliException.of(e.getCause(), addresses());
            failure.initCause(e.getCause());
            throw failure;
        } catch (TimeoutException e) {
            throw CliException.of(e, addresses());
        } catch (InterruptedException e) {
            throw new CliException(CliException.FAILED, "interrupted");
        }
    }

    private void checkMayConnect() {
        if (!mayConnect) {
            throw new CliException(CliException.USAGE, "not connected; use CONNECT host:port, or omit --no-connect");
        }
    }

    /** Connects to another daemon, which becomes the target of later commands. */
    DaemonClient connect(Endpoint daemon) {
        disconnect();
        variable = "";
        target = daemon;
        mayConnect = true;
        return daemon();
    }

    /** Closes the connection. Commands fail until the next CONNECT. */
    void disconnect() {
        closeClient();
        closeMessages();
        mayConnect = false;
    }

    private void closeClient() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    void closeMessages() {
        if (messages != null) {
            messages.close();
            messages = null;
        }
    }

    public boolean isConnected() {
        return (client != null && client.isOpen())
                || (messages != null && messages.connection().isConnected());
    }

    public Endpoint target() {
        return target;
    }

    public void target(Endpoint daemon) {
        if (!variable.isEmpty() || !daemon.equals(target)) {
            variable = "";
            boolean connect = mayConnect;
            disconnect();
            target = daemon;
            mayConnect = connect;
        }
    }

    /** How connections are made, and the credential. */
    ClientOptions client() {
        return options;
    }

    /** Sets them. In a prompt, each line without such options leaves the connection as it is. */
    void client(ClientOptions changed, Supplier<Function<String, ClientBuilder>> changedClients) {
        if (!changed.isPlain()) {
            options = changed;
            clients = changedClients.get();
        }
    }

    void mayConnect(boolean may) {
        mayConnect = may;
    }

    public int timeoutMs() {
        return timeoutMs;
    }

    public void timeoutMs(int ms) {
        timeoutMs = ms;
        if (client != null) {
            client.timeoutMs(ms);
        }
    }

    public Output output() {
        return output;
    }

    public void output(Output other) {
        output = other;
    }

    JobBackup.Opener backups() {
        return backups;
    }

    public void backups(JobBackup.Opener opener) {
        backups = opener;
    }

    /** Standard input as the source of a payload. */
    InputStream in() {
        if (readsScript) {
            throw new CliException(
                    CliException.USAGE,
                    "standard input has the commands, so it has no payload; give the command as arguments of"
                            + " nexusd-cli, or write -- before a payload that is a dash");
        }
        return in;
    }

    /** Standard input as the source of commands, which leaves none of it for a payload. */
    public InputStream inForScript() {
        readsScript = true;
        return in;
    }

    /** Ends the prompt after this command. */
    void quit() {
        quitting = true;
    }

    public boolean isQuitting() {
        return quitting;
    }

    /** Sets the handler of Ctrl-C for the running command, null for none. */
    void onInterrupt(Runnable handler) {
        onInterrupt = handler;
    }

    /**
     * Handles Ctrl-C. Called on any thread.
     *
     * @return whether the running command has a handler
     */
    public boolean interrupt() {
        Runnable handler = onInterrupt;
        if (handler != null) {
            handler.run();
        }
        return handler != null;
    }

    @Override
    public void close() {
        output.close();
        disconnect();
    }
}
