package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs a node without a usable temporary directory, as on a read-only root file system, so native
/// libraries cannot be extracted.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NativeLibrariesIT {
    private final Node node = Node.create("native-libraries", Map.of());

    @BeforeAll
    void start() {
        node.format(Node.Kind.ODRADEK);
        // No user, not even root, can create a directory below a regular file.
        Path temporary = node.propertiesFile().resolve("missing");
        node.environment("KAFKA_OPTS", "-Djava.io.tmpdir=" + temporary).start(Node.Kind.ODRADEK);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void everyCodecWorks(String codec) throws Exception {
        var clients =
                Clients.of(node.bootstrap())
                        .with("compression.type", codec)
                        .with("delivery.timeout.ms", 20_000)
                        .with("request.timeout.ms", 10_000);
        try (var producer = clients.textProducer()) {
            var stored =
                    producer.send(new ProducerRecord<>(codec, "value")).get(30, TimeUnit.SECONDS);

            assertThat(stored.offset()).isZero();
        }
    }

    /// The platform comes from the JDK's `release` file, not from an inherited `HOSTTYPE`.
    @ParameterizedTest
    @CsvSource({
        "x86_64, gnu, libc.so.6",
        "amd64, gnu, libc.so.6",
        "x86_64, musl, libc.musl-x86_64.so.1",
        "aarch64, musl, libc.so.6",
        "ppc64le, gnu, libc.so.6"
    })
    void selectsSnappyLibraryByArchitectureAndLibc(String machine, String library, String needed)
            throws IOException {
        Path jdk = Home.work().resolve("native-libraries-jdk");
        Folders.deleteTree(jdk);
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(
                jdk.resolve("release"),
                "JAVA_VERSION=\"25\"\nLIBC=\"%s\"\nOS_ARCH=\"%s\"\n".formatted(library, machine));
        Path java =
                Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));

        Child.Ended ended =
                Child.run(
                        jdk,
                        Map.of("JAVA_HOME", jdk.toString(), "HOSTTYPE", "x86_64-linux"),
                        List.of(Home.checkout() + "/bin/kafka-run-class.sh", "kafka.Kafka"));

        String option = "-Dorg.xerial.snappy.lib.path=";
        assertThat(ended.lines())
                .filteredOn(line -> line.startsWith(option))
                .singleElement()
                .satisfies(line ->
                        assertThat(Path.of(line.substring(option.length())))
                                .isDirectoryContaining(file -> isSnappyThatNeeds(file, needed)));
    }

    private static boolean isSnappyThatNeeds(Path file, String library) {
        try {
            return file.endsWith("libsnappyjava.so")
                    && Files.readString(file, StandardCharsets.ISO_8859_1)
                            .contains("\0" + library + "\0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
