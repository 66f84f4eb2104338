package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The user's JVM options override the scripts' defaults, wherever they are set.
class JvmOptionsIT {
    /// From "Java Version" in Kafka's operations manual, with a smaller heap.
    private static final String DOCUMENTED =
            "-Xmx256m -Xms256m -XX:MetaspaceSize=96m -XX:+UseG1GC -XX:MaxGCPauseMillis=20"
                    + " -XX:InitiatingHeapOccupancyPercent=35 -XX:G1HeapRegionSize=16M"
                    + " -XX:MinMetaspaceFreeRatio=50 -XX:MaxMetaspaceFreeRatio=80"
                    + " -XX:+ExplicitGCInvokesConcurrent";

    private static final String NODE = "kafka.Kafka";
    private static final String TOOL = "org.apache.kafka.tools.TopicCommand";

    @TempDir private Path directory = Path.of("");

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_HEAP_OPTS",
                "KAFKA_JVM_PERFORMANCE_OPTS",
                "KAFKA_OPTS",
                "KAFKA_GC_LOG_OPTS",
                "KAFKA_JMX_OPTS",
                "KAFKA_LOG4J_OPTS",
                "JAVA_TOOL_OPTIONS",
                "JDK_JAVA_OPTIONS",
                "_JAVA_OPTIONS"
            })
    void kafkasDocumentedOptionsApplyInEveryVariable(String variable) {
        assertThat(flags(NODE, Map.of(variable, DOCUMENTED)))
                .contains("-XX:+UseG1GC", "-XX:MaxHeapSize=" + (256 << 20))
                .doesNotContain("-XX:+UseSerialGC");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    -XX:+UseG1GC,                           -XX:+UseG1GC
                    -XX:+UseParallelGC,                     -XX:+UseParallelGC
                    -XX:+UseZGC,                            -XX:+UseZGC
                    -XX:MaxGCPauseMillis=20,                -XX:+UseG1GC
                    -Xms700m,                               -XX:InitialHeapSize=734003200
                    -Xmx40m,                                -XX:MaxHeapSize=41943040
                    -XX:MaxRAM=2g -XX:MaxRAMPercentage=50,  -XX:MaxHeapSize=1073741824
                    -XX:-UseCompactObjectHeaders,           -XX:-UseCompactObjectHeaders
                    -XX:-UseCompressedOops,                 -XX:-UseCompressedOops
                    -Xshare:off,                            -XX:+UseSerialGC
                    -Xshare:auto,                           -XX:+UseSerialGC
                    -Xshare:on,                             -XX:+UseSerialGC
                    -XX:AOTMode=off,                        -XX:AOTMode=off
                    """)
    void optionReplacesConflictingDefaults(String options, String expected) {
        for (String program : List.of(NODE, TOOL)) {
            assertThat(
                            flags(
                                    program,
                                    Map.of("KAFKA_OPTS", "-XX:ActiveProcessorCount=2 " + options)))
                    .as(program)
                    .contains(expected);
        }
    }

    /// The archive does not exist, so the JVM may also print an error.
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {NODE, TOOL})
    void sharedArchiveReplacesAotCache(String program) {
        String option = "-XX:SharedArchiveFile=kafka.jsa";

        Child.Ended ended = version(program, Map.of("KAFKA_OPTS", option));

        assertThat(ended.status()).as(ended.toString()).isZero();
        assertThat(ended.out()).contains(option).doesNotContain("-XX:AOTCache=");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "-XX:ActiveProcessorCount=8,                  -XX:+UseG1GC,       -XX:MaxGCPauseMillis=10",
        "-XX:ActiveProcessorCount=2,                  -XX:+UseSerialGC,   -XX:MaxNewSize=25165824",
        "-XX:ActiveProcessorCount=2 -Xmn100m,         -XX:+UseSerialGC,   -XX:MaxNewSize=104857600"
    })
    void selectsCollectorForLargeHeapByProcessorCount(
            String options, String collector, String flag) {
        assertThat(flags(NODE, Map.of("KAFKA_HEAP_OPTS", "-Xmx2g", "KAFKA_OPTS", options)))
                .contains(collector, flag);
    }

    /// Some defaults are diagnostic options, which must follow the one that unlocks them.
    @Test
    void userMayUnlockDiagnosticOptionsToo() {
        String options = "-XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints";

        assertThat(flags(NODE, Map.of("KAFKA_OPTS", options))).contains("-XX:+DebugNonSafepoints");
    }

    /// The JVM reads this variable before its command line, so the order of options alone cannot
    /// give it precedence.
    @Test
    void flagInJavaToolOptionsOverridesOnlyItsOwnDefault() {
        assertThat(
                        flags(
                                NODE,
                                Map.of(
                                        "JAVA_TOOL_OPTIONS",
                                        "-XX:-ExitOnOutOfMemoryError -XX:ActiveProcessorCount=2")))
                .contains("-XX:-ExitOnOutOfMemoryError")
                .contains("-XX:+UseSerialGC", "-XX:MaxHeapSize=" + (1 << 30));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "@, '\"-XX:+UseParallelGC\"'",
        "-XX:VMOptionsFile=, -XX:+UseParallelGC",
        "-XX:Flags=, +UseParallelGC"
    })
    void honorsOptionsInFiles(String reference, String option) throws IOException {
        Path file = Files.writeString(directory.resolve("options"), "\r\n" + option + "\r\n");

        assertThat(flags(NODE, Map.of("KAFKA_OPTS", reference + file.getFileName())))
                .contains("-XX:+UseParallelGC");
    }

    @Test
    void optionsThatJavaHasRemovedAreReportedAndIgnored() {
        String removed =
                "-XX:+UseConcMarkSweepGC -XX:CMSInitiatingOccupancyFraction=70"
                        + " -XX:-UseBiasedLocking -Djava.security.manager=allow";

        Child.Ended ended = version(NODE, Map.of("KAFKA_OPTS", removed + " -XX:ErrorFile=CMS.log"));

        assertThat(ended.status()).isZero();
        assertThat(ended.out()).contains("-XX:ErrorFile=CMS.log");
        assertThat(ended.err())
                .isEqualTo(
                        "Ignoring JVM options that Java 25 no longer supports: " + removed + "\n");
    }

    @Test
    void misspelledOptionFailsStartup() {
        Child.Ended ended = version(NODE, Map.of("KAFKA_OPTS", "-XX:+UseG2GC"));

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.err()).contains("Unrecognized VM option 'UseG2GC'");
    }

    @Test
    void twoWordOptionsInExtraArgsStartOdradek() {
        try (Node node = Node.create("extra-args", Map.of())) {
            node.format(Node.Kind.ODRADEK)
                    .environment(
                            "EXTRA_ARGS",
                            "-name kafkaServer --add-opens java.base/java.nio=ALL-UNNAMED"
                                    + " --add-modules java.sql "
                                    + DOCUMENTED)
                    .start(Node.Kind.ODRADEK);

            RoundTrip.check(node.bootstrap(), "first", List.of("one"));
            assertThat(node.process().out()).contains("(dev.odradek.broker.Main)");
            node.stop();
        }
    }

    /// The flags in effect, as the JVM reports them.
    private List<String> flags(String program, Map<String, String> environment) {
        Child.Ended ended = version(program, environment);
        assertThat(ended.status()).as(ended.toString()).isZero();
        assertThat(ended.out().lines()).as("the flags and the version").hasSize(2);
        return List.of(ended.out().split("\\s+"));
    }

    private Child.Ended version(String program, Map<String, String> environment) {
        var command = new ArrayList<String>();
        command.add(Home.checkout().resolve("bin/kafka-run-class.sh").toString());
        command.addAll(List.of("-XX:+PrintCommandLineFlags", program, "--version"));
        return Child.run(directory, environment, command);
    }
}
