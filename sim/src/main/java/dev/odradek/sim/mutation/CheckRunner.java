package dev.odradek.sim.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import dev.odradek.sim.planted.Planting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Consumer;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// The program of a [CheckJvm]. It reads one command per line, with tabs between the arguments, and
/// responds to each with an [Outcome].
///
/// ```
/// mutate [MUTANT]    replaces what is planted with this mutant, or with nothing
/// probe MUTANT...    replaces what is planted with the probes of these mutants
/// run CHECK          runs a test method or a seed
/// ```
public final class CheckRunner {
    /// Separates the responses from the JVM's own output.
    static final String RESPONSE = "outcome\t";

    private final Consumer<String> simulation;
    private final Launcher launcher = LauncherFactory.create();
    private Planting planting = Planting.plant(List.<MutantEdit>of());

    private CheckRunner(Consumer<String> simulation) {
        this.simulation = simulation;
    }

    /// Serves the parent process until it exits or kills this one.
    ///
    /// @param simulation runs a seed, given the name of its [Check], and throws if it fails
    public static void serve(Consumer<String> simulation) {
        var _ = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(CheckRunner::halt);
        var responses = new PrintStream(System.out, true, UTF_8);
        PrintStream errors = System.err;
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8));
        System.setErr(System.out);
        try (var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            Planting.plant(List.of(new DiskFence()));
            var runner = new CheckRunner(simulation);
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                responses.println(RESPONSE + runner.execute(List.of(line.split("\t"))).encode());
            }
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace(errors);
        }
        // A test may have left threads.
        halt();
    }

    private static void halt() {
        Runtime.getRuntime().halt(1);
    }

    private Outcome execute(List<String> command) {
        if (command.getFirst().equals("run")) {
            return run(Check.decode(command.getLast()));
        }
        List<Mutant> mutants = command.stream().skip(1).map(Mutant::decode).toList();
        planting.close();
        planting =
                Planting.plant(
                        command.getFirst().equals("probe")
                                ? MutantEdit.probes(mutants)
                                : mutants.stream().map(MutantEdit::of).toList());
        return Outcome.passed(Probes.take());
    }

    private Outcome run(Check check) {
        try {
            switch (check.kind()) {
                case TEST -> runTest(check.name());
                case SEED -> simulation.accept(check.name());
            }
            return Outcome.passed(Probes.take());
        } catch (Throwable e) {
            return Outcome.failed(e);
        } finally {
            // An interrupt that a test has left would fail the next check.
            Thread.interrupted();
        }
    }

    private void runTest(String name) throws Throwable {
        var listener = new SummaryGeneratingListener();
        launcher.execute(request().selectors(selectMethod(name)).build(), listener);
        var failures = listener.getSummary().getFailures();
        if (!failures.isEmpty()) {
            throw failures.getFirst().getException();
        }
    }
}
