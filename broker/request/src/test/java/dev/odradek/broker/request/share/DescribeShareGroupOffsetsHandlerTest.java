package dev.odradek.broker.request.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.ClusterTopics;
import dev.odradek.broker.coordinator.NoShareStates;
import dev.odradek.broker.coordinator.TestGroups;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.request.ScriptedCoordinator;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.DeleteShareGroupStateResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse.PartitionResult;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse.ReadStateSummaryResult;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Uses partitions of topic `t`. Only some have share state, and only some of those have a known
/// end offset.
class DescribeShareGroupOffsetsHandlerTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);

    /// Partitions 0 and 1 start at offset 10 and have 3 completed records after it. Partition 2 has
    /// no start offset, and partition 3 returns an error.
    private final class States implements ShareStates {
        private final ShareStates none = new NoShareStates();

        @Override
        public void summarize(
                ReadShareGroupStateSummaryRequest request,
                Consumer<ReadShareGroupStateSummaryResponse> then) {
            var topic = new ReadStateSummaryResult().topicId(TOPIC_ID);
            for (var partition : request.topics().getFirst().partitions()) {
                int index = partition.partition();
                summarized.add(index);
                topic.partitions()
                        .add(
                                new PartitionResult()
                                        .partition(index)
                                        .leaderEpoch(5)
                                        .startOffset(index == 2 ? -1 : 10)
                                        .deliveryCompleteCount(index == 2 ? -1 : 3)
                                        .errorCode(
                                                index == 3
                                                        ? ErrorCode.COORDINATOR_NOT_AVAILABLE.code()
                                                        : 0));
            }
            var response = new ReadShareGroupStateSummaryResponse();
            response.results().add(topic);
            then.accept(response);
        }

        @Override
        public void initialize(
                InitializeShareGroupStateRequest request,
                Consumer<InitializeShareGroupStateResponse> then) {
            none.initialize(request, then);
        }

        @Override
        public void read(
                ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> then) {
            none.read(request, then);
        }

        @Override
        public void write(
                WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> then) {
            none.write(request, then);
        }

        @Override
        public void delete(
                DeleteShareGroupStateRequest request,
                Consumer<DeleteShareGroupStateResponse> then) {
            none.delete(request, then);
        }
    }

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(3));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final ClusterTopics topics =
            new ClusterTopics() {
                @Override
                public @Nullable String nameOf(Uuid topicId) {
                    return topicId.equals(TOPIC_ID) ? "t" : null;
                }

                @Override
                public Uuid idOf(String name) {
                    return name.equals("t") ? TOPIC_ID : Uuid.ZERO;
                }

                @Override
                public boolean hasPartition(String name, int partition) {
                    return name.equals("t") && partition >= 0 && partition < 4;
                }
            };
    private final List<Integer> summarized = new ArrayList<>();
    private boolean isEnabled = true;

    private DescribeShareGroupOffsetsResponseGroup describe(
            @Nullable List<DescribeShareGroupOffsetsRequestTopic> requested) {
        var handler =
                new DescribeShareGroupOffsetsHandler(
                        TestGroups.open(ScriptedCoordinator.config(Map.of()), clock, tasks, 3),
                        topics,
                        new States(),
                        (partitions, then) -> {
                            var ends = new HashMap<TopicPartition, OffsetQuery>();
                            for (TopicPartition each : partitions) {
                                ends.put(
                                        each,
                                        each.partition() == 0
                                                ? new OffsetQuery.Found(100, -1, 5)
                                                : new OffsetQuery.Failed(
                                                        ErrorCode.LEADER_NOT_AVAILABLE));
                            }
                            then.accept(ends);
                        },
                        () -> isEnabled);
        var request = new DescribeShareGroupOffsetsRequest();
        request.groups()
                .add(new DescribeShareGroupOffsetsRequestGroup().groupId("g").topics(requested));
        return connection.call(handler, 1, request).groups().getFirst();
    }

    private static DescribeShareGroupOffsetsRequestTopic topic(String name, Integer... partitions) {
        return new DescribeShareGroupOffsetsRequestTopic()
                .topicName(name)
                .partitions(List.of(partitions));
    }

    @Test
    void lagCountsUncompletedRecordsUpToEndOffset() {
        var group = describe(List.of(topic("t", 0, 1, 2, 3), topic("ghost", 0)));

        assertThat(group.topics().getFirst().partitions())
                .extracting(
                        p -> p.startOffset() + " " + p.lag() + " " + ErrorCode.of(p.errorCode()))
                .containsExactly(
                        "10 87 NONE", "0 -1 LEADER_NOT_AVAILABLE", "-1 -1 NONE", "-1 -1 NONE");
        assertThat(group.topics().getLast().partitions())
                .extracting(p -> p.startOffset() + " " + ErrorCode.of(p.errorCode()))
                .containsExactly("-1 NONE");
    }

    @Test
    void queriesShareCoordinatorOncePerExistingPartition() {
        var group = describe(List.of(topic("t", 0, 0, 4, -1), topic("t", 0)));

        assertThat(summarized).containsExactly(0);
        assertThat(group.topics())
                .extracting(each -> each.partitions().stream().map(p -> p.startOffset()).toList())
                .containsExactly(List.of(10L, 10L, -1L, -1L), List.of(10L));
    }

    @Test
    void describingAllPartitionsRequiresGroupCoordinator() {
        assertThat(ErrorCode.of(describe(null).errorCode())).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void returnsUnsupportedVersionIfShareGroupsAreDisabled() {
        isEnabled = false;

        assertThat(ErrorCode.of(describe(null).errorCode()))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }
}
