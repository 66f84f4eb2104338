package dev.odradek.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.groups.GroupRound;
import dev.odradek.broker.mirror.groups.OffsetCopier;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.OffsetCommitRequest;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests groups whose offsets are moved back or deleted in the source. The offsets of `g` in
/// `orders` and `stock` are copied, and no copier runs.
class RewoundGroupsTest extends TwoClusters {
    @BeforeEach
    void mirror() {
        source.create("stock", 5);
        source.group("g").putAll(Map.of("orders", consumed(8), "stock", consumed(5)));
        run().close();
    }

    @Test
    void anImmediateStopLeavesTheRewoundOffset() {
        source.group("g").put("orders", consumed(2));
        assertThat(run().obstacles()).isEmpty();
        assertThat(stopNow().warnings()).isEmpty();
        assertThat(target.group("g")).isEqualTo(Map.of("orders", copied(2), "stock", copied(5)));
    }

    @Test
    void aPlannedStopCopiesARewindAndADeletion() {
        source.offsets.remove("g");
        source.group("g").put("orders", consumed(2));
        assertThat(stopAsPlanned().warnings()).isEmpty();
        assertThat(offset("orders")).isEqualTo(2);
        assertThat(offset("stock")).isEqualTo(-1);
    }

    @Test
    void aRepeatedStopCopiesARewindIntoAWritableTopic() {
        stopAsPlanned();
        source.group("g").put("orders", consumed(2));
        assertThat(messages(stopAsPlanned())).anyMatch(line -> line.startsWith("Group g had"));
        assertThat(target.group("g")).isEqualTo(Map.of("orders", copied(2), "stock", copied(5)));
    }

    @Test
    void aRewindDoesNotWaitForAHangingTransaction() {
        target.topic("stock").openFrom = 2;
        source.group("g").put("orders", consumed(9));
        run();
        source.group("g").put("orders", consumed(2));
        settle();
        assertThat(offset("orders")).isEqualTo(2);

        // The snapshot from before the rewind is still pending.
        target.topic("stock").openFrom = -1;
        target.accepts =
                _ -> {
                    assertThat(offset("orders")).isEqualTo(2);
                    return true;
                };
        settle();
    }

    @Test
    void anOldSnapshotDoesNotMoveBackWhatAnotherCopierHasCopied() {
        source.group("g").put("orders", consumed(10));
        run().close();
        var partition = new TopicPartition("orders", 0);
        var old =
                new GroupRound(
                        Map.of("g", Map.of(partition, consumed(8))),
                        Set.of(),
                        Map.of(partition, 10L));
        RemoteCluster from = source.connect();

        var outcome =
                await(
                        from.refresh()
                                .thenCompose(_ ->
                                        new OffsetCopier(from, target.connect(), old)
                                                .copyAll(ALL)));

        assertThat(outcome.overtaken()).containsExactly("g");
        assertThat(offset("orders")).isEqualTo(10);
    }

    @Test
    void removesTheOffsetsOfADeletedGroupUntilItCommitsAgain() {
        source.offsets.remove("g");
        run();
        assertThat(offset("orders")).isEqualTo(-1);
        source.group("g").put("orders", consumed(1));
        settle();
        assertThat(offset("orders")).isEqualTo(1);
    }

    @Test
    void keepsTheOffsetsOfAGroupThatTheSourceOnlyHides() {
        source.offsets.remove("g");
        source.groupErrors.put("g", ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertThat(run().obstacles()).anyMatch(line -> line.startsWith("Group g: Cannot read"));
        assertThat(offset("orders")).isEqualTo(8);
    }

    @Test
    void keepsTheOffsetsOfADeletedTopic() {
        run();
        source.topics.remove("stock");
        source.group("g").remove("stock");
        loop.runFor(45_000);
        assertThat(offset("stock")).isEqualTo(5);
    }

    /// Flink and the reset tool, for example, commit neither a leader epoch nor as a member.
    @Test
    void keepsAndNamesAGroupThatHasCommittedOnTheTargetWithoutAnEpoch() {
        target.group("g").put("orders", copied(9));
        source.group("g").put("stock", consumed(1));
        assertThat(run().obstacles()).anyMatch(line -> line.contains("ahead on the target"));
        loop.runFor(60_000);
        assertThat(messages(stopNow()))
                .singleElement()
                .asString()
                .contains("Group g", "orders-0 (offset 9)", "--reset-offsets");
        assertThat(target.group("g")).isEqualTo(Map.of("orders", copied(9), "stock", copied(5)));
    }

    @Test
    void keepsACommitThatOvertakesTheRewind() {
        source.group("g").put("orders", consumed(2));
        target.accepts =
                request -> {
                    if (request instanceof OffsetCommitRequest) {
                        target.group("g").put("orders", consumed(9));
                    }
                    return true;
                };
        run();
        assertThat(offset("orders")).isEqualTo(9);
    }

    @Test
    void adoptsAnUnmarkedOffsetThatEqualsTheSources() {
        target.group("g").put("orders", copied(8));
        run();
        loop.runFor(30_000);
        source.group("g").put("orders", consumed(2));
        settle();
        assertThat(offset("orders")).isEqualTo(2);
    }

    @Test
    void anImmediateStopWarnsIfTheCoordinatorRecordsNoOrigins() {
        target.recordsOrigins = false;
        source.group("g").put("orders", consumed(2));
        run();
        assertThat(messages(stopNow())).singleElement().asString().contains("rewound", ": g");
        assertThat(offset("orders")).isEqualTo(8);
    }

    private long offset(String topic) {
        return target.group("g").getOrDefault(topic, copied(-1)).offset();
    }
}
