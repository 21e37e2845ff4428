package io.nexusd.lab;

import io.nexusd.model.Endpoint;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestDaemon;
import java.util.ArrayList;
import java.util.List;

/** A host of a {@link Lab}, which runs one or two daemons and can change its address. */
public final class Host {
    /**
     * The ports at which a host with one network card accepts connections of the test and forwards them to its loopback interface.
     */
    private static final int FORWARDED = 10_000;

    private final Lab lab;
    private final int index;
    private final String namespace;
    private final String managementAddress;
    private final List<TestDaemon> daemons = new ArrayList<>();
    private String address;

    Host(Lab lab, int index, String namespace, String address, String managementAddress) {
        this.lab = lab;
        this.index = index;
        this.namespace = namespace;
        this.address = address;
        this.managementAddress = managementAddress;
    }

    String namespace() {
        return namespace;
    }

    String port() {
        return "h" + index;
    }

    public String name() {
        return "n" + index;
    }

    public String address() {
        return address;
    }

    /** The mesh endpoint of this host. */
    public String endpoint() {
        return new Endpoint(address, 5671).toString();
    }

    /** The IPv6 address in a lab with both address families. */
    public String ipv6Address() {
        return Lab.ipv6(address);
    }

    /** Starts a daemon without any configuration but a cluster id. */
    public TestDaemon startUnconfigured() {
        return remember(TestDaemon.builder(lab.name() + name())
                .prefix(inside())
                .reachedAt(address, 5672 + FORWARDED, 9090 + FORWARDED)
                .environment("NEXUSD_CLUSTER", "default")
                .start());
    }

    /** Starts a daemon that accepts the test and advertises its address on the mesh network. */
    public TestDaemon start(Options options) {
        return remember(builder(name(), 5672, 9090, options).start());
    }

    /** Starts a daemon with defaults except for its listeners and a cluster id: it determines its address and interfaces itself. */
    public TestDaemon startByDefault(String... arguments) {
        return remember(
                unnamed(arguments).environment("NEXUSD_CLUSTER", "default").start());
    }

    /** Starts a daemon like {@link #startByDefault}, but without a cluster id. */
    public TestDaemon startUnnamed(String... arguments) {
        return remember(unnamed(arguments).start());
    }

    /** Starts the last release like {@link #startUnnamed}. */
    public TestDaemon startReleased() {
        return remember(unnamed()
                .command(Program.java("-jar", Baseline.jar().toString()))
                .start());
    }

    /** Starts a second daemon without a cluster id on this host. */
    public TestDaemon startUnnamedBeside() {
        return remember(unnamed("--app-port", "6672", "--admin-port", "9190", "--mesh-port", "6671")
                .environment("NEXUSD_NODE_NAME", name() + "-beside")
                .reachedAt(managementAddress, 6672, 9190)
                .start());
    }

    private TestDaemon.Builder unnamed(String... arguments) {
        return TestDaemon.builder(lab.name() + name())
                .prefix(inside())
                .reachedAt(managementAddress, 5672, 9090)
                .environment("NEXUSD_APP_BIND", "0.0.0.0")
                .environment("NEXUSD_ADMIN_BIND", "::")
                .environment("NEXUSD_NODE_NAME", name())
                .arguments(arguments);
    }

    /** Starts a second daemon on this host, with a mesh port chosen by the caller. */
    public TestDaemon startBeside(String... arguments) {
        return remember(builder(name() + "-beside", 6672, 9190, Options.of(arguments))
                .environment("NEXUSD_APP_PORT", "6672")
                .environment("NEXUSD_ADMIN_PORT", "9190")
                .start());
    }

    private TestDaemon.Builder builder(String nodeName, int appPort, int adminPort, Options options) {
        String reach = managementAddress == null ? address : managementAddress;
        return TestDaemon.builder(lab.name() + nodeName)
                .prefix(inside())
                .reachedAt(reach, appPort, adminPort)
                .environment("NEXUSD_APP_BIND", "0.0.0.0")
                .environment("NEXUSD_ADMIN_BIND", "0.0.0.0")
                .environment("NEXUSD_DISCOVERY_MULTICAST_INTERFACE", "mesh")
                .environment("NEXUSD_NODE_NAME", nodeName)
                .environment("NEXUSD_NODE_ADVERTISE", address)
                .environment(options.environment())
                .arguments(options.arguments());
    }

    public TestDaemon start(String... arguments) {
        return start(Options.of(arguments));
    }

    /** Changes the address of the host, as when a pod is rescheduled. */
    public void readdress(int lastPart) {
        address = lab.meshAddress(lastPart);
        ShellCommand.run("ip", "-n", namespace, "addr", "flush", "dev", "mesh", "scope", "global");
        lab.addAddresses(namespace, "mesh", address);
    }

    /** Replaces the network interface by another one with the same name. */
    public void replaceCard() {
        ShellCommand.run("ip", "-n", namespace, "link", "del", "mesh");
        lab.cable(namespace, "mesh", port(), address);
    }

    /** Switches the network interface off or on. */
    public void switchCard(boolean on) {
        ShellCommand.run("ip", "-n", namespace, "link", "set", "mesh", on ? "up" : "down");
    }

    /** Writes a file in the host's {@code /etc}. A running daemon sees the change only if the file existed at its start. */
    public void writeEtc(String file, String content) {
        Namespaces.writeEtc(namespace, file, content);
    }

    /** Runs a command inside the host and returns its output. */
    public String run(String... command) {
        List<String> whole = new ArrayList<>(inside());
        whole.addAll(List.of(command));
        return ShellCommand.runWithInput("", whole);
    }

    /** Runs a command inside the host and returns its standard output only. */
    String output(List<String> command) {
        List<String> whole = new ArrayList<>(inside());
        whole.addAll(command);
        return ShellCommand.output(whole);
    }

    /** Applies rules to the packet filter of the host. */
    public void filter(String nftRules) {
        List<String> nft = new ArrayList<>(inside());
        nft.addAll(List.of("nft", "-f", "-"));
        ShellCommand.runWithInput(nftRules, nft);
    }

    /** True if a TCP connection to the address succeeds within two seconds. */
    public boolean reaches(String target, int port) {
        List<String> command = new ArrayList<>(inside());
        command.addAll(List.of("timeout", "2", "bash", "-c", "exec 3<>/dev/tcp/" + target + "/" + port));
        return ShellCommand.attempt("", command).exitCode() == 0;
    }

    List<String> inside() {
        return List.of("ip", "netns", "exec", namespace);
    }

    void forwardToLoopback() {
        StringBuilder rules =
                new StringBuilder("table ip lab {\nchain in {\n").append("type nat hook prerouting priority -100;\n");
        for (int port : List.of(5672, 9090)) {
            rules.append("tcp dport %d dnat to 127.0.0.1:%d\n".formatted(port + FORWARDED, port));
        }
        filter(rules.append("}\n}\n").toString());
        run("sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1");
    }

    private TestDaemon remember(TestDaemon daemon) {
        daemons.add(daemon);
        return daemon;
    }

    void stopAll() {
        daemons.forEach(TestDaemon::close);
    }

    /** Additional flags and variables of a daemon. */
    public record Options(List<String> arguments, java.util.Map<String, String> environment) {
        public static Options of(String... arguments) {
            return new Options(List.of(arguments), java.util.Map.of());
        }

        public Options with(String key, String value) {
            java.util.Map<String, String> more = new java.util.TreeMap<>(environment);
            more.put(key, value);
            return new Options(arguments, more);
        }
    }
}
