package dev.odradek.compat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares Odradek with Spring's embedded Kafka, each in new JVMs. Prints one line per JVM, in
/// which the first figure is the cold start. Asserts no timings. Run it with `mvn -pl
/// compat-tests/spring test -Dtest=FirstRecordBenchmark`.
class FirstRecordBenchmark {
    @SuppressWarnings("SystemOut") // the output is the result
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Odradek",
                "SpringKafka",
                "Odradek",
                "SpringKafka",
                "Odradek",
                "SpringKafka"
            })
    void timeToFirstRecord(String broker) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                FirstRecord.class.getName(),
                                broker)
                        .redirectErrorStream(true)
                        .start();
        try (var lines = process.inputReader()) {
            lines.lines().forEach(System.out::println);
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
