package dev.odradek.benchmarks.micro;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;

class MicrobenchmarksTest {
    /// These have no Kafka counterpart: Kafka has no balancer, and relies on a Java agent for the
    /// Prometheus format.
    private static final Set<String> WITHOUT_KAFKA_COUNTERPART =
            Set.of("PlannerBenchmark", "ScrapeBenchmark");

    @Test
    void everyBenchmarkRunsAndHasKafkaCounterpart() throws RunnerException {
        // One invocation per benchmark does not disturb another JMH run on this machine.
        System.setProperty("jmh.ignoreLock", "true");
        Collection<RunResult> results =
                new Runner(
                                new OptionsBuilder()
                                        .include("\\.micro\\.")
                                        .forks(0)
                                        .mode(Mode.SingleShotTime)
                                        .warmupIterations(0)
                                        .measurementIterations(1)
                                        .shouldFailOnError(true)
                                        .verbosity(VerboseMode.SILENT)
                                        .build())
                        .run();

        Set<String> parts = parts(results, "odradek");
        assertThat(parts)
                .containsExactly(
                        "AppendBenchmark",
                        "AuthorizerBenchmark",
                        "ChecksumBenchmark",
                        "FrameBenchmark",
                        "IndexBenchmark",
                        "MessageBenchmark",
                        "OffsetCommitBenchmark",
                        "PlannerBenchmark",
                        "ScrapeBenchmark",
                        "ValidationBenchmark");
        parts.removeAll(WITHOUT_KAFKA_COUNTERPART);
        assertThat(parts(results, "kafka")).isEqualTo(parts);

        long ours = results.stream().filter(result -> method(result).startsWith("odradek")).count();
        assertThat(PartTable.of(results).lines()).hasSize(1 + (int) ours);
    }

    /// Returns the benchmark classes that have a method with the given prefix.
    private static Set<String> parts(Collection<RunResult> results, String side) {
        return results.stream()
                .filter(result -> method(result).startsWith(side))
                .map(result -> name(result, 2))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String method(RunResult result) {
        return name(result, 1);
    }

    /// Returns a component of the benchmark's name, counted from the end.
    private static String name(RunResult result, int fromLast) {
        String[] names = result.getParams().getBenchmark().split("\\.");
        return names[names.length - fromLast];
    }
}
