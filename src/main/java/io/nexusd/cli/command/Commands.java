package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.SecurityOptions;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.Text;
import io.nexusd.codec.Amounts;
import io.nexusd.model.Endpoint;
import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings;
import io.nexusd.model.Version;
import io.nexusd.transport.connect.ClientOptions;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/**
 * The root of all commands, with the options that they share. In the prompt, an option applies to its line only, except for those
 * that choose the daemon.
 */
@Command(
        name = "nexusd-cli",
        description = {
            "The command line client of the NexusD daemon. Without a command it opens a prompt with history and completion.",
            "Commands are case-insensitive. Exit codes: 0 done, 1 failed, 2 usage, 3 unreachable, 4 denied, 5 timed out,"
                    + " 6 rejected by the daemon."
        },
        synopsisSubcommandLabel = "COMMAND")
public final class Commands {
    private static final String HELP = "--help";
    public static final String VERSION = "--version";

    /** The commands of the first level. */
    public static final List<Class<?>> ALL = List.of(
            Discover.class,
            Connect.class,
            Connect.Disconnect.class,
            Ping.class,
            Info.class,
            Publish.class,
            Subscribe.class,
            Work.class,
            Request.class,
            Reply.class,
            State.Get.class,
            State.ListValues.class,
            State.Watch.class,
            State.Announce.class,
            Monitor.class,
            Top.class,
            Pubsub.class,
            Mesh.class,
            Clients.class,
            Groups.class,
            JobQueries.class,
            Durables.class,
            Mqtt.class,
            Retire.class,
            Explain.class,
            Debug.class,
            Invoke.class,
            Help.class,
            Help.Clear.class,
            Help.Quit.class);

    @Option(
            names = {"-h", "--host"},
            scope = ScopeType.INHERIT,
            paramLabel = "HOST",
            description = "Host of the daemon. Default: 127.0.0.1, or without -p the variable NEXUSD_ADDRESS.")
    private String host;

    @Option(
            names = {"-p", "--port"},
            scope = ScopeType.INHERIT,
            paramLabel = "PORT",
            description = "Application port of the daemon. Default: " + Settings.App.DEFAULT_PORT + ".")
    private Integer port;

