package io.nexusd.launch;

import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.Action;
import io.nexusd.security.Caller;
import io.nexusd.security.Caller.Proof;
import io.nexusd.security.CredentialFiles;
import io.nexusd.security.Decision;
import io.nexusd.security.Quota;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code acl test}, which shows whether the access rules allow an action of a caller, and which rule decides. It needs no
 * running daemon.
 */
@Command(
        name = "nexusd acl test",
        description = {
            "Shows whether the access rules allow an action, and which rule decides.",
            "Exit codes: 0 allowed, 4 denied, 1 the rules cannot be read, 2 wrong usage."
        },
        sortOptions = false,
        usageHelpAutoWidth = true)
public final class AclCommand implements Callable<Integer> {
    private static final int DENIED = 4;

    @Spec
    private CommandLine.Model.CommandSpec spec;

    @Option(
            names = "--as",
            paramLabel = "PRINCIPAL",
            defaultValue = Caller.ANONYMOUS,
            description = "The caller. Default: ${DEFAULT-VALUE}.")
    private String principal;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description =
                    "A role that the credential of the caller grants, besides those of its tokens in the configuration.")
    private Set<String> roles = Set.of();

    @Option(names = "--group", paramLabel = "GROUP", defaultValue = "", description = "The group of a subscription.")
    private String group;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "The file of access rules. Default: acl.file of the configuration that the daemon would use.")
    private String file;

    @Option(
            names = "--config",
            paramLabel = "PATH",
            description = "The configuration of the daemon. Default: the one that it would use here.")
    private String config;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    @Parameters(index = "0", paramLabel = "ACTION", description = "publish, retain, subscribe, watch or admin.")
    private Action action;

    @Parameters(index = "1", arity = "0..1", paramLabel = "TOPIC", description = "A topic or filter; none for admin.")
    private String topic;

    private final Map<String, String> environment;
    private final PrintStream out;
    private final PrintStream err;
    private boolean hasNoRules;
    private Set<String> rolesByToken = Set.of();

    private AclCommand(Map<String, String> environment, PrintStream out, PrintStream err) {
        this.environment = environment;
        this.out = out;
        this.err = err;
    }

    /** Returns the model of the command, from which manual pages and completion scripts are generated. */
    public static CommandLine commandLine(Map<String, String> environment, PrintStream out, PrintStream err) {
        return new CommandLine(new AclCommand(environment, out, err));
    }

    /** Runs the command; the first argument has to be {@code test}. */
    static int run(String[] args, Map<String, String> environment, PrintStream out, PrintStream err) {
        if (args.length == 0 || !args[0].equals("test")) {
            boolean isHelp = args.length > 0 && Set.of("-h", "--help").contains(args[0]);
            (isHelp ? out : err).println("Usage: nexusd acl test [options] ACTION [TOPIC]; see nexusd acl test --help");
            return isHelp ? 0 : Main.USAGE;
        }
        return commandLine(environment, out, err)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .setParameterExceptionHandler((e, given) -> {
                    err.println("nexusd acl test: " + e.getMessage() + "; see --help");
                    return Main.USAGE;
                })
                .execute(Arrays.copyOfRange(args, 1, args.length));
    }

    @Override
    public Integer call() {
        checkTopic();
        Optional<AccessRules> rules = file == null ? configured() : read(file);
        if (rules.isEmpty()) {
            return hasNoRules ? 0 : Main.FAILED;
        }
        boolean isAnonymous = principal.equals(Caller.ANONYMOUS);
        Set<String> granted = new HashSet<>(roles);
        granted.addAll(rolesByToken);
        Caller caller =
                new Caller(principal, isAnonymous ? Proof.NONE : Proof.TOKEN, "", true, granted, "", Caller.NEVER);
        AccessRules.Rights rights = rules.get().of(caller);
        Decision decision =
                switch (action) {
                    case PUBLISH -> rights.publish(topic);
                    case RETAIN -> rights.retain(topic);
                    case SUBSCRIBE -> rights.subscribe(topic, group);
                    case WATCH -> rights.watch(topic);
                    case ADMIN -> rights.administer();
                };
        String rule = decision.rule().equals(Decision.NO_RULE) ? "no rule allows it" : "by " + decision.rule();
        out.println((decision.allowed() ? "allowed " : "denied ") + rule);
        for (Quota quota : Quota.values()) {
            rules.get()
                    .limitOf(caller, quota)
                    .ifPresent(limit ->
                            out.println("limit " + quota.text() + " " + limit.value() + " by " + limit.rule()));
        }
        return decision.allowed() ? 0 : DENIED;
    }

    private void checkTopic() {
        if (action == Action.ADMIN) {
            return;
        }
        if (topic == null) {
            throw new ParameterException(spec.commandLine(), action.text() + " needs a topic");
        }
        Optional<String> problem = action == Action.PUBLISH || action == Action.RETAIN
                ? Topic.problemWithTopic(topic)
                : Topic.problemWithFilter(topic);
        if (problem.isEmpty() && !group.isEmpty()) {
            problem = SharedFilter.problemWithGroup(group);
        }
        problem.ifPresent(text -> {
            throw new ParameterException(spec.commandLine(), text);
        });
    }

    /** Returns the rules of the configuration of a daemon that would be started here. */
    private Optional<AccessRules> configured() {
        String[] flags = config == null ? new String[0] : new String[] {"--config", config};
        LoadResult result = ConfigLoader.parse(flags, environment, Path.of(""));
        if (result instanceof LoadResult.Loaded loaded) {
            loaded.warnings().stream()
                    .filter(warning -> warning.key().equals("acl.file"))
                    .forEach(warning -> err.println("nexusd acl test: warning: " + warning));
            Access access = loaded.config().security().access();
            rolesByToken = access.rolesByToken(principal);
            Optional<AccessRules> rules = access.accessRules();
            if (rules.isEmpty()) {
                hasNoRules = true;
                out.println("allowed acl.file is not set, so everything is allowed");
            }
            return rules;
        }
        err.print(((LoadResult.ShowAndExit) result).stderr());
        return Optional.empty();
    }

    private Optional<AccessRules> read(String name) {
        try {
            Path path = Path.of(name);
            AccessRules.Parsed parsed =
                    AccessRules.parse(CredentialFiles.text(name), String.valueOf(path.getFileName()));
            parsed.problems().forEach(problem -> err.println("nexusd acl test: " + name + ": " + problem));
            parsed.warnings().forEach(warning -> err.println("nexusd acl test: warning: " + name + ": " + warning));
            return parsed.rules();
        } catch (IOException | InvalidPathException e) {
            err.println("nexusd acl test: --file: " + e.getMessage());
            return Optional.empty();
        }
    }
}
