package dev.odradek.sim.mutation;

import static dev.odradek.sim.mutation.OutcomeFile.CONTROL;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tries checks on a sample of mutants, which are numbered from 1.
///
/// 1. [#runControls] runs each check once, with [Probes] in place of all mutants. That shows which
///    mutants it reaches, and what it costs. A check that fails here is left out.
/// 2. [#judge] plants one mutant after the other, and runs the checks that reach it, until one does
///    not pass: the tests before the seeds, and the cheapest first.
///
/// All checks share one child JVM, which a mutant may leave in a broken state. A failure therefore
/// counts only if the check then passes without the mutant, or if it recurs in a new JVM.
///
/// No check is run again if the [OutcomeFile] has its outcome.
public final class MutationRun {
    private static final int PROGRESS_STEP = 250;

    private final MutationScope scope;
    private final List<Mutant> sample;
    private final OutcomeFile outcomes;
    private final Class<?> childMain;
    private final CheckLimits allowance;
    private final Consumer<String> log;
    private @Nullable CheckJvm jvm;

    /// @param childMain calls [CheckRunner#serve]
    /// @param allowance usually [CheckLimits#ALLOWANCE]
    /// @param log receives the progress, a line at a time
    public MutationRun(
            MutationScope scope,
            List<Mutant> sample,
            OutcomeFile outcomes,
            Class<?> childMain,
            CheckLimits allowance,
            Consumer<String> log) {
        if (sample.size() > Probes.NUMBER_MAX) {
            throw new IllegalArgumentException(
                    "A sample has at most " + Probes.NUMBER_MAX + " mutants");
        }
        this.scope = scope;
        this.sample = sample;
        this.outcomes = outcomes;
        this.childMain = childMain;
        this.allowance = allowance;
        this.log = log;
    }

    public void runControls(List<Check> checks) throws IOException, InterruptedException {
        try {
            for (int i = 0; i < checks.size(); i++) {
                Check check = checks.get(i);
                if (outcomes.find(CONTROL, check).isEmpty()) {
                    if (i % PROGRESS_STEP == 0) {
                        log.accept("Probing with check " + (i + 1) + " of " + checks.size());
                    }
                    runControl(check);
                }
                if (!control(check).hasPassed()) {
                    logLeftOut(check);
                }
            }
        } finally {
            stopJvm();
        }
    }

    /// @param numbers the mutants to try
    /// @param checks whose controls have run
    public MutationReport judge(List<Integer> numbers, List<Check> checks)
            throws IOException, InterruptedException {
        var report = new MutationReport(scope);
        try {
            for (int number : numbers) {
                Detection detection = detect(number, checks);
                log.accept(MutationReport.line(number, sample.get(number - 1), detection));
                report.add(number, sample.get(number - 1), detection);
            }
        } finally {
            stopJvm();
        }
        return report;
    }

    private void runControl(Check check) throws IOException, InterruptedException {
        CheckJvm child = jvm();
        child.probe(sample);
        Outcome outcome = child.run(check, CheckLimits.CONTROL);
        outcomes.add(CONTROL, check, outcome);
        if (!outcome.hasPassed()) {
            stopJvm();
        }
    }

    private Detection detect(int number, List<Check> checks)
            throws IOException, InterruptedException {
        List<Check> reaching =
                checks.stream()
                        .filter(check -> control(check).hits().contains(number))
                        .sorted(
                                Comparator.comparing(Check::kind)
                                        .thenComparingLong(check -> control(check).cpuMs())
                                        .thenComparingLong(check -> control(check).wallMs()))
                        .toList();
        for (Check check : reaching) {
            Optional<Outcome> saved = outcomes.find(number, check);
            Optional<Outcome> outcome = saved.isPresent() ? saved : tryMutant(number, check);
            if (outcome.isPresent() && !outcome.get().hasPassed()) {
                return Detection.by(check, outcome.get());
            }
        }
        long tests = reaching.stream().filter(check -> check.kind() == Check.Kind.TEST).count();
        return Detection.missedBy(tests, reaching.size() - tests);
    }

    /// Returns nothing if the check turns out to fail without a mutant too.
    private Optional<Outcome> tryMutant(int number, Check check)
            throws IOException, InterruptedException {
        List<Mutant> mutant = List.of(sample.get(number - 1));
        CheckLimits limits = allowance.plusMultipleOf(control(check));
        Outcome outcome = run(check, mutant, limits);
        boolean isCertain =
                switch (outcome.status()) {
                    case PASSED -> true;
                    case FAILED -> run(check, List.of(), limits).hasPassed();
                    // A thread that an earlier mutant has left may have used up the limit.
                    case UNFINISHED -> false;
                };
        if (!isCertain) {
            stopJvm();
            Outcome control = run(check, List.of(), CheckLimits.CONTROL);
            if (!control.hasPassed()) {
                outcomes.add(CONTROL, check, control);
                logLeftOut(check);
                stopJvm();
                return Optional.empty();
            }
            outcome = run(check, mutant, limits);
            stopJvm();
        }
        outcomes.add(number, check, outcome);
        return Optional.of(outcome);
    }

    private Outcome run(Check check, List<Mutant> mutants, CheckLimits limits)
            throws IOException, InterruptedException {
        CheckJvm child = jvm();
        child.mutate(mutants);
        return child.run(check, limits);
    }

    private Outcome control(Check check) {
        return outcomes.find(CONTROL, check).orElseThrow();
    }

    private void logLeftOut(Check check) {
        log.accept(
                "Left out " + check + ", which fails without a mutant: " + control(check).reason());
    }

    private CheckJvm jvm() throws IOException, InterruptedException {
        if (jvm != null && !jvm.isAlive()) {
            stopJvm();
        }
        if (jvm == null) {
            jvm = new CheckJvm(childMain);
        }
        return jvm;
    }

    private void stopJvm() throws IOException, InterruptedException {
        if (jvm != null) {
            jvm.stop();
            jvm = null;
        }
    }
}
