package dev.odradek.compat.manual;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Page;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A machine that appears to have the Debian package installed. The scripts are those of this
/// checkout, and the absolute paths of a page are moved below the machine's own directory.
final class PackagedMachine implements AutoCloseable {
    private static final Pattern PAGE_PATH =
            Pattern.compile("(?<![\\w/])/(etc/odradek|var/lib/odradek|data|backup)\\b");

    /// Replaces the commands that need systemd or the user `odradek`. As with systemd, a start does
    /// not wait for the node, and a stop does.
    private static final String SYSTEM_COMMANDS =
            """
            runuser() { shift 3; "$@"; }
            systemctl() {
              local status=0
              case $* in
                'start odradek' | 'enable --now odradek')
                  : >"$LOG_DIR/journal"
                  kafka-server-start.sh /etc/odradek/server.properties >>"$LOG_DIR/journal" 2>&1 &
                  service=$!
                  ;;
                'stop odradek' | 'disable --now odradek')
                  kill "$service"
                  wait "$service" || status=$?
                  [ "$status" = 143 ] || { cat "$LOG_DIR/journal"; return 1; }
                  ;;
                'restart odradek') systemctl stop odradek && systemctl start odradek ;;
                *) return 1 ;;
              esac
            }
            """;

    private final Path root;
    private final UnaryOperator<String> addresses;
    private final Machine machine;

    /// @param addresses replaces the host names and ports of a page
    PackagedMachine(Path root, UnaryOperator<String> addresses) throws IOException {
        this.root = root;
        this.addresses = addresses;
        Files.createDirectories(root.resolve("etc/odradek"));
        Files.createDirectories(root.resolve("backup"));
        String path = Home.checkout().resolve("bin") + File.pathSeparator + System.getenv("PATH");
        machine =
                Machine.start(
                        root,
                        Map.of(
                                "JAVA_HOME", System.getProperty("java.home"),
                                "LOG_DIR", Files.createDirectories(root.resolve("log")).toString(),
                                "PATH", path));
        run(SYSTEM_COMMANDS);
    }

    /// Returns a file in the shell's working directory.
    Path file(String name) {
        return root.resolve(name);
    }

    void configure(String properties) throws IOException {
        Files.writeString(file("etc/odradek/server.properties"), localize(properties));
    }

    /// Runs command blocks of a page, see [Page#follow].
    void follow(List<String> blocks) {
        blocks.forEach(this::run);
    }

    /// Runs commands that are written like those of a page.
    void run(String commands) {
        Page.follow(localize(commands), machine);
    }

    void start() {
        run("systemctl start odradek");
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
                "until grep -q '%s' \"$LOG_DIR/journal\"; do kill -0 $service; sleep 0.1; done"
                        .formatted(pattern));
    }

    void awaitStarted() {
        awaitLog("Kafka Server started");
    }

    private String localize(String text) {
        return PAGE_PATH
                .matcher(addresses.apply(text))
                .replaceAll(path -> Matcher.quoteReplacement(root + path.group()))
                .replace("-o odradek -g odradek", "-o $(id -u) -g $(id -g)");
    }

    @Override
    public void close() {
        machine.close();
    }
}
