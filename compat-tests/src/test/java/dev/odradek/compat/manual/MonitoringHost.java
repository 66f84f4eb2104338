package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A machine with one node, laid out like the Debian package, whose log and HTTP port a test can
/// inspect. All text that is passed in uses the paths and addresses of the manual.
final class MonitoringHost implements AutoCloseable {
    private static final String HTTP_HOST = "odradek.http.host";

    /// Stands in for the service and its user. `PackageIT` tests the real ones.
    private static final String SERVICE =
            """
            runuser() { shift 3; "$@"; }
            systemctl() {
              if [ -n "${service:-}" ]; then kill $service; wait $service || [ $? = 143 ]; fi
              : >/var/log/odradek/journal
              (set -a; . /etc/default/odradek; exec kafka-server-start.sh /etc/odradek/server.properties) \\
                >>/var/log/odradek/journal 2>&1 &
              service=$!
            }
            touch /etc/default/odradek
            """;

    private final Path directory;
    private final Map<String, String> names;
    private final Pattern anyName;
    private final Machine machine;

    /// @param directory replaces `/etc/odradek`, and contains the node's log
    /// @param addresses replacements for further text of the manual
    MonitoringHost(Path directory, Map<String, String> addresses, Map<String, String> variables)
            throws IOException {
        Requirement.program("curl", "curl");
        this.directory = directory;
        Path logs = Files.createDirectories(directory.resolve("logs"));
        names = new HashMap<>(addresses);
        names.put("/etc/odradek", directory.toString());
        names.put("/etc/default/odradek", directory.resolve("default").toString());
        names.put("/var/log/odradek", logs.toString());
        names.put("/data/", directory + "/disk-");
        names.put("chown odradek", "chown $(id -u)");
        names.put("-o odradek", "-o $(id -u)");
        names.put("-g odradek", "-g $(id -g)");
        anyName =
                Pattern.compile(
                        names.keySet().stream()
                                .map(Pattern::quote)
                                .collect(Collectors.joining("|")));
        var environment = new HashMap<>(variables);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("LOG_DIR", logs.toString());
        environment.put("no_proxy", "*");
        environment.put("PATH", Home.checkout().resolve("bin") + ":" + System.getenv("PATH"));
        machine = Machine.start(directory, environment);
        run(SERVICE);
    }

    /// The machine `kafka-1` with a formatted single-node cluster that is not started.
    static MonitoringHost standalone(String name) throws IOException {
        try (Node node = Node.create(name, Map.of()).format(Kind.ODRADEK)) {
            int httpPort = Ports.free();
            var addresses =
                    Map.of(
                            "kafka-1:9092", node.bootstrap(),
                            "kafka-1:9404", "127.0.0.1:" + httpPort,
                            "9404", String.valueOf(httpPort));
            return new MonitoringHost(node.directory(), addresses, Map.of());
        }
    }

    /// Sets the properties of a block in the node's file.
    void configure(String block) throws IOException {
        var added = new Properties();
        added.load(new StringReader(localize(block)));
        if (added.containsKey(HTTP_HOST)) {
            // The page means all interfaces, but tests listen only on the loopback interface.
            assertThat(added.setProperty(HTTP_HOST, "127.0.0.1")).as(HTTP_HOST).isEqualTo("");
        }
        Path file = directory.resolve("server.properties");
        var all = new Properties();
        if (Files.exists(file)) {
            all.load(new StringReader(Files.readString(file)));
        }
        all.putAll(added);
        try (var writer = Files.newBufferedWriter(file)) {
            all.store(writer, null);
        }
    }

    /// Writes a file in `/etc/odradek`.
    void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), localize(text));
    }

    /// Starts or restarts the node.
    void start() {
        run("systemctl restart odradek");
        awaitStarted();
    }

    void awaitStarted() {
        await("cat /var/log/odradek/journal", "Kafka Server started");
    }

    /// Waits for the HTTP port, which opens after the listeners.
    void awaitHttp() {
        await("curl -fsS -w 'status %{http_code}' http://kafka-1:9404/health/ready", "status 200");
    }

    /// Repeats a command until its output contains the text.
    void await(String command, String text) {
        run(command + "   # repeat until it prints \"" + text + "\"");
    }

    void follow(List<String> blocks) {
        blocks.forEach(this::run);
    }

    /// Runs commands as [Page#follow] does.
    void run(String commands) {
        Page.follow(localize(commands), machine);
    }

    /// The output of a command that must succeed.
    String output(String command) {
        return machine.type(localize(command)).succeeded();
    }

    private String localize(String text) {
        return anyName.matcher(text)
                .replaceAll(name ->
                        Matcher.quoteReplacement(Objects.requireNonNull(names.get(name.group()))));
    }

    @Override
    public void close() {
        machine.close();
    }
}