    @Option(names = "-n", paramLabel = "INDEX", description = "Number of the daemon in the output of DISCOVER.")
    private Integer index;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print JSON, one object a line.")
    private boolean json;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Amounts.IntMillis.class,
            description = "Time limit of a connection attempt and of a response: " + Amounts.TIME + " Default: 5000.")
    private Integer timeoutMs;

    @Option(names = "--no-connect", description = "Connect only with CONNECT.")
    private boolean noConnect;

    @Mixin
    private SecurityOptions security;

    @Option(names = HELP, description = "Lists the commands.")
    private boolean help;

    @Option(
            names = {"-V", VERSION},
            description = "Prints the version.")
    private boolean version;

    private final CommandContext context;

    private Commands(CommandContext context) {
        this.context = context;
    }

    /** Returns a parser of command lines. Its commands share the context. */
    public static CommandLine parser(CommandContext context) {
        return parser(context, List.of());
    }

    /** Returns a parser for one command line. If that names a command, the others are left out, because their models are slow to build. */
    public static CommandLine parser(CommandContext context, List<String> words) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        CommandLine commandLine = new CommandLine(new Commands(context));
        needed(commandLine.getCommandSpec(), words).forEach(commandLine::addSubcommand);
        commandLine
                .setSubcommandsCaseInsensitive(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                // The last one applies, so that options on the command line override those in a shell alias.
                .setOverwrittenOptionsAllowed(true)
                // Arguments are literal: @name reads no file, and a payload may be a negative number. Misspelled
                // options are rejected by DashArguments.
                .setExpandAtFiles(false)
                .setUnmatchedOptionsArePositionalParams(true)
                .setUsageHelpAutoWidth(false)
                .setOut(out)
                .setErr(err);
        commandLine.setParameterExceptionHandler((e, given) -> usage(e, context));
        commandLine.setExecutionExceptionHandler((e, command, parsed) -> failed(e, context));
        commandLine.getSubcommands().values().forEach(Commands::addHelp);
        commandLine.setExecutionStrategy(parsed -> {
            try {
                return execute(commandLine, parsed, context);
            } catch (CliException e) {
                return failed(e, context);
            }
        });
        return commandLine;
    }

    private static List<Class<?>> needed(CommandSpec root, List<String> words) {
        int at = 0;
        while (at < words.size() && root.optionsMap().containsKey(words.get(at))) {
            at += 1 + root.optionsMap().get(words.get(at)).arity().min();
        }
        if (at >= words.size() || words.contains(HELP)) {
            return ALL;
        }
        String name = words.get(at).toUpperCase(Locale.ROOT);
        for (Class<?> type : ALL) {
            Command command = type.getAnnotation(Command.class);
            if (type != Help.class
                    && (command.name().equals(name)
                            || List.of(command.aliases()).contains(name))) {
                return List.of(type);
            }
        }
        return ALL;
    }

    /** Adds the option --help to a command and its subcommands. */
    public static void addHelp(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        // A command with an alias is visited twice.
        if (spec.findOption(HELP) == null) {
            spec.addOption(OptionSpec.builder(HELP)
                    .usageHelp(true)
                    .description("Shows this help.")
                    .build());
            command.getSubcommands().values().forEach(Commands::addHelp);
        }
    }

    private static int execute(CommandLine root, CommandLine.ParseResult parsed, CommandContext context) {
        CommandLine.ParseResult last = parsed;
        while (last.hasSubcommand()) {
            last = last.subcommand();
        }
        Commands commands = (Commands) parsed.commandSpec().userObject();
        if (commands.version) {
            context.output().line("nexusd-cli " + Version.current());
            context.output().flush();
            return 0;
        }
        if (commands.help || last == parsed) {
            context.output().lines(Help.overview(root, context.output().screen()));
            context.output().flush();
            return commands.help ? 0 : CliException.USAGE;
        }
        if (last.isUsageHelpRequested()) {
            context.output()
                    .lines(Help.of(
                            last.commandSpec().commandLine(), context.output().screen()));
            context.output().flush();
            return 0;
        }
        DashArguments.check(parsed, last);
        Subcommand defaultCommand = null;
        if (last.commandSpec().userObject() instanceof CommandGroup group) {
            defaultCommand =
                    last.commandSpec().subcommands().get(group.defaultCommand()).getCommand();
        } else if (!(last.commandSpec().userObject() instanceof Subcommand)) {
            throw new ParameterException(
                    last.commandSpec().commandLine(),
                    last.commandSpec().name() + " needs one of "
                            + String.join(", ", last.commandSpec().subcommands().keySet()));
        }
        commands.apply();
        if (defaultCommand != null) {
            return defaultCommand.call();
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    CommandContext context() {
        return context;
    }

    Output output() {
        return context.output().withJson(json || context.output().isJson());
    }

    private void apply() {
        if (timeoutMs != null) {
            if (timeoutMs < 1) {
                throw new CliException(CliException.USAGE, "--timeout is " + timeoutMs + "; it must be 1 or more");
            }
            context.timeoutMs(timeoutMs);
        }
        if (noConnect) {
            context.mayConnect(false);
        }
        ClientOptions options = security.load(System.getenv(), context.output()::note);
        context.client(options, () -> security.clients(System.getenv(), options));
        if (index != null) {
            context.target(Discover.nth(index, context));
        } else if (host != null || port != null) {
            context.target(endpoint(
                    host == null ? context.target().host() : host,
                    port == null ? context.target().port() : port));
        }
    }

    /** Applies the options for the whole process. Called with those that start a prompt or a script. */
    public void applyToContext() {
        apply();
        if (json) {
            context.output(context.output().withJson(true));
        }
    }

    private static Endpoint endpoint(String host, int port) {
        try {
            Endpoint endpoint = new Endpoint(IpAddress.unbracketed(host), port);
            if (endpoint.host().indexOf(':') >= 0
                    && IpAddress.parse(endpoint.host()).isEmpty()) {
                throw new IllegalArgumentException(
                        "'" + host + "' is neither a host name nor an IP address; use -p for the port");
            }
            return endpoint;
        } catch (IllegalArgumentException e) {
            throw new CliException(CliException.USAGE, "-h and -p: " + e.getMessage());
        }
    }

    private static int usage(ParameterException e, CommandContext context) {
        String name = e.getCommandLine().getCommandSpec().qualifiedName(" ").replaceFirst("^nexusd-cli ?", "");
        List<String> suggestions =
                e instanceof CommandLine.UnmatchedArgumentException unmatched ? unmatched.getSuggestions() : List.of();
        String suggestion = suggestions.isEmpty() ? "" : "; did you mean " + suggestions.get(0) + "?";
        boolean isUnknownCommand = name.isEmpty()
                && e instanceof CommandLine.UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().get(0).startsWith("-");
        String problem = isUnknownCommand
                ? "unknown command "
                        + Text.safe(((CommandLine.UnmatchedArgumentException) e)
                                .getUnmatched()
                                .get(0))
                : e.getMessage();
        context.output()
                .note("nexusd-cli: " + problem + suggestion + " (see HELP" + (name.isEmpty() ? "" : " " + name) + ")");
        return CliException.USAGE;
    }

    private static int failed(Exception e, CommandContext context) {
        if (e instanceof CliException failure) {
            if (failure.exitCode() != CliException.PIPE_CLOSED) {
                context.output().note("nexusd-cli: " + Text.safe(failure.getMessage()));
            }
            return failure.exitCode();
        }
        context.output().note("nexusd-cli: " + e);
        return CliException.FAILED;
    }
}
