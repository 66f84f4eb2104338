package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/install.md` for a clone and for the archive. `PackageIT`
/// runs those for the Debian package, which need a container.
@Tag("long")
class InstallPageIT {
    private static final String CLONE = "Build from a clone";
    private static final String ARCHIVE = "Install the archive";
    private static final String TRY = "Try a single node";

    @Test
    void runsFromACloneAndFromTheArchive() throws IOException {
        Page page =
                Page.read("operating/install.md")
                        .expecting("kafka-topics.sh --version", "prints \"4.4\"")
                        .expecting("--create --topic first", "prints \"Created topic first.\"");
        assertThat(page.headings())
                .containsExactly(
                        CLONE,
                        ARCHIVE,
                        TRY,
                        "Install the Debian package",
                        "Start the service",
                        "Remove the package");
        Path opt = Home.work().resolve("install-page");
        Folders.deleteTree(opt);
        Files.createDirectories(opt);
        String broker = "127.0.0.1:" + Ports.free();
        try (var machine =
                Machine.start(opt, Map.of("JAVA_HOME", System.getProperty("java.home")))) {
            machine.succeeds("cd " + Home.checkout());
            page.blocks(CLONE).forEach(block -> Page.follow(block, machine));

            machine.succeeds("cd package/target");
            for (String block : page.blocks(ARCHIVE)) {
                Page.follow(block.replace("/opt", opt.toString()), machine);
            }
            Path config = opt.resolve("odradek/config/server.properties");
            Files.writeString(
                    config,
                    Files.readString(config)
                            .replaceAll("(localhost)?:9092", broker)
                            .replaceAll("(localhost)?:9093", "127.0.0.1:" + Ports.free())
                            .replace("=/tmp/", "=" + opt + "/"));
            for (String block : page.blocks(TRY)) {
                Page.follow(
                        block.replace("/opt", opt.toString()).replace("localhost:9092", broker),
                        machine);
            }

            machine.succeeds("while pgrep -f kafka.Kafka; do sleep 0.1; done");
            assertThat(opt.resolve("kraft-combined-logs/first-0")).isDirectory();
            assertThat(opt.resolve("kraft-combined-logs/.kafka_cleanshutdown")).exists();
        }
    }
}
