package dev.odradek.compat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.ClusterTranscript;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.harness.Transcript;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs Apache Kafka's cluster tools against three nodes, and compares their output with the
/// transcripts in `cluster-transcripts/`.
@Tag("long")
class ClusterToolsIT {
    private static final int MAX_SHELL_STARTS = 20;
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path TRANSCRIPTS = Transcript.folder("cluster-transcripts");

    @Test
    void outputMatchesThreeNodeKafkaCluster() throws IOException {
        try (var cluster = Cluster.create("cluster-tools", Shape.combined(3), Map.of()).of(KIND)) {
            cluster.format().start();
            var transcript = ClusterTranscript.of(cluster);
            transcript.replay(TRANSCRIPTS.resolve("1-whole.txt"));
            checkApiVersions(cluster);
            verifyReplicas(cluster);
            checkMetadataShell(cluster.member(1));
            removeAndAddVoter(cluster);
            cluster.member(3).stop();
            transcript.replay(TRANSCRIPTS.resolve("2-without-node-3.txt"));
        }
    }

    /// Removes and re-adds the active controller, which must first hand over leadership.
    private static void removeAndAddVoter(Cluster cluster) throws IOException {
        Member voter = cluster.member(new Topics(cluster.bootstrap()).activeController());
        String directory = directoryId(voter);
        String voterDescription = " controller " + voter.id() + " with directory id " + directory;
        String removed =
                StockTool.run(
                                "metadata-quorum",
                                "--bootstrap-server",
                                cluster.bootstrap(),
                                "remove-controller",
                                "--controller-id",
                                Integer.toString(voter.id()),
                                "--controller-directory-id",
                                directory)
                        .succeeded();
        assertThat(removed).contains("Removed KRaft" + voterDescription);
        awaitSuccessor(cluster, voter);
        String added =
                StockTool.run(
                                "metadata-quorum",
                                "--bootstrap-controller",
                                cluster.bootstrapControllers(),
                                "--command-config",
                                voter.node().propertiesFile().toString(),
                                "add-controller")
                        .succeeded();
        assertThat(added).contains("Added" + voterDescription).contains(voter.controllerAddress());
    }

    /// Waits until the former voter observes a new leader. Only then can it be added again.
    private static void awaitSuccessor(Cluster cluster, Member former) {
        var topics = new Topics(cluster.bootstrap());
        Await.within(TIMEOUT)
                .until("the removed voter is an observer", () -> topics.isObserver(former.id()));
    }

    private static String directoryId(Member member) throws IOException {
        var properties = new Properties();
        try (var reader =
                Files.newBufferedReader(member.node().dataDirectory().resolve("meta.properties"))) {
            properties.load(reader);
        }
        return properties.getProperty("directory.id");
    }

    private static void checkApiVersions(Cluster cluster) {
        String printed =
                StockTool.run("broker-api-versions", "--bootstrap-server", cluster.bootstrap())
                        .succeeded();
        assertThat(printed.lines().filter(line -> line.endsWith(" -> (")))
                .as("nodes")
                .hasSize(cluster.members().size());
        assertThat(printed).contains("ApiVersions(18): ").doesNotContain("ERROR");
    }

    private static void verifyReplicas(Cluster cluster) {
        List<String> arguments =
                List.of(
                        "--broker-list",
                        cluster.bootstrap(),
                        "--topics-include",
                        "placed",
                        "--report-interval-ms",
                        "200");
        try (Child tool =
                StockTool.start(cluster.member(1).node(), "replica-verification", arguments)) {
            tool.awaitOutput("no lag", out -> out.contains("max lag is 0 for"), TIMEOUT);
        }
    }

    /// The shell needs files that no node is using, so it gets a copy. It may run its command
    /// before it has read the whole log, so it is restarted until the topic appears.
    private static void checkMetadataShell(Member member) throws IOException {
        String segment = "00000000000000000000.log";
        Path copy = member.node().directory().resolve(segment);
        Path log = member.node().dataDirectory().resolve("__cluster_metadata-0");
        Files.copy(log.resolve(segment), copy);
        String printed = "";
        for (int i = 0; i < MAX_SHELL_STARTS && !printed.contains("placed"); i++) {
            printed =
                    StockTool.runProcess(
                                    member.node(),
                                    "metadata-shell",
                                    List.of(
                                            "--snapshot",
                                            copy.toString(),
                                            "ls",
                                            "/image/topics/byName"))
                            .succeeded();
        }
        assertThat(printed).contains("placed");
    }
}
