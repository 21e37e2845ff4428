package io.nexusd.launch;

import io.nexusd.security.TokenFile;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;

/** The command {@code token new}, which makes a static token. */
public final class TokenCommand {
    public static final String USAGE = """
            Usage: nexusd token new PRINCIPAL
            Prints a new token for a client, and the line for the file auth.tokens, which holds only its hash. The token is shown
            once. Exit codes: 0 done, 2 wrong usage.""";

    private TokenCommand() {}

    static int run(String[] args, PrintStream out, PrintStream err) {
        if (args.length > 0 && Set.of("-h", "--help").contains(args[args.length - 1])) {
            out.println(USAGE);
            return 0;
        }
        if (args.length != 2 || !args[0].equals("new")) {
            err.println(USAGE);
            return Main.USAGE;
        }
        String token = TokenFile.newToken(new SecureRandom());
        String line =
                "\"" + args[1].replace("\\", "\\\\").replace("\"", "\\\"") + "\": [" + TokenFile.hash(token) + "]";
        List<String> problems = TokenFile.parse(line, "PRINCIPAL").problems();
        if (!problems.isEmpty()) {
            err.println("nexusd token: '" + args[1] + "' cannot be the name of a principal: " + problems.get(0));
            return Main.USAGE;
        }
        out.println("token (for the client, shown only now):");
        out.println("  " + token);
        out.println("line for the file auth.tokens:");
        out.println("  " + line);
        return 0;
    }
}
