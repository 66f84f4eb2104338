package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.AccessMode;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;

/// Tests the archive and the Debian package in a container that has only a JDK and a minimal
/// Debian, without Maven or a network.
@Tag("long")
class PackageIT {
    private static final String PACKAGES = "/packages";

    /// Starts a node without a properties file, and writes and reads a record.
    private static final String QUICK_START =
            """
            set -e
            bin/kafka-server-start.sh -daemon --quick-start
            bin/kafka-topics.sh --bootstrap-server 127.0.0.1:9092 --create --topic first
            echo hello | bin/kafka-console-producer.sh --bootstrap-server 127.0.0.1:9092 --topic first
            bin/kafka-console-consumer.sh --bootstrap-server 127.0.0.1:9092 --topic first \\
              --from-beginning --max-messages 1
            bin/kafka-server-stop.sh
            """;

    @Test
    void installsTheArchiveInAPathWithASpace() throws Exception {
        try (GenericContainer<?> machine = machine()) {
            machine.start();
            String commands = commands("Install the archive") + commands("Try a single node");
            run(machine, "mkdir '/a box'");
            String outcome = run(machine, commands.replace("/opt", "'/a box'"));

            assertThat(outcome).endsWith("Created topic first.\n");
        }
    }

    /// Runs like a restricted service: a read-only installation, no home directory and a minimal
    /// environment.
    @Test
    void runsFromAReadOnlyArchive() throws Exception {
        String own =
                "Using /tmp/odradek-65534/data because /a box/odradek-VERSION is not writable\n";
        try (GenericContainer<?> machine = machine()) {
            machine.start();
            run(machine, "mkdir '/a box' && tar xzf /packages/odradek-[0-9]*.tgz -C '/a box'");
            run(machine, "ln -s '/a box'/odradek-* /usr/local/odradek");
            String outcome =
                    run(
                            machine,
                            "cd /usr/local/odradek && exec setpriv --reuid=65534 --regid=65534"
                                    + " --clear-groups env -i PATH=/usr/bin:/bin"
                                    + " JAVA_HOME=\"$JAVA_HOME\" bash -c '"
                                    + QUICK_START
                                    + "'");

            assertThat(outcome.replaceFirst("(?<=/a box/odradek-)\\S+", "VERSION"))
                    .isEqualTo(own + "Created topic first.\nhello\n");
        }
    }

    @Test
    void debianPackageKeepsRecordsAcrossUpgradeAndRemoval() throws Exception {
        String start = "runuser -u odradek -- env LOG_DIR=/var/log/odradek " + execStart();
        String daemon = start.replace("start.sh ", "start.sh -daemon ");
        String consume =
                "kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic first"
                        + " --from-beginning --max-messages 1";
        try (GenericContainer<?> machine = machine()) {
            machine.start();
            run(machine, commands("Install the Debian package"));
            // The container has no systemd.
            run(
                    machine,
                    commands("Start the service")
                            .replace("systemctl enable --now odradek", daemon));
            run(
                    machine,
                    "echo hello | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic"
                            + " first");
            EveryCommand.assertAllRan(run(machine, EveryCommand.script("localhost:9092", 19093)));
            run(machine, "echo '# mine' >>/etc/odradek/server.properties");

            run(
                    machine,
                    "dpkg-deb -R /packages/*.deb /tmp/next && sed -i 's/^Version: .*/&.1/'"
                            + " /tmp/next/DEBIAN/control && dpkg-deb -Znone -b /tmp/next /tmp/next.deb");
            assertThat(run(machine, "dpkg -i /tmp/next.deb"))
                    .contains("A running node keeps the old version");
            assertThat(run(machine, consume)).isEqualTo("hello\n");
            run(machine, "kafka-server-stop.sh && while pgrep -f kafka.Kafka; do sleep 0.1; done");
            run(machine, daemon);
            assertThat(run(machine, consume)).isEqualTo("hello\n");

            run(machine, "kafka-server-stop.sh");
            assertThat(run(machine, commands("Remove the package")))
                    .contains("remains in /var/lib/odradek");
            assertThat(run(machine, "ls -d /usr/lib/odradek /usr/bin/kafka-* || true")).isEmpty();
            assertThat(run(machine, "ls /var/lib/odradek/data")).contains("first-0");
            assertThat(run(machine, "tail -n 1 /etc/odradek/server.properties"))
                    .isEqualTo("# mine\n");
        }
    }

    /// Returns the commands below a heading of the installation page, as a script that runs in the
    /// directory of the packages.
    private static String commands(String heading) throws IOException {
        return "set -e; cd %s\n%s"
                .formatted(
                        PACKAGES,
                        String.join("", Page.read("operating/install.md").blocks(heading)));
    }

    /// Returns the unit's start command.
    private static String execStart() throws IOException {
        Path unit = Home.checkout().resolve("package/debian/odradek.service");
        return Files.readString(unit)
                .lines()
                .filter(line -> line.startsWith("ExecStart="))
                .map(line -> line.substring("ExecStart=".length()))
                .findFirst()
                .orElseThrow();
    }

    /// Returns a container with its own network, so that the manual's ports can be used unchanged.
    private static GenericContainer<?> machine() {
        return Debian.container(Debian.bind(Home.packages(), PACKAGES, AccessMode.ro))
                .withNetworkMode("none")
                .withCommand("sleep", "infinity");
    }

    private static String run(GenericContainer<?> machine, String command)
            throws IOException, InterruptedException {
        ExecResult result = machine.execInContainer("bash", "-c", command);
        assertThat(result.getExitCode())
                .as(() -> command + "\n" + result.getStdout() + result.getStderr())
                .isZero();
        return result.getStdout();
    }
}
