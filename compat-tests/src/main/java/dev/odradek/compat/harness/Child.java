package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A child process of a test, with its output redirected to files.
public final class Child implements AutoCloseable {
    private static final long POLL_MS = 10;

    /// Running processes, which are killed if the JVM exits in the middle of a test.
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> RUNNING.forEach(Process::destroyForcibly),
                                "kill-children-at-exit"));
    }

    private final Process process;
    private final Path out;
    private final Path err;

    private Child(Process process, Path out, Path err) {
        this.process = process;
        this.out = out;
        this.err = err;
        RUNNING.add(process);
    }

    /// Starts `command` in `directory`; standard output and error go to `<name>.out` and
    /// `<name>.err` there.
    public static Child start(
            Path directory, String name, Map<String, String> environment, List<String> command) {
        try {
            Files.createDirectories(directory);
            Path out = directory.resolve(name + ".out");
            Path err = directory.resolve(name + ".err");
            var builder =
                    new ProcessBuilder(command)
                            .directory(directory.toFile())
                            .redirectOutput(out.toFile())
                            .redirectError(err.toFile());
            // Maven may run on an older Java, with JAVA_HOME set to that or not set at all.
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.environment().putAll(environment);
            return new Child(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The exit status and output of a command.
    public record Ended(int status, String out, String err) {
        /// Returns the lines of standard output, followed by those of standard error.
        public List<String> lines() {
            return (out + err).lines().toList();
        }
    }

    /// Runs a command to completion, with a timeout of four minutes.
    public static Ended run(Path directory, Map<String, String> environment, List<String> command) {
        try (Child child = start(directory, "command", environment, command)) {
            int status = child.awaitExit(Duration.ofMinutes(4));
            return new Ended(status, child.out(), child.err());
        }
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String out() {
        return read(out);
    }

    public String err() {
        return read(err);
    }

    /// Returns all of standard output and error. Assertions need this instead of [#printed], which
    /// omits earlier lines.
    public String output() {
        return out() + err();
    }

    /// Writes a line to the standard input of the process.
    public void type(String line) {
        try {
            var input = process.outputWriter(StandardCharsets.UTF_8);
            input.write(line + "\n");
            input.flush();
        } catch (IOException e) {
            throw new AssertionError(
                    "Failed to write to the standard input of process " + pid() + "\n" + printed(),
                    e);
        }
    }

    /// Waits for the process to exit.
    ///
    /// @return the exit status
    /// @throws AssertionError with the output of the process, if the wait times out
    public int awaitExit(Duration timeout) {
        try {
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                onExit();
                return process.exitValue();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new AssertionError(
                "Process " + pid() + " did not exit within " + timeout + "\n" + printed());
    }

    /// Waits until standard output satisfies `condition`.
    ///
    /// @throws AssertionError with the output of the process, if it exits first or the wait times
    ///   out
    public void awaitOutput(String description, Predicate<String> condition, Duration timeout) {
        Await.within(timeout)
                .everyMs(POLL_MS)
                .showing(this::printed)
                .until(description, () -> !isAlive() || condition.test(out()));
        if (!isAlive() && !condition.test(out())) {
            throw new AssertionError(
                    "Process exited while waiting for: " + description + "\n" + printed());
        }
    }

    /// Sends SIGTERM and waits for the process to exit.
    ///
    /// @return the exit status
    public int terminate(Duration timeout) {
        process.destroy();
        return awaitExit(timeout);
    }

    /// Sends SIGSTOP, and waits until every thread has stopped. A thread first finishes its system
    /// call, which may change a file.
    public void pause() {
        signal("STOP");
        Await.until("process " + pid() + " to stop", this::isStopped);
    }

    /// Sends SIGCONT.
    public void resume() {
        signal("CONT");
    }

    /// Only Linux shows the state of each thread.
    private boolean isStopped() throws IOException {
        Path threads = Path.of("/proc", Long.toString(pid()), "task");
        if (!Files.isDirectory(threads)) {
            return true;
        }
        try (Stream<Path> each = Files.list(threads)) {
            return each.allMatch(Child::isStoppedThread);
        }
    }

    private static boolean isStoppedThread(Path thread) {
        try {
            return Files.readAllLines(thread.resolve("status")).contains("State:\tT (stopped)");
        } catch (IOException _) {
            // The thread has exited, so the next listing omits it.
            return false;
        }
    }

    /// Sends a signal, such as `QUIT`.
    public void signal(String name) {
        Ended ended =
                run(
                        out.resolveSibling("signal"),
                        Map.of(),
                        List.of("kill", "-s", name, Long.toString(pid())));
        if (ended.status() != 0) {
            throw new AssertionError(
                    "Failed to send SIG" + name + " to process " + pid() + ": " + ended.lines());
        }
    }

    /// Sends SIGKILL and waits for the process to exit.
    public void kill() {
        process.destroyForcibly();
        awaitExit(Duration.ofSeconds(20));
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            kill();
        }
        onExit();
    }

    private void onExit() {
        if (RUNNING.remove(process)) {
            BlockedLoops.scan(out);
            BlockedLoops.scan(err);
        }
    }

    /// Returns the tail of standard output and error, for failure messages.
    public String printed() {
        return "--- stdout\n" + tail(out()) + "\n--- stderr\n" + tail(err());
    }

    private static String tail(String text) {
        int shown = 8_000;
        return text.length() <= shown ? text : "..." + text.substring(text.length() - shown);
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
