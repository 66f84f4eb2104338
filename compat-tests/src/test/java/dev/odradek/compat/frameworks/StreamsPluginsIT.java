package dev.odradek.compat.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;

/// Runs a Kafka Streams application as a static member, on a node with a custom task assignor and a
/// topology description plug-in. Kafka's jars contain a class of each kind.
class StreamsPluginsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String GROUP = "counter";
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "group.streams.assignors",
                            "sticky,org.apache.kafka.coordinator.group.streams.assignor.MockAssignor",
                    "group.streams.topology.description.plugin.class",
                            "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin",
                    "group.streams.initial.rebalance.delay.ms", "0",
                    "group.streams.assignment.interval.ms", "0",
                    "group.streams.min.heartbeat.interval.ms", "100",
                    "group.streams.heartbeat.interval.ms", "100");

    @Test
    void staticMemberRunsWithCustomAssignorAndDescribesItsTopology()
            throws ExecutionException, InterruptedException {
        try (Node node = Node.create("streams-plugins", SETTINGS)) {
            node.format(KIND).start(KIND);
            new Topics(node.bootstrap()).create("words", 2, Map.of());
            assertThat(selectAssignor(node, "missing").output()).contains("[sticky, mock]");
            selectAssignor(node, "mock").succeeded();

            StreamsGroupDescription first = runOnce(node);
            StreamsGroupDescription second = runOnce(node);

            assertThat(second.groupEpoch())
                    .as("the restart causes no rebalance")
                    .isEqualTo(first.groupEpoch());
            assertThat(second.members())
                    .singleElement()
                    .satisfies(member -> {
                        assertThat(member.memberId())
                                .isNotEqualTo(first.members().iterator().next().memberId());
                        assertThat(member.assignment().activeTasks().getFirst().partitions())
                                .containsExactly(0, 1);
                    });
            assertThat(describe(node, "--state", "--verbose").succeeded())
                    .contains("ASSIGNOR", "mock");
        }
    }

    /// Runs the application until it has its tasks and the tool shows its topology.
    private static StreamsGroupDescription runOnce(Node node)
            throws ExecutionException, InterruptedException {
        try (var admin = Clients.of(node.bootstrap()).admin();
                var application = counter(node)) {
            application.start();

            String topology =
                    Await.within(TIMEOUT)
                            .showing(application::state)
                            .until(
                                    "a topology and an active task",
                                    () -> describe(node, "--topology").output(),
                                    output ->
                                            output.contains("Source: input")
                                                    && hasActiveTask(application));
            assertThat(topology).contains("words", "counts");
            return Objects.requireNonNull(
                    admin.describeStreamsGroups(List.of(GROUP)).all().get().get(GROUP));
        }
    }

    private static StockTool.Result selectAssignor(Node node, String name) {
        return StockTool.run(
                "configs",
                "--bootstrap-server",
                node.bootstrap(),
                "--alter",
                "--group",
                GROUP,
                "--add-config",
                "streams.assignor.name=" + name);
    }

    private static StockTool.Result describe(Node node, String... options) {
        var arguments =
                new ArrayList<>(
                        List.of(
                                "--bootstrap-server",
                                node.bootstrap(),
                                "--describe",
                                "--group",
                                GROUP));
        arguments.addAll(List.of(options));
        return StockTool.run("streams-groups", "", arguments);
    }

    /// The store is persistent, so the process ID is kept in the state directory.
    private static KafkaStreams counter(Node node) {
        var builder = new StreamsBuilder();
        builder.stream("words", Consumed.with(Serdes.String(), Serdes.String()).withName("input"))
                .groupByKey()
                .count(Materialized.as("counts"));
        var settings = new Properties();
        settings.put("bootstrap.servers", node.bootstrap());
        settings.put("application.id", GROUP);
        settings.put("group.protocol", "streams");
        settings.put("group.instance.id", "instance");
        settings.put("state.dir", node.directory().resolve("state").toString());
        return new KafkaStreams(builder.build(), settings);
    }

    private static boolean hasActiveTask(KafkaStreams application) {
        return application.metadataForLocalThreads().stream()
                .anyMatch(thread -> !thread.activeTasks().isEmpty());
    }
}
