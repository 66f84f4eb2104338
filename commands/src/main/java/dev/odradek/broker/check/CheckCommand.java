package dev.odradek.broker.check;

import dev.odradek.broker.config.Secrets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The parsed command line of `odradek-check.sh`.
///
/// @param overrides `key=value` pairs that override the file
/// @param bootstrap the admin client setting with the cluster's addresses; empty if the cluster is
///   not checked
/// @param commandConfig the file with further admin client settings, or null
record CheckCommand(
        Path file,
        List<String> overrides,
        Map<String, String> bootstrap,
        @Nullable Path commandConfig,
        boolean json) {

    static final String USAGE =
            """
            USAGE: odradek-check.sh [-daemon] server.properties [--override property=value]*
                     [--bootstrap-server host:port | --bootstrap-controller host:port]
                     [--command-config client.properties] [--json]
            Checks whether kafka-server-start.sh will succeed with these arguments and this
            environment. With a cluster's address, also checks whether the node can be stopped now.
            Changes no file and binds no port, so it is safe while Apache Kafka is running.
            With tiered storage, it writes and deletes one test object in the bucket.
            Exit status: 0 passed, 1 problems found, 2 invalid arguments, 3 do not stop the node now\
            """;

    static final String CONTROLLERS = "bootstrap.controllers";

    /// @throws IllegalArgumentException with a one-line message, if the arguments are invalid
    static CheckCommand parse(List<String> args) {
        Deque<String> rest = new ArrayDeque<>(args);
        List<String> files = new ArrayList<>();
        List<String> overrides = new ArrayList<>();
        Map<String, String> bootstrap = new HashMap<>();
        Path commandConfig = null;
        boolean json = false;
        while (!rest.isEmpty()) {
            String argument = rest.remove();
            switch (argument.split("=", 2)[0]) {
                case "--json" -> json = true;
                case "--override" -> overrides.add(value(argument, rest));
                case "--bootstrap-server" ->
                        bootstrap.put("bootstrap.servers", value(argument, rest));
                case "--bootstrap-controller" -> bootstrap.put(CONTROLLERS, value(argument, rest));
                case "--command-config" -> commandConfig = Path.of(value(argument, rest));
                default -> {
                    require(
                            !argument.startsWith("-"),
                            "Unknown option " + Secrets.shownArgument(argument, overrides));
                    files.add(argument);
                }
            }
        }
        require(files.size() == 1, "Expected one properties file, but found " + files.size());
        require(bootstrap.size() <= 1, "Use either --bootstrap-server or --bootstrap-controller");
        require(
                commandConfig == null || !bootstrap.isEmpty(),
                "--command-config requires --bootstrap-server or --bootstrap-controller");
        return new CheckCommand(
                Path.of(files.getFirst()), overrides, bootstrap, commandConfig, json);
    }

    private static String value(String option, Deque<String> rest) {
        int equals = option.indexOf('=');
        if (equals >= 0) {
            return option.substring(equals + 1);
        }
        require(!rest.isEmpty() && !rest.element().startsWith("--"), option + " requires a value");
        return rest.remove();
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    boolean hasCluster() {
        return !bootstrap.isEmpty();
    }
}
