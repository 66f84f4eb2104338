package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node loses the log of one topic, and its controller forgets two others.
@Tag("long")
class OrphansIT {
    private final Path files = Home.work().resolve("orphans-files");
    private final Path bucket = files.resolve("bucket");
    private final Path metadata = files.resolve("metadata");

    @Test
    void orphansStayUntilTheOperatorRestoresOrDeletesThem() throws IOException {
        Folders.deleteTree(files);
        Files.createDirectories(bucket);
        var settings =
                LostCluster.settings(
                        Map.of(
                                "rsm.config.storage.root",
                                bucket.toString(),
                                "metadata.log.dir",
                                metadata.toString()));
        try (Node node = Node.create("orphans", settings)) {
            loseLogAndMetadata(node);
            tier(node, "lost", 2);

            assertThat(orphans(node, "--delete").status()).isEqualTo(2);
            Child.Ended listing = orphans(node);
            assertThat(listing.out().lines())
                    .as("%s", listing.lines())
                    .satisfiesExactly(
                            line ->
                                    assertThat(line)
                                            .contains(
                                                    "forgotten-0", "3 segments", "does not exist"),
                            line -> assertThat(line).contains("lost-0", "3 segments", "has lost"),
                            line -> assertThat(line).contains("wanted-0"),
                            line -> assertThat(line).contains("Nothing was deleted"));
            assertThat(segments("lost")).hasSize(5);

            Child.Ended restore = LostCluster.restore(node, node.bootstrap(), "--topic", "wanted");
            assertThat(restore.status()).as("%s", restore.lines()).isZero();
            Child.Ended deletion =
                    orphans(
                            node,
                            "--delete",
                            idOption("lost"),
                            idOption("forgotten"),
                            idOption("wanted"));

            assertThat(deletion.status()).as("%s", deletion.lines()).isZero();
            assertThat(deletion.out()).contains("deletion of 6 segments");
            var _ =
                    Await.until(
                            "the deletions",
                            () -> List.of(segments("lost").size(), segments("forgotten").size()),
                            List.of(2, 0)::equals);
            assertThat(LostCluster.read(node.bootstrap(), "wanted", 0)).hasSize(3);
            assertThat(LostCluster.read(node.bootstrap(), "lost", 0)).hasSize(3);
        }
    }

    private void loseLogAndMetadata(Node node) throws IOException {
        node.format(Kind.ODRADEK).start(Kind.ODRADEK);
        create(node, "lost");
        node.stop();
        Path backup = files.resolve("backup");
        for (Path file : Folders.walk(metadata)) {
            Files.copy(file, backup.resolve(metadata.relativize(file)));
        }
        node.start(Kind.ODRADEK);
        create(node, "forgotten");
        create(node, "wanted");
        node.stop();
        Folders.deleteTree(metadata);
        Files.move(backup, metadata);
        Folders.deleteTree(node.dataDirectory().resolve("lost-0"));
        node.start(Kind.ODRADEK);
    }

    private static void create(Node node, String topic) {
        new Topics(node.bootstrap()).create(topic, 1, LostCluster.TOPIC_CONFIGS);
        tier(node, topic, 3);
    }

    private static void tier(Node node, String topic, int segments) {
        LostCluster.write(node.bootstrap(), topic, 0, "key", segments + 1);
        LostCluster.awaitCopied(new Topics(node.bootstrap()), topic, 0, segments - 1);
    }

    private List<Path> segments(String topic) {
        return Folders.files(bucket).stream()
                .map(bucket::relativize)
                .filter(key -> key.toString().matches(topic + "-.*\\.log"))
                .toList();
    }

    private String idOption(String topic) {
        return "--topic-id="
                + segments(topic).getFirst().getName(0).toString().substring(topic.length() + 1);
    }

    private static Child.Ended orphans(Node node, String... options) {
        var command =
                new ArrayList<>(
                        List.of(
                                Home.checkout().resolve("bin/odradek-orphans.sh").toString(),
                                "--bootstrap-server",
                                node.bootstrap()));
        command.addAll(List.of(options));
        return Child.run(node.directory().resolve("orphans"), Map.of(), command);
    }
}
