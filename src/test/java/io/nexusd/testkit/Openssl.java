package io.nexusd.testkit;

import java.nio.file.Path;

/** Certificates that the program openssl makes, as the files NAME.crt and NAME.key of a directory. */
public final class Openssl {
    public static final String P256 = "ec -pkeyopt ec_paramgen_curve:P-256";
    public static final String P521 = "ec -pkeyopt ec_paramgen_curve:P-521";

    private final Path directory;

    public Openssl(Path directory) {
        Needs.OPENSSL.require();
        this.directory = directory;
    }

    /** Makes an authority; a root if the issuer is empty. */
    public Openssl authority(String name, String issuer) {
        return issue(name, issuer, P256, "basicConstraints=critical,CA:TRUE");
    }

    /** Makes a certificate for the loopback address, followed in its file by its authorities. */
    public Openssl holder(String name, String issuer, String keyKind) {
        return issue(name, issuer, keyKind, "basicConstraints=CA:FALSE\nsubjectAltName=IP:127.0.0.1");
    }

    private Openssl issue(String name, String issuer, String keyKind, String extensions) {
        run("openssl req -new -nodes -subj /CN=" + name + " -newkey " + keyKind + " -keyout " + name
                + ".key -out request");
        String signer = issuer.isEmpty()
                ? "-signkey " + name + ".key"
                : "-CAcreateserial -CA " + issuer + ".pem -CAkey " + issuer + ".key";
        run("echo '" + extensions + "' > extensions; openssl x509 -req -in request -days 90 -extfile extensions "
                + signer + " -out " + name + ".pem");
        run("cat " + name + ".pem " + (issuer.isEmpty() ? "" : issuer + ".crt") + " > " + name + ".crt");
        return this;
    }

    /** Runs a command of the shell in the directory. */
    public String run(String command) {
        return ShellCommand.run("sh", "-c", "cd \"$0\" || exit; " + command, directory.toString());
    }

    /** Returns the path of a file. NAME.pem has a certificate without its authorities. */
    public String file(String name) {
        return directory.resolve(name).toString();
    }
}
