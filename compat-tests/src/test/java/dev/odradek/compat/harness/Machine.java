package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A machine of its own as far as processes go, with somebody at its shell: scripts that stop every
/// node find only those that were started here. Files and ports are those of the whole machine.
public final class Machine implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private final Child shell;
    private int typed;

    private Machine(Child shell) {
        this.shell = shell;
    }

    /// @param directory where the shell begins, and its output is kept
    public static Machine start(Path directory, Map<String, String> environment) {
        Requirement.program("mount", "mount");
        var command = new ArrayList<>(Namespaces.processes(directory));
        command.add("bash");
        var machine = new Machine(Child.start(directory, "shell", environment, command));
        machine.type("exec 2>&1");
        // A JVM locks a file here that is named after its process ID, and prints a warning to
        // standard output if a JVM on another machine has the same ID.
        machine.succeeds(
                "mkdir -p /tmp/hsperfdata_root; mount -t tmpfs -o mode=755 jvm /tmp/hsperfdata_root");
        return machine;
    }

    /// Types commands, which may set variables for those that follow, and waits for the last one.
    ///
    /// @return its exit status, and all that they printed
    public StockTool.Result type(String commands) {
        int from = shell.out().length();
        Pattern end = Pattern.compile("\n?<command " + ++typed + " ended with (\\d+)>\n");
        shell.type("{\n" + commands + "\n} </dev/null");
        shell.type("printf '\\n<command " + typed + " ended with %s>\\n' $?");
        shell.awaitOutput(commands, out -> end.matcher(out).find(from), TIMEOUT);
        String out = shell.out();
        Matcher found = end.matcher(out);
        if (!found.find(from)) {
            throw new AssertionError("the end of " + commands + " is gone\n" + shell.printed());
        }
        return new StockTool.Result(
                Integer.parseInt(found.group(1)), out.substring(from, found.start()));
    }

    /// The same for commands of which each must succeed: the first that fails ends the shell.
    public void succeeds(String commands) {
        type("set -e\n" + commands + "\nset +e");
    }

    /// Ends all processes that were started here.
    @Override
    public void close() {
        shell.close();
    }
}
