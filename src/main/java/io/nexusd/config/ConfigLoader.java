package io.nexusd.config;

import io.nexusd.config.Flags.Given;
import io.nexusd.config.LoadResult.Loaded;
import io.nexusd.config.LoadResult.ShowAndExit;
import io.nexusd.config.keys.JobKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.source.ConfigSources;
import io.nexusd.config.source.EnvironmentLayer;
import io.nexusd.config.source.FileSource;
import io.nexusd.config.source.Problem;
import io.nexusd.model.Version;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.SafeText;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Loads the configuration at the start of the process. Reads files, so it must not run on an event loop. */
public final class ConfigLoader {
    private static final int OK = 0;
    private static final int WRONG_USAGE = 2;

    private ConfigLoader() {}

    /**
     * Loads and validates all sources.
     *
     * @param args the command line flags of the daemon
     * @param workingDir the base of relative paths
     */
    public static LoadResult parse(String[] args, Map<String, String> environment, Path workingDir) {
        Given given = Flags.parse(args);
        if (given.switches().contains(Flags.HELP_ALL)) {
            return new ShowAndExit(OK, Flags.fullHelp(), "");
        }
        if (given.switches().contains(Flags.HELP)) {
            return new ShowAndExit(OK, FlagHelp.summary(), "");
        }
        if (given.switches().contains(Flags.VERSION)) {
            return new ShowAndExit(OK, "nexusd " + Version.current() + "\n", "");
        }
        return load(given, new ConfigSources(given.values(), environment, files(given, environment, workingDir)));
    }

    /** Loads the flags only, ignoring the environment and all files. */
    public static LoadResult parseFlags(String... flags) {
        Given given = Flags.parse(flags);
        return load(given, new ConfigSources(given.values(), Map.of(), FileSource.none()));
    }

    /** Returns the model of the daemon's flags, from which manual pages and completion scripts are generated. */
    public static CommandLine commandLine() {
        return new CommandLine(Flags.spec());
    }

    private static LoadResult load(Given given, ConfigSources sources) {
        Evaluation.Result result =
                Evaluation.evaluate(sources, new ConfigReader(sources).read(), SecuritySettings.NONE);
        List<Problem> problems = new ArrayList<>(given.problems());
        problems.addAll(result.problems());
        if (!problems.isEmpty() || result.config().isEmpty()) {
            return new ShowAndExit(WRONG_USAGE, "", report(problems, "daemon") + warnings(result.warnings()));
        }
        EffectiveConfig config = result.config().get();
        return given.switches().contains(Flags.CHECK_CONFIG)
                ? new ShowAndExit(OK, listing(config), warnings(result.warnings()))
                : new Loaded(config, result.warnings());
    }

    static String warnings(List<Problem> warnings) {
        StringBuilder text = new StringBuilder();
        warnings.forEach(
                warning -> text.append("nexusd: warning: ").append(warning).append('\n'));
        return text.toString();
    }

    private static FileSource files(Given given, Map<String, String> environment, Path workingDir) {
        String fromFlag = given.values().get(Flags.CONFIG);
        if (fromFlag != null) {
            return FileSource.named(Keys.TABLE, fromFlag, "flag " + Flags.CONFIG, workingDir);
        }
        String fromEnvironment =
                environment.getOrDefault(EnvironmentLayer.CONFIG, "").strip();
        return fromEnvironment.isEmpty()
                ? FileSource.atDefaultLocations(Keys.TABLE, workingDir)
                : FileSource.named(Keys.TABLE, fromEnvironment, "environment " + EnvironmentLayer.CONFIG, workingDir);
    }

    public static String report(List<Problem> problems, String program) {
        StringBuilder text = new StringBuilder("nexusd: the configuration has ")
                .append(problems.size() == 1 ? "a problem" : problems.size() + " problems")
                .append(":\n");
        problems.forEach(problem -> text.append("  ").append(problem).append('\n'));
        return text.append("The ")
                .append(program)
                .append(" was not started. ")
                .append(program.equals("daemon") ? Flags.HELP_ALL : Flags.HELP)
                .append(" explains every flag and key.\n")
                .toString();
    }

    /** Describes the content of the files that the configuration names, without secrets. */
    private static List<String> securityLines(SecuritySettings security) {
        List<String> lines = new ArrayList<>();
        security.tls().node().ifPresent(own -> lines.add(certificateLine("tls.cert", own.certificate())));
        security.tls().listener().ifPresent(own -> lines.add(certificateLine("app.tls.cert", own.certificate())));
        security.tls().nodeAuthorities().forEach(ca -> lines.add(certificateLine("tls.ca", ca)));
        security.tls().clientAuthorities().forEach(ca -> lines.add(certificateLine("app.tls.client-ca", ca)));
        if (security.access().hasRules()) {
            lines.add("acl.file: " + security.access().rules() + " rules");
        }
        return lines;
    }

    private static String certificateLine(String key, X509Certificate certificate) {
        return SafeText.escaped(key + ": subject=" + certificate.getSubjectX500Principal() + " names="
                + CertificateNames.all(certificate) + " expires="
                + certificate.getNotAfter().toInstant());
    }

    private static String listing(EffectiveConfig config) {
        List<String> lines = new ArrayList<>(securityLines(config.security()));
        lines.addAll(MemoryPlan.lines(config.settings()));
        lines.addAll(JobKeys.readings(config.settings().jobs()));
        return Listing.of(config.file(), Keys.TABLE, config.entries(), config.digest(), lines);
    }
}
