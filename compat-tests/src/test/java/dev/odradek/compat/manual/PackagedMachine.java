package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.Systemd;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A machine that appears to have the Debian package installed. The scripts are those of this
/// checkout, and the absolute paths of a page are moved below the machine's own directory.
final class PackagedMachine implements AutoCloseable {
    private static final Pattern PAGE_PATH =
            Pattern.compile(
                    "(?<![\\w/?])/((etc|etc/default|var/lib|var/log)/odradek|data|backup)\\b");

    private static final String HTTP_HOST = "odradek.http.host";

    /// `PackageIT` tests the real unit and its user.
    private static final String UNIT =
            """
            [Service]
            EnvironmentFile=/etc/default/odradek
            ExecStart=kafka-server-start.sh /etc/odradek/server.properties
            SuccessExitStatus=143
            """;

    private final Path root;
    private final UnaryOperator<String> addresses;
    private final Machine machine;

    /// @param addresses replaces the host names and ports of a page
    /// @param variables additional environment variables
    PackagedMachine(Path root, UnaryOperator<String> addresses, Map<String, String> variables)
            throws IOException {
        Requirement.program("curl", "curl");
        this.root = root;
        this.addresses = addresses;
        for (String directory :
                List.of("etc/odradek", "etc/default", "var/log/odradek", "data", "backup")) {
            Files.createDirectories(root.resolve(directory));
        }
        var environment = new HashMap<>(variables);
        environment.put("LOG_DIR", file("var/log/odradek").toString());
        environment.put("no_proxy", "*");
        environment.put(
                "PATH",
                Home.checkout().resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        environment.merge(
                "KAFKA_OPTS",
                " " + System.getProperty("odradek.compat.node.options", ""),
                String::concat);
        Files.writeString(file("etc/default/odradek"), "");
        machine = Machine.start(root, environment);
        machine.succeeds("runuser() { shift 3; \"$@\"; }");
        Systemd.install(machine, file("units"), "odradek", localize(UNIT));
    }

    /// The machine `kafka-1` with a formatted single-node cluster that is not started.
    static PackagedMachine standalone(String name) throws IOException {
        try (Node node = Node.create(name, Map.of()).format(Node.Kind.ODRADEK)) {
            int httpPort = Ports.free();
            var addresses =
                    Map.of(
                            "kafka-1:9092",
                            node.bootstrap(),
                            ",kafka-2:9092,kafka-3:9092",
                            "",
                            "kafka-1:9404",
                            "127.0.0.1:" + httpPort,
                            "9404",
                            String.valueOf(httpPort));
            // The node's log directory is `data`, so the machine's `/data` must be elsewhere.
            var machine =
                    new PackagedMachine(
                            node.directory().resolve("kafka-1"), replacing(addresses), Map.of());
            Files.copy(node.propertiesFile(), machine.file("etc/odradek/server.properties"));
            machine.write("admin.properties", "");
            return machine;
        }
    }

    /// Returns a function that replaces each key with its value, in a single pass.
    static UnaryOperator<String> replacing(Map<String, String> names) {
        var anyName =
                Pattern.compile(
                        names.keySet().stream()
                                .map(Pattern::quote)
                                .collect(Collectors.joining("|")));
        return text ->
                anyName.matcher(text)
                        .replaceAll(name ->
                                Matcher.quoteReplacement(
                                        Objects.requireNonNull(names.get(name.group()))));
    }

    /// Returns a file in the shell's working directory.
    Path file(String name) {
        return root.resolve(name);
    }

    /// Writes a file in `/etc/odradek`.
    void write(String name, String text) throws IOException {
        Files.writeString(file("etc/odradek").resolve(name), localize(text));
    }

    /// Reads a properties file in `/etc/odradek`.
    Map<String, String> read(String name) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(Files.readString(file("etc/odradek").resolve(name))));
        return properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(key -> key, properties::getProperty));
    }

    /// Sets the properties of a block in the node's file, and keeps the others.
    void configure(String block) throws IOException {
        var added = new Properties();
        added.load(new StringReader(localize(block)));
        if (added.containsKey(HTTP_HOST)) {
            // The page means all interfaces, but tests listen only on the loopback interface.
            assertThat(added.setProperty(HTTP_HOST, "127.0.0.1")).as(HTTP_HOST).isEqualTo("");
        }
        Path file = file("etc/odradek/server.properties");
        var all = new Properties();
        if (Files.exists(file)) {
            all.putAll(read("server.properties"));
        }
        all.putAll(added);
        try (var writer = Files.newBufferedWriter(file)) {
            all.store(writer, null);
        }
    }

    /// Runs command blocks of a page, see [Page#follow].
    void follow(List<String> blocks) {
        blocks.forEach(this::run);
    }

    /// Runs commands that are written like those of a page.
    void run(String commands) {
        Page.follow(localize(commands), machine);
    }

    /// The output of a command that must succeed.
    String output(String command) {
        return machine.type(localize(command)).succeeded();
    }

    /// Repeats a command until its output contains the text.
    void await(String command, String text) {
        run(command + "   # repeat until it prints \"" + text + "\"");
    }

    /// Starts or restarts the node, and waits for it.
    void restart() {
        run("systemctl restart odradek");
        awaitStarted();
    }

    /// Starts the node without waiting.
    void start() {
        run("systemctl start odradek");
    }

    /// Starts a node that must exit with an error, and returns its output.
    String failToStart() {
        start();
        return output("! wait $service && unset service && cat " + Systemd.JOURNAL);
    }

    void stop() {
        run("systemctl stop odradek");
    }

    /// Kills the node with SIGKILL.
    void kill() {
        run("kill -9 $service; wait $service || true");
    }

    /// Waits until the output of the latest start matches a pattern of `grep`.
    void awaitLog(String pattern) {
        run(
                "until grep -q '%s' %s; do kill -0 $service; sleep 0.1; done"
                        .formatted(pattern, Systemd.JOURNAL));
    }

    void awaitStarted() {
        awaitLog("Kafka Server started");
    }

    /// Waits for the HTTP port, which opens after the listeners.
    void awaitHttp() {
        await("curl -fsS -w 'status %{http_code}' http://kafka-1:9404/health/ready", "status 200");
    }

    private String localize(String text) {
        String moved =
                PAGE_PATH
                        .matcher(text)
                        .replaceAll(path -> Matcher.quoteReplacement(root + path.group()));
        return addresses
                .apply(moved)
                .replace("chown odradek", "chown $(id -u)")
                .replace("-o odradek", "-o $(id -u)")
                .replace("-g odradek", "-g $(id -g)");
    }

    @Override
    public void close() {
        machine.close();
    }
}
