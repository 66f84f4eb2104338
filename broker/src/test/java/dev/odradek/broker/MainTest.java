package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.NodeProcess.Exit;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests startup failures, each in a separate process.
class MainTest {
    @TempDir Path root;

    /// A node that runs out of threads after it has started some.
    static final class NoMoreThreads {
        private NoMoreThreads() {}

        public static void main(String[] args) {
            Main.start(
                    _ -> {
                        new Thread(NoMoreThreads::waitForever).start();
                        throw new OutOfMemoryError("unable to create native thread");
                    },
                    "",
                    (_, _) -> {});
        }

        private static void waitForever() {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void exitsWithAdviceWhenThreadsRunOutAtStartup() throws Exception {
        Exit exit = NodeProcess.run(root, NoMoreThreads.class);

        assertThat(exit.output())
                .contains("unable to create native thread; allow this process more threads");
        assertThat(exit.status()).isEqualTo(1);
    }

    @Test
    void brokerWithoutControllerClosesLogsBeforeExiting() throws Exception {
        var node =
                new RunningNode(root)
                        .with("process.roles", "broker")
                        .with("node.id", "2")
                        .with("listeners", "PLAINTEXT://127.0.0.1:0")
                        .with("controller.quorum.voters", "1@127.0.0.1:1")
                        .with("initial.broker.registration.timeout.ms", "100")
                        .format();

        Exit exit = NodeProcess.run(root, Main.class, root.resolve("server.properties").toString());

        assertThat(exit.output()).contains("Could not register with the controller within 100 ms");
        assertThat(exit.status()).isEqualTo(1);
        assertThat(node.directory.resolve(".kafka_cleanshutdown")).exists();
    }

    @Test
    void rejectsSecondControllerOnSameDirectory() throws Exception {
        try (var node =
                new RunningNode(root)
                        .with("process.roles", "controller")
                        .with("listeners", "CONTROLLER://127.0.0.1:0")
                        .format()
                        .start()) {
            Exit second =
                    NodeProcess.run(root, Main.class, root.resolve("server.properties").toString());

            assertThat(second.output())
                    .contains(node.directory + ": is locked by another process")
                    .contains("or change log.dirs");
            assertThat(second.status()).isEqualTo(1);
        }
    }

    @Test
    void rejectsSecondBrokerOnSameMetadataDirectory() throws Exception {
        Path metadata = root.resolve("metadata");
        try (var _ =
                new RunningNode(root)
                        .with("metadata.log.dir", metadata.toString())
                        .format()
                        .start()) {
            var _ =
                    new RunningNode(root)
                            .with("metadata.log.dir", metadata.toString())
                            .with("log.dirs", root.resolve("second").toString())
                            .format("--ignore-formatted");

            Exit second =
                    NodeProcess.run(root, Main.class, root.resolve("server.properties").toString());

            assertThat(second.output())
                    .contains(metadata + ": is locked by another process")
                    .contains("or change metadata.log.dir");
            assertThat(second.status()).isEqualTo(1);
        }
    }
}
