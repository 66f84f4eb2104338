package dev.odradek.broker.simulation.mutation;

import dev.odradek.broker.simulation.ClusterRun;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.broker.simulation.cluster.Recipe;
import dev.odradek.sim.mutation.Check;
import dev.odradek.sim.mutation.CheckLimits;
import dev.odradek.sim.mutation.CheckRunner;
import dev.odradek.sim.mutation.Mutant;
import dev.odradek.sim.mutation.MutationRun;
import dev.odradek.sim.mutation.MutationScope;
import dev.odradek.sim.mutation.OutcomeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Tries the tests and simulated clusters on a sample of mutants of the [Core]: `MeasureMutants
/// SAMPLE_SEED COUNT`. `.ci/mutants` describes the options, and passes each as a system property
/// `mutants.*`.
final class MeasureMutants {
    private static final Path RESULTS = Path.of("target/mutants");

    private MeasureMutants() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        long sampleSeed = Long.parseLong(args[0]);
        List<Mutant> all = Core.SCOPE.mutants();
        List<Mutant> sample = MutationScope.sample(all, sampleSeed, Integer.parseInt(args[1]));
        System.out.printf("Sample %d: %d of %d mutants%n", sampleSeed, sample.size(), all.size());
        List<Integer> numbers = numbers(sample.size());
        if (Boolean.getBoolean("mutants.list")) {
            numbers.forEach(
                    number -> System.out.printf("%3d %s%n", number, sample.get(number - 1)));
            return;
        }
        List<Check> seeds = seeds();
        List<Check> checks = Stream.concat(tests().stream(), seeds.stream()).toList();
        var run =
                new MutationRun(
                        Core.SCOPE,
                        sample,
                        outcomes(sampleSeed, sample),
                        Child.class,
                        CheckLimits.ALLOWANCE,
                        System.out::println);
        System.out.printf(
                "%n== %d tests and %d seeds%n", checks.size() - seeds.size(), seeds.size());
        run.runControls(checks);
        print(run.judge(numbers, checks).lines());
        if (Boolean.getBoolean("mutants.seeds-alone")) {
            System.out.printf("%n== The seeds alone%n");
            print(run.judge(numbers, seeds).lines());
        }
    }

    private static List<Integer> numbers(int count) {
        Integer only = Integer.getInteger("mutants.only");
        if (only == null) {
            return IntStream.rangeClosed(1, count).boxed().toList();
        }
        if (only < 1 || only > count) {
            throw new IllegalArgumentException("The sample has no mutant " + only);
        }
        return List.of(only);
    }

    private static List<Check> tests() {
        Predicate<String> isSelected = pattern("mutants.tests", "");
        return Core.tests().stream().filter(test -> isSelected.test(test.name())).toList();
    }

    private static List<Check> seeds() {
        Preset preset = Preset.named(System.getProperty("mutants.preset", "default"));
        long first = Long.getLong("mutants.from", 90_001);
        return LongStream.range(first, first + Long.getLong("mutants.seeds", 300))
                .mapToObj(seed -> new Check(Check.Kind.SEED, preset.name() + " " + seed))
                .toList();
    }

    /// The file's name depends on the mutants, because its lines only have their numbers.
    private static OutcomeFile outcomes(long sampleSeed, List<Mutant> sample) throws IOException {
        String name =
                String.format(
                        Locale.ROOT,
                        "sample-%d-%08x.tsv",
                        sampleSeed,
                        sample.toString().hashCode());
        Path file = Files.createDirectories(RESULTS).resolve(name);
        System.out.println("Outcomes are kept in " + file);
        int only = Integer.getInteger("mutants.only", -1);
        Predicate<String> isRepeated = pattern("mutants.repeat", "^$");
        return new OutcomeFile(
                file, (number, check) -> number == only || isRepeated.test(check.toString()));
    }

    private static Predicate<String> pattern(String property, String fallback) {
        return Pattern.compile(System.getProperty(property, fallback)).asPredicate();
    }

    private static void print(List<String> report) {
        System.out.println();
        report.forEach(System.out::println);
    }

    /// The main class of the JVM in which the mutants are planted.
    static final class Child {
        private Child() {}

        public static void main(String[] args) {
            CheckRunner.serve(name -> {
                String[] fields = name.split(" ", 2);
                Preset preset = Preset.valueOf(fields[0]);
                new ClusterRun(preset, Long.parseLong(fields[1]), Recipe.MAX_BROKERS).run();
            });
        }
    }
}
