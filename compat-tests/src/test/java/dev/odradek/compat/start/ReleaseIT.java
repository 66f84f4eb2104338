package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.CondaTools;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Uses the output of `package/release.sh` outside the checkout. The property names its directory.
/// With that property, [ArchiveIT] and [PackageIT] test its archive and Debian package.
@EnabledIfSystemProperty(named = "odradek.release", matches = ".+")
class ReleaseIT {
    private static final String POM =
            """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId><artifactId>orders</artifactId><version>1</version>
              <properties><maven.compiler.source>25</maven.compiler.source><maven.compiler.target>25</maven.compiler.target></properties>
              <repositories><repository><id>odradek</id><url>%s</url></repository></repositories>
              <dependencies>
                <dependency><groupId>dev.odradek</groupId><artifactId>odradek-testing</artifactId><version>%s</version></dependency>
                <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>5.9.3</version></dependency>
                <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>3.9.2</version></dependency>
              </dependencies>
              <build><plugins>
                <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.14.1</version></plugin>
                <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
              </plugins></build>
            </project>
            """;
    private static final String TEST =
            """
            import dev.odradek.testing.*;
            import java.util.*;
            import org.apache.kafka.clients.consumer.*;
            import org.apache.kafka.clients.producer.*;
            import org.apache.kafka.common.serialization.*;
            import org.junit.jupiter.api.*;

            @WithOdradek(topics = @Topic(name = "orders"))
            class OrdersTest {
                @Test
                void storesOrders(@BootstrapServers String servers) throws Exception {
                    Map<String, Object> settings =
                            Map.of("bootstrap.servers", servers, "group.id", "g", "auto.offset.reset", "earliest");
                    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                            var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                        producer.send(new ProducerRecord<>("orders", "first")).get();
                        consumer.subscribe(List.of("orders"));
                        Assertions.assertEquals("first", consumer.poll(java.time.Duration.ofMinutes(1)).iterator().next().value());
                    }
                }
            }
            """;

    @TempDir static Path directory;
    private static Path home;
    private static Archive.Build build;

    @BeforeAll
    static void unpack() throws IOException {
        home = Archive.unpack(directory.resolve("with space"));
        build = Archive.buildOf(home);
    }

    @Test
    void checksumsCoverEveryFile() {
        List<String> others =
                Folders.files(Home.packages()).stream()
                        .filter(file -> !file.endsWith("SHA256SUMS"))
                        .map(file -> Home.packages().relativize(file) + ": OK")
                        .toList();

        assertThat(run("cd \"$RELEASE\"; LC_ALL=C sha256sum -c SHA256SUMS").lines())
                .containsExactlyInAnyOrderElementsOf(others);
    }

    @Test
    void isBuiltFromTheCommitUnderTest() {
        String head = run("'" + Home.checkout() + "/package/commit.sh'").strip();

        assertThat(build.commit())
                .as("the commit on which package/release.sh ran")
                .matches("\\p{XDigit}{12}")
                .isEqualTo(head);
    }

    /// The build itself fails if the SBOM lacks a jar. The notices list the SBOM's libraries.
    @Test
    void sbomListsOnlyWhatIsShipped() throws IOException {
        List<String> jars =
                Folders.files(home.resolve("libs")).stream()
                        .map(file -> file.getFileName().toString())
                        .toList();
        Stream<String> listed =
                Pattern.compile("(?m)^[\\w.-]+:([\\w.-]+):(\\S+) \\(")
                        .matcher(Files.readString(home.resolve("THIRD-PARTY-NOTICES")))
                        .results()
                        .map(match -> match.group(1) + "-" + match.group(2));

        assertThat(listed.filter(name -> jars.stream().noneMatch(jar -> jar.startsWith(name))))
                .as("only the console's script is no jar")
                .singleElement()
                .asString()
                .startsWith("preact-");
        assertThat(Home.packages().resolve("odradek-" + build.version() + ".cdx.json"))
                .content()
                .contains("CycloneDX", "pkg:maven/com.github.luben/zstd-jni@");
    }

    @Test
    void chartPackageRunsTheImageOfThisVersion() {
        String script = "helm template \"$RELEASE\"/odradek-chart-*.tgz";

        assertThat(run(CondaTools.HELM.require("helm"), script))
                .containsPattern("image: \"?odradek:" + Pattern.quote(build.version()));
    }

    @Test
    void imageBuildsFromTheArchiveAlone() {
        Debian.requireEngine();

        String out =
                run(
                        """
                        cd 'with space'
                        package/image.sh odradek-test/release:latest
                        docker load -i package/target/odradek-*-image.tar
                        node=$(docker run -d odradek-test/release:latest)
                        trap 'docker logs "$node"; docker rm -fv "$node"; docker rmi odradek-test/release:latest' EXIT
                        docker exec "$node" kafka-topics --bootstrap-server localhost:9092 --create --topic first
                        """);

        assertThat(out).contains("Created topic first.", "commit " + build.commit());
    }

    @Test
    void emptyMavenProjectUsesTheTestLibrary() throws IOException {
        Path repository = Home.packages().resolve("maven");
        Path tests = Files.createDirectories(directory.resolve("orders/src/test/java"));
        Files.writeString(tests.resolve("OrdersTest.java"), TEST);
        Files.writeString(
                directory.resolve("orders/pom.xml"),
                POM.formatted(repository.toUri(), build.version()));
        // The user's local repository may hold an installed copy of the library.
        String maven = "cd orders; mvn -B -ntp -C -Dmaven.repo.local=../downloads test";
        String passed = "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0";

        assertThat(run(maven)).contains(passed);
        assertThat(run(maven + " '-DargLine=" + PlatformsIT.NOT_LINUX + "'")).contains(passed);
        String jar = "\"$RELEASE\"/maven/dev/odradek/odradek-testing/*/*-";
        assertThat(run("\"$JAVA_HOME/bin/jar\" tf " + jar + "sources.jar"))
                .contains("/WithOdradek.java");
        assertThat(run("\"$JAVA_HOME/bin/jar\" tf " + jar + "javadoc.jar"))
                .contains("/WithOdradek.html");
    }

    private static String run(String script) {
        return run(Map.of(), script);
    }

    private static String run(Map<String, String> tools, String script) {
        var environment = new HashMap<>(tools);
        environment.put("RELEASE", Home.packages().toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        Child.Ended ended = Child.run(directory, environment, List.of("bash", "-ec", script));
        assertThat(ended.status()).as(ended::toString).isZero();
        return ended.out();
    }
}
