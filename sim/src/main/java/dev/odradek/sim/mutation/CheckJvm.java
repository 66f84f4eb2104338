package dev.odradek.sim.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.odradek.sim.planted.PlantingJvm;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// A child JVM that runs checks for this one, with a watchdog. Its working directory is a temporary
/// one, which is deleted with it.
final class CheckJvm {
    private static final long POLL_MS = 10;
    private static final long WATCH_MS = 500;
    // More than an idle JVM uses within its limit, and less than one gets on an overloaded machine.
    private static final long PROGRESS_CPU_MS = 500;
    private static final long DISK_BYTES_MAX = 4L << 30;

    private final Path directory;
    private final Process process;
    private final BufferedWriter commands;
    private final BufferedReader output;
    private String planted = "";
    private String lastOutput = "";

    /// @param main calls [CheckRunner#serve]; the class path must be absolute
    CheckJvm(Class<?> main) throws IOException {
        directory = Files.createTempDirectory("mutants").toRealPath();
        List<String> command =
                PlantingJvm.javaCommand(directory, System.getProperty("java.class.path"));
        command.addAll(
                List.of(
                        "-ea",
                        "-Xms512m",
                        "-Xmx2g",
                        "-XX:ReservedCodeCacheSize=240m",
                        "-XX:+ExitOnOutOfMemoryError",
                        main.getName()));
        process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        commands = process.outputWriter(UTF_8);
        output = process.inputReader(UTF_8);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// Plants only these mutants.
    void mutate(List<Mutant> mutants) throws IOException, InterruptedException {
        plant("mutate", mutants);
    }

    /// Plants only the probes of a sample.
    void probe(List<Mutant> sample) throws IOException, InterruptedException {
        plant("probe", sample);
    }

    /// If the check does not finish, this JVM is no longer alive.
    Outcome run(Check check, CheckLimits limits) throws IOException, InterruptedException {
        return execute("run\t" + check.encode(), limits);
    }

    void stop() throws IOException, InterruptedException {
        process.destroyForcibly().waitFor();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void plant(String verb, List<Mutant> mutants) throws IOException, InterruptedException {
        var command = new StringJoiner("\t").add(verb);
        mutants.forEach(mutant -> command.add(mutant.encode()));
        if (!planted.equals(command.toString())) {
            planted = command.toString();
            Outcome outcome = execute(planted, CheckLimits.CONTROL);
            if (!outcome.hasPassed()) {
                throw new IOException("Could not plant " + mutants + ": " + outcome.reason());
            }
        }
    }

    /// Wall time is counted in polls, so that a pause of the whole machine does not count.
    private Outcome execute(String command, CheckLimits limits)
            throws IOException, InterruptedException {
        long startCpuMs = cpuMs();
        long startFreeBytes = directory.toFile().getUsableSpace();
        long progressCpuMs = 0;
        long progressWallMs = 0;
        long cpuMs = 0;
        commands.append(command).append('\n').flush();
        for (long wallMs = POLL_MS; ; wallMs += POLL_MS) {
            boolean hasExited = process.waitFor(POLL_MS, MILLISECONDS);
            Optional<Outcome> response = readResponse();
            if (response.isPresent()) {
                return response.get().withTimes(Math.max(0, cpuMs() - startCpuMs), wallMs);
            }
            if (hasExited) {
                return abandon("the JVM exited: " + lastOutput, cpuMs, wallMs);
            }
            if (wallMs % WATCH_MS != 0) {
                continue;
            }
            cpuMs = cpuMs() - startCpuMs;
            if (cpuMs - progressCpuMs >= PROGRESS_CPU_MS) {
                progressCpuMs = cpuMs;
                progressWallMs = wallMs;
            }
            if (cpuMs > limits.cpuMs()) {
                return abandon("loops", cpuMs, wallMs);
            }
            if (wallMs - progressWallMs > limits.idleMs()) {
                return abandon("is blocked", cpuMs, wallMs);
            }
            if (startFreeBytes - directory.toFile().getUsableSpace() > DISK_BYTES_MAX) {
                return abandon("fills the disk", cpuMs, wallMs);
            }
        }
    }

    private Optional<Outcome> readResponse() throws IOException {
        while (output.ready()) {
            String line = output.readLine();
            if (line.startsWith(CheckRunner.RESPONSE)) {
                return Optional.of(Outcome.decode(line.substring(CheckRunner.RESPONSE.length())));
            }
            // Not the frames of a stack trace.
            if (!line.startsWith("\t")) {
                lastOutput = line;
            }
        }
        return Optional.empty();
    }

    private Outcome abandon(String reason, long cpuMs, long wallMs) throws InterruptedException {
        process.destroyForcibly().waitFor();
        return Outcome.unfinished(reason).withTimes(cpuMs, wallMs);
    }

    private long cpuMs() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }
}
