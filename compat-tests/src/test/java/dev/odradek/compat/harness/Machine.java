package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A shell in its own process namespace, so that scripts that stop every node find only the nodes
/// that were started in it. Files and ports are shared with the real machine.
public final class Machine implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private final Child shell;
    private final Duration timeout;
    private int typed;

    private Machine(Child shell, Duration timeout) {
        this.shell = shell;
        this.timeout = timeout;
    }

    /// @param directory the shell's working directory, which also receives its output
    public static Machine start(Path directory, Map<String, String> environment) {
        return start(directory, environment, TIMEOUT);
    }

    /// Like [#start(Path, Map)], with another time limit for each command.
    public static Machine start(Path directory, Map<String, String> environment, Duration timeout) {
        Requirement.program("mount", "mount");
        var command = new ArrayList<>(Namespaces.processes(directory));
        command.add("bash");
        var machine = new Machine(Child.start(directory, "shell", environment, command), timeout);
        machine.type("exec 2>&1");
        // A JVM locks a file here that is named after its process ID, and prints a warning to
        // standard output if a JVM on another machine has the same ID.
        machine.succeeds(
                "mkdir -p /tmp/hsperfdata_root; mount -t tmpfs -o mode=755 jvm /tmp/hsperfdata_root");
        return machine;
    }

    /// Runs commands and waits for the last one. Variables that they set remain for later calls.
    ///
    /// @return the exit status of the last command, and the output of all
    public StockTool.Result type(String commands) {
        int from = shell.out().length();
        Pattern end = Pattern.compile("\n?<command " + ++typed + " ended with (\\d+)>\n");
        shell.type("{\n" + commands + "\n} </dev/null");
        shell.type("printf '\\n<command " + typed + " ended with %s>\\n' $?");
        shell.awaitOutput(commands, out -> end.matcher(out).find(from), timeout);
        String out = shell.out();
        Matcher found = end.matcher(out);
        if (!found.find(from)) {
            throw new AssertionError(
                    "the end marker of " + commands + " is missing\n" + shell.printed());
        }
        return new StockTool.Result(
                Integer.parseInt(found.group(1)), out.substring(from, found.start()));
    }

    /// Like [#type], but the first command that fails exits the shell and fails the test.
    public void succeeds(String commands) {
        type("set -e\n" + commands + "\nset +e");
    }

    /// Stops all processes that were started in this shell.
    @Override
    public void close() {
        shell.close();
    }
}
