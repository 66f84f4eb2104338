package dev.odradek.compat.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Damages the first batch of a metadata log.
@Tag("long")
class DamagedMetadataIT {
    private static final String TOPIC = "orders";
    private static final int POSITION = 70;

    /// Node 1 began as the only voter, and the log that it loses has all later ones.
    @ParameterizedTest
    @EnumSource(names = {"ODRADEK", "KAFKA"})
    void voterFetchesItsLogAgainAndThenVotes(Node.Kind others) throws IOException {
        try (var cluster =
                Cluster.create(
                                "damaged-voter",
                                Shape.combined(3).with(Shape.Voters.JOINING),
                                Map.of())
                        .of(Node.Kind.ODRADEK, others, others)) {
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            Await.until(
                    "all controllers are voters", () -> topics.voters().equals(Set.of(1, 2, 3)));
            topics.create(TOPIC, 3, Map.of());
            Member voter = cluster.member(1).stop();

            flipBit(firstSegment(voter));
            voter.start();

            awaitLine(voter, "is complete again");
            topics.awaitInSync(TOPIC, Duration.ofMinutes(2));
            cluster.member(topics.activeController() == 2 ? 2 : 3).stop();
            new Topics(voter.node().bootstrap()).set(TOPIC, "retention.ms", "-1");
            assertThat(new Topics(voter.node().bootstrap()).names()).contains(TOPIC);
        }
    }

    @Test
    void runningSoleVoterRepairsItself() throws IOException {
        try (var cluster =
                Cluster.create(
                                "damaged-sole-voter",
                                Shape.combined(1),
                                Map.of("odradek.scrub.interval.ms", "500"))
                        .of(Node.Kind.ODRADEK)) {
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            topics.create(TOPIC, 1, Map.of());
            Member voter = cluster.member(1);

            flipBit(firstSegment(voter));

            awaitLine(voter, "Repaired the metadata");
            assertThat(Files.exists(firstSegment(voter))).isFalse();
            voter.kill().become(Node.Kind.KAFKA).start();
            assertThat(topics.names()).contains(TOPIC);
        }
    }

    private static Path firstSegment(Member member) {
        return member.node()
                .dataDirectory()
                .resolve("__cluster_metadata-0/00000000000000000000.log");
    }

    private static void flipBit(Path file) throws IOException {
        try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(POSITION);
            int value = bytes.read();
            bytes.seek(POSITION);
            bytes.write(value ^ 1);
        }
    }

    private static void awaitLine(Member member, String text) {
        member.node()
                .process()
                .awaitOutput(text, printed -> printed.contains(text), Duration.ofMinutes(2));
    }
}
