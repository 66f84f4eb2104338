package dev.odradek.broker.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.groups.streams.AssignmentSpec;
import dev.odradek.groups.streams.SubtopologyTasks;
import dev.odradek.groups.streams.TaskAssignor;
import dev.odradek.groups.streams.TaskId;
import dev.odradek.groups.streams.TaskOffsets;
import dev.odradek.groups.streams.TaskSet;
import dev.odradek.groups.streams.TopologyDescriptionStore;
import dev.odradek.groups.streams.TopologyDescriptionStore.Failure;
import dev.odradek.groups.streams.TopologyDescriptionStore.Outcome;
import dev.odradek.groups.streams.TopologyDescriptionStore.Success;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionGlobalStore;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionNode;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionSubtopology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.example.UserStreamsPlugins;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests custom task assignors and topology description plug-ins.
class StreamsPluginsTest {
    private static final String BY_OFFSETS = UserStreamsPlugins.ByOffsets.class.getName();

    private final Plugins plugins = new Plugins();
    private final List<Outcome> outcomes = new ArrayList<>();

    @AfterEach
    void close() {
        plugins.close();
    }

    private static BrokerConfig config(String name, String value) {
        return BrokerConfig.of(
                Map.of(
                        "process.roles",
                        "broker",
                        "node.id",
                        "1",
                        "controller.quorum.voters",
                        "2@localhost:9093",
                        "controller.listener.names",
                        "CONTROLLER",
                        name,
                        value));
    }

    private List<TaskAssignor> assignors(String... names) {
        return plugins.taskAssignors(config("group.streams.assignors", String.join(",", names)));
    }

    private TopologyDescriptionStore store(String className) {
        return Objects.requireNonNull(
                plugins.topologyDescriptions(
                        config("group.streams.topology.description.plugin.class", className)));
    }

    private static TaskId task(int partition) {
        return new TaskId("0", partition);
    }

    /// Returns two threads of one process. Each has an offset for one task, and `b` may have
    /// standbys.
    private static AssignmentSpec spec(int ofA, int ofB, Set<TaskId> standbysOfB, String tag) {
        return new AssignmentSpec(
                Map.of("a", member(ofA, Set.of()), "b", member(ofB, standbysOfB)),
                Map.of("0", new SubtopologyTasks(3, true)),
                1,
                List.of(tag));
    }

    private static AssignmentSpec.Member member(int withOffset, Set<TaskId> standbys) {
        return new AssignmentSpec.Member(
                null,
                null,
                "p",
                Map.of("zone", "z"),
                new TaskSet(Set.of(), standbys, Set.of()),
                new TaskOffsets(Map.of(task(withOffset), 5L), Map.of()));
    }

    @Test
    void customAssignorReceivesTasksOffsetsAndTags() {
        List<TaskAssignor> assignors = assignors(BY_OFFSETS, "sticky");

        assertThat(assignors).extracting(TaskAssignor::name).containsExactly("offsets", "sticky");
        assertThat(assignors.getFirst().assign(spec(0, 1, Set.of(task(2)), "zone")))
                .isEqualTo(
                        Map.of(
                                "a", new TaskSet(Set.of(task(0)), Set.of(), Set.of()),
                                "b", new TaskSet(Set.of(task(1)), Set.of(task(2)), Set.of())));
    }

    @Test
    void failureAndInvalidAssignmentYieldNoAssignment() {
        TaskAssignor assignor = assignors(BY_OFFSETS).getFirst();

        assertThat(assignor.assign(spec(0, 1, Set.of(), "cell"))).as("throws").isNull();
        assertThat(assignor.assign(spec(0, 0, Set.of(), "zone"))).as("active twice").isNull();
        assertThat(assignor.assign(spec(0, 3, Set.of(), "zone"))).as("unknown task").isNull();
        assertThat(assignor.assign(spec(0, 1, Set.of(task(0)), "zone")))
                .as("twice in a process")
                .isNull();
        assertThat(
                        spec(0, 1, Set.of(), "zone")
                                .validationError(
                                        Map.of("c", new TaskSet(Set.of(), Set.of(), Set.of()))))
                .isEqualTo("the group has no member c");
    }

    @Test
    void unusableAssignorsPreventStartup() {
        assertThatThrownBy(() -> assignors("missing")).hasMessageContaining("not found");
        assertThatThrownBy(() -> assignors(UserStreamsPlugins.Reserved.class.getName()))
                .hasMessageContaining("reserved");
        assertThatThrownBy(() -> assignors(BY_OFFSETS, UserStreamsPlugins.Namesake.class.getName()))
                .hasMessageContaining("also named offsets");
    }

    @Test
    void kafkasInMemoryPluginReturnsWhatWasStored() {
        TopologyDescriptionStore store =
                store("org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin");
        var source =
                new TopologyDescriptionNode()
                        .name("in")
                        .nodeType(TopologyDescriptionStore.SOURCE)
                        .sourceTopics(List.of("b", "a"))
                        .successors(List.of("count"));
        var processor =
                new TopologyDescriptionNode()
                        .name("count")
                        .nodeType(TopologyDescriptionStore.PROCESSOR)
                        .stores(List.of("s"));
        var sink =
                new TopologyDescriptionNode()
                        .name("out")
                        .nodeType(TopologyDescriptionStore.SINK)
                        .sinkTopic("c");
        var sent =
                new TopologyDescription()
                        .subtopologies(
                                List.of(
                                        new TopologyDescriptionSubtopology()
                                                .subtopologyId("0")
                                                .nodes(List.of(source, processor, sink))))
                        .globalStores(
                                List.of(
                                        new TopologyDescriptionGlobalStore()
                                                .source(source)
                                                .processor(processor)));

        store.set("g", 2, sent, outcomes::add);
        store.get("g", 2, outcomes::add);
        store.delete("g", outcomes::add);
        store.get("g", 2, outcomes::add);

        // The request and the response have different classes with the same fields.
        assertThat(outcomes)
                .extracting(outcome -> String.valueOf(((Success) outcome).description()))
                .containsExactly("null", sent.toString(), "null", "null");
    }

    @Test
    void classifiesFailuresOfPlugin() {
        TopologyDescriptionStore store = store(UserStreamsPlugins.FailingStore.class.getName());

        for (String groupId : List.of("permanent", "transient", "throwing")) {
            store.set(groupId, 0, new TopologyDescription(), outcomes::add);
        }

        assertThat(outcomes)
                .containsExactly(
                        new Failure("too large", true),
                        new Failure("try later", false),
                        new Failure("Topology description plugin failed.", true));
    }
}
