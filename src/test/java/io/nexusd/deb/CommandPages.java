package io.nexusd.deb;

import io.nexusd.bench.BenchCommand;
import io.nexusd.certs.CertsCommand;
import io.nexusd.cli.shell.Cli;
import io.nexusd.config.ConfigLoader;
import io.nexusd.launch.AclCommand;
import io.nexusd.launch.DemoCommand;
import io.nexusd.launch.TokenCommand;
import io.nexusd.storage.BackupCommand;
import io.nexusd.storage.InspectCommand;
import io.nexusd.storage.RestoreCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** A build tool that generates the manual pages and completion scripts of the package from the command definitions. */
public final class CommandPages {
    private CommandPages() {}

    /**
     * {@code write DIRECTORY VERSION} writes {@code adoc}, {@code bash} and {@code zsh} into the directory. {@code compress
     * PATH...} compresses files, or the files of a directory, and removes the originals.
     */
    public static void main(String[] args) throws IOException {
        switch (args[0]) {
            case "write" -> write(Path.of(args[1]), args[2]);
            case "compress" -> {
                for (String path : List.of(args).subList(1, args.length)) {
                    compress(Path.of(path));
                }
            }
            default -> throw new IllegalArgumentException(args[0]);
        }
    }

    /** Returns the commands and options of all programs in the package. */
    static List<CommandLine> programs() {
        CommandLine daemon = ConfigLoader.commandLine();
        daemon.getCommandSpec()
                .usageMessage()
                .header("publish/subscribe daemon without a broker")
                .description(
                        "A brokerless publish/subscribe daemon: gRPC, HTTP and MQTT for applications, direct links between nodes."
                                + " Without a command, it runs the daemon. Precedence: flag, environment, file, default."
                                + " The command cli is described in nexusd-cli(1).")
                .footerHeading("Other keys, and exit codes%n")
                .footer(listed(daemon.getCommandSpec().usageMessage().footer()));
        daemon.addSubcommand("demo", described("Shows a mesh of three nodes in one process.", DemoCommand.USAGE));
        daemon.addSubcommand(
                "bench", BenchCommand.commandLine(System.out, System.err).setCommandName("bench"));
        daemon.addSubcommand(
                "certs", CertsCommand.commandLine(System.out, System.err).setCommandName("certs"));
        daemon.addSubcommand("acl", acl());
        daemon.addSubcommand("token", described("Creates a token for a client.", TokenCommand.USAGE));
        daemon.addSubcommand("backup", described("Copies a data directory.", BackupCommand.USAGE));
        daemon.addSubcommand("restore", described("Creates a data directory from a backup.", RestoreCommand.USAGE));
        daemon.addSubcommand("data", described("Checks and lists a data directory.", InspectCommand.USAGE));
        CommandLine client = Cli.commandLine();
        client.getCommandSpec().usageMessage().header("command line client of the NexusD daemon");
        return List.of(daemon, client);
    }

    /** Converts the indented lines, each a key with its variable and its effect, to an AsciiDoc list. */
    private static String[] listed(String[] lines) {
        return Stream.of(lines)
                .dropWhile(String::isEmpty)
                .flatMap(line -> line.endsWith(":") ? Stream.of(line, "") : Stream.of(line))
                .map(line -> line.startsWith("  ") ? line.strip().replaceFirst("\\): ", "):: ") : line)
                .toArray(String[]::new);
    }

    /** Describes a command that parses its own arguments, from its usage text. A second word, as in "token new", becomes a subcommand. */
    private static CommandSpec described(String purpose, String usage) {
        String synopsis = usage.lines().findFirst().orElseThrow().substring("Usage: ".length());
        String[] words = synopsis.split(" ", -1);
        boolean hasSubcommand = words[2].matches("[a-z]+");
        CommandSpec command = CommandSpec.create().name(words[hasSubcommand ? 2 : 1]);
        List<String> description = new ArrayList<>();
        // A line that begins with an option starts its description, and indented lines continue it.
        for (String part : usage.substring(usage.indexOf('\n')).split("\n(?=  --)|\n\n", -1)) {
            String text = part.strip().replaceAll("\\s+", " ");
            if (text.startsWith("--")) {
                String[] option = text.split(" ", 2);
                command.addOption(
                        OptionSpec.builder(option[0]).description(option[1]).build());
            } else if (!text.isEmpty()) {
                description.add(text);
            }
        }
        command.addOption(OptionSpec.builder("-h", "--help")
                .description("Shows the usage.")
                .build());
        command.usageMessage().header(purpose).customSynopsis(synopsis).description(String.join(" ", description));
        if (!hasSubcommand) {
            return command;
        }
        CommandSpec parent = CommandSpec.create().name(words[1]).addSubcommand(words[2], command);
        parent.usageMessage().header(purpose).customSynopsis(synopsis).description(String.join(" ", description));
        return parent;
    }

    private static CommandLine acl() {
        CommandSpec acl = CommandSpec.create().name("acl");
        acl.usageMessage().description("Shows what the access rules allow.");
        CommandLine test =
                AclCommand.commandLine(Map.of(), System.out, System.err).setCommandName("test");
        return new CommandLine(acl).addSubcommand("test", test);
    }

    private static void write(Path directory, String version) throws IOException {
        Path adoc = directory.resolve("adoc");
        Path bash = Files.createDirectories(directory.resolve("bash"));
        Path zsh = Files.createDirectories(directory.resolve("zsh"));
        for (CommandLine program : programs()) {
            String name = program.getCommandName();
            setVersion(program, "NexusD " + version);
            writeText(zsh.resolve("_" + name), zsh(name));
            int code = ManPageGenerator.generateManPage(
                    adoc.toFile(), null, new boolean[0], true, program.getCommandSpec());
            if (code != 0) {
                throw new IOException("the manual pages of " + name + " ended with " + code);
            }
            if (name.equals("nexusd")) {
                // Added after the pages, which the client has under the same names.
                program.addSubcommand("cli", Cli.commandLine().setCommandName("cli"));
            }
            writeText(bash.resolve(name), AutoComplete.bash(name, program));
        }
    }

    private static void setVersion(CommandLine command, String version) {
        command.getCommandSpec().version(version);
        command.getSubcommands().values().forEach(one -> setVersion(one, version));
    }

    /** Returns the bash script for zsh, which also supports it if it has the expected first line and function name. */
    private static String zsh(String name) {
        return """
                #compdef %1$s
                autoload -U +X bashcompinit && bashcompinit
                (( $+functions[compopt] )) || compopt() { true }
                source /usr/share/bash-completion/completions/%1$s
                _bash_complete -o default -F _complete_%1$s
                """.formatted(name);
    }

    private static void writeText(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardCharsets.UTF_8);
    }

    private static void compress(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            try (Stream<Path> files = Files.list(path)) {
                for (Path file : files.toList()) {
                    compress(file);
                }
            }
            return;
        }
        if (path.toString().endsWith(".gz")) {
            return;
        }
        GzipParameters best = new GzipParameters();
        best.setCompressionLevel(Deflater.BEST_COMPRESSION);
        try (OutputStream out = new GzipCompressorOutputStream(Files.newOutputStream(Path.of(path + ".gz")), best)) {
            Files.copy(path, out);
        }
        Files.delete(path);
    }
}
