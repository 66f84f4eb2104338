package dev.odradek.broker.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JvmOptionCheckTest {
    private final Path directory;

    private final List<Finding> found = new ArrayList<>();
    private final Findings findings = new Findings(found::add);

    JvmOptionCheckTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private List<String> harmless(String... commandLine) {
        return JvmOptionCheck.harmless(
                        JvmOptions.of(List.of(commandLine), _ -> null, findings), findings)
                .options();
    }

    @Test
    void removesOptionsThatAllocateTheHeapWriteFilesOrRunCommands() {
        List<String> options =
                harmless(
                        "-Xms64m",
                        "-Xmx64m",
                        "-XX:+AlwaysPreTouch",
                        "-Xloggc:" + directory.resolve("gc.log"),
                        "-XX:StartFlightRecording=filename=node.jfr",
                        "-XX:OnOutOfMemoryError=restart-kafka",
                        "-Dcom.sun.management.jmxremote=true");

        assertThat(options)
                .contains("-Xmx64m")
                .containsSubsequence("-XX:+AlwaysPreTouch", "-XX:-AlwaysPreTouch");
        assertThat(String.join(" ", options))
                .doesNotContain("-Xms", "gc.log", "node.jfr", "restart-kafka", "jmxremote");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void checksPortAndConfigurationOfJmxExporter() throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", "io.prometheus.jmx.JavaAgent");
        Path jar = directory.resolve("exporter.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();

        List<String> options =
                harmless("-cp", "node.jar", "-javaagent:" + jar + "=127.0.0.1:7071:/missing.yml");

        assertThat(options)
                .contains(
                        "--class-path=node.jar:" + jar,
                        AgentPort.option(
                                List.of(new AgentPort("the JMX exporter", "127.0.0.1", 7071))))
                .noneMatch(option -> option.startsWith("-javaagent"));
        assertThat(new Report(found, false).text())
                .contains("Cannot read", "/missing.yml", "FAILED");
    }

    @Test
    void readsVariablesAndFilesInTheOrderOfTheJvm() throws IOException {
        Path file =
                Files.writeString(directory.resolve("options"), "-Db=\"two words\" # comment\r\n");
        Map<String, String> environment =
                Map.of("JAVA_TOOL_OPTIONS", "-Da='1'", "_JAVA_OPTIONS", "-Dc=3");

        assertThat(JvmOptions.of(List.of("@" + file), environment::get, findings).options())
                .containsExactly("-Da=1", "-Db=two words", "-Dc=3");
    }

    @Test
    void limitsYoungGenerationOfLargeHeapOnly() {
        assertThat(harmless("-Xmx31g", "-Xmn8g", "-XX:NewSize=8G", "-Xmn1Z"))
                .contains("-Xmx31g", "-XX:MaxNewSize=64m", "-Xmn1Z")
                .doesNotContain("-Xmn8g", "-XX:NewSize=8G");
        assertThat(harmless("-Xmx64m", "-Xmn8m"))
                .contains("-Xmn8m")
                .doesNotContain("-XX:MaxNewSize=64m");
    }

    @Test
    void removesSideEffectsOfFlagsFileAndJdkLogging() throws IOException {
        Path flags =
                Files.writeString(
                        directory.resolve("flags"),
                        "+UseG1GC\nOnError=restart-kafka\n+HeapDumpBeforeFullGC\n");

        List<String> options =
                harmless("-XX:Flags=" + flags, "-Djava.util.logging.config.file=jul.properties");

        assertThat(String.join(" ", options))
                .contains("-XX:+UseG1GC")
                .doesNotContain("Flags", "restart-kafka", "BeforeFullGC", "jul.properties");
    }

    @Test
    void leavesValidationOfLogOptionsToTheJvm() {
        String log = "-Xlog:gc:" + directory.resolve("gc.log") + "::filesize=1Z";

        assertThat(harmless(log, "-Xlog:async:stall"))
                .contains("-Xlog:gc:file=/dev/null::filesize=1Z,filecount=0", "-Xlog:async:stall");
    }
}
