package dev.odradek.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MirrorStopTest extends TwoClusters {
    @Test
    void aPlannedStopCopiesTheRestWithoutACopier() {
        run().close();
        orders.end = 20;
        orders.partitions = 2;
        source.group("g").put("orders", consumed(15));
        assertThat(stopAsPlanned().topics()).containsExactly("orders");
        assertThat(target.topic("orders"))
                .extracting("end", "partitions", "configs")
                .containsExactly(20L, 2, Map.of());
        assertThat(target.group("g")).containsEntry("orders", copied(15));
    }

    @Test
    void aPlannedStopWaitsForConsumers() {
        run();
        source.group("g").put("orders", consumed(4));
        source.groupsWithMembers.add("g");
        assertFails("Group g has members on the source", Stage.COPYING);
    }

    @Test
    void aPlannedStopWaitsForProducers() {
        run();
        source.accepts = _ -> ++orders.end > 0;
        assertFails("orders-0 has moved", Stage.COPYING);
    }

    @Test
    void aPlannedStopWaitsForTransactions() {
        run();
        orders.openFrom = 3;
        assertFails("transaction", Stage.COPYING);
    }

    @Test
    void aPlannedStopListsWhatItAborted() {
        run();
        target.accepts =
                _ -> {
                    if (aborted.isEmpty() && state("orders").stage() == Stage.CLOSING) {
                        target.topic("orders").openFrom = 3;
                    }
                    return true;
                };
        stopAsPlanned();
        assertThat(aborted).extracting(UnfinishedTransaction::firstOffset).containsExactly(3L);
    }

    @Test
    void aPlannedStopRejectsATopicWithoutAMirror() {
        run().close();
        source.create("bills", 1);
        assertFails("bills: It has no mirror", Stage.COPYING);
    }

    @Test
    void aPlannedStopRejectsAHaltedMirror() {
        run().close();
        source.create("orders", 10);
        assertFails("has halted", Stage.HALTED);
    }

    @Test
    void aPlannedStopRejectsAGroupThatConsumedAheadOnTheTarget() {
        source.group("g").put("orders", consumed(4));
        run();
        target.group("g").put("orders", consumed(9));
        assertFails("would skip records. Reset it", Stage.COPYING);
    }

    @Test
    void aPlannedStopWarnsOfRecordsDeletedOnlyOnTheTarget() {
        orders.start = 2;
        run();
        target.topic("orders").start = 5;
        assertThat(stopAsPlanned().warnings())
                .singleElement()
                .asString()
                .contains(
                        "orders-0 starts at offset 5 on the target, but at 2",
                        "the target lacks the records");
    }

    @Test
    void aPlannedStopComparesTheRecords() {
        orders.start = 2;
        run();
        target.topic("orders").differentOffset = 3;
        assertFails("No mirror was stopped. Partition orders-0", Stage.COPYING);
        assertFails("'stop --now' for that topic, or delete it and copy it again", Stage.COPYING);
    }

    @Test
    void aPlannedStopKeepsCopyingIfAProducerStartsDuringItsComparison() {
        orders.start = 2;
        run().close();
        target.accepts =
                request -> {
                    if (request instanceof FetchRequest) {
                        source.accepts =
                                each -> !(each instanceof ListGroupsRequest) || ++orders.end > 0;
                    }
                    return true;
                };

        assertFails("orders-0 has moved", Stage.COPYING);
    }

    @Test
    void aPlannedStopReadsNoRecordsWhileAGroupHoldsItUp() {
        orders.start = 2;
        source.group("g").put("orders", consumed(4));
        run().close();
        target.group("g").put("orders", consumed(9));
        target.accepts =
                request ->
                        !(request instanceof FetchRequest fetch)
                                || fetch.topics().getFirst().partitions().getFirst().fetchOffset()
                                        > 2;

        assertFails("ahead on the target", Stage.COPYING);
    }

    @Test
    void aPlannedStopNamesATopicThatWasCreatedMeanwhile() {
        run().close();
        source.accepts =
                _ -> {
                    if (target.topic("orders").mirror() == null
                            && !source.topics.containsKey("bills")) {
                        source.create("bills", 1);
                    }
                    return true;
                };

        assertThat(messages(stopAsPlanned()))
                .singleElement()
                .asString()
                .startsWith("Topic bills was created on the source during the stop");
    }

    @Test
    void aPlannedStopKeepsAConcurrentHalt() {
        run().close();
        String halted = state("orders").halted("a gap").toString();
        target.accepts =
                request -> {
                    if (request instanceof IncrementalAlterConfigsRequest) {
                        target.topic("orders").configs.put(TopicMirror.CONFIG, halted);
                    }
                    return true;
                };
        assertFails("may no longer be copied. Mirror orders has halted: a gap", Stage.HALTED);
    }

    @Test
    void aWriteWhileClosingLeavesTheMirrorReadOnly() {
        run();
        source.accepts =
                _ -> {
                    orders.end = state("orders").stage() == Stage.CLOSING ? 11 : 10;
                    return true;
                };
        assertFails("closed at offset 10", Stage.CLOSING);
        assertFails("closed at offset 10", Stage.CLOSING);
    }

    @Test
    void aWriteAfterClosingIsReported() {
        run();
        source.accepts =
                _ -> {
                    orders.end = target.topic("orders").mirror() == null ? 11 : 10;
                    return true;
                };
        assertThatThrownBy(this::stopAsPlanned)
                .hasMessageContainingAll("writable, but may be incomplete", "orders-0");
        assertThatThrownBy(this::stopAsPlanned)
                .hasMessageContaining("orders-0 is already writable, but lacks records");
    }

    @Test
    void anInterruptedStopCanBeRepeated() {
        run();
        target.accepts = request -> !(request instanceof DescribeProducersRequest);
        assertFails("repeat the stop", Stage.CLOSING);
        target.accepts = _ -> true;
        assertThat(stopAsPlanned().topics()).containsExactly("orders");
        assertThat(stopAsPlanned().topics()).isEmpty();
        assertThat(stopAsPlanned().warnings()).singleElement().asString().contains("not verified");
    }

    @Test
    void aPlannedStopRejectsAnItemOfTopicsThatMatchesNothing() {
        run();
        assertThatThrownBy(() -> stopAsPlanned(Selection.of("orders,bils"), ALL))
                .hasMessageContainingAll("No mirror was stopped", "'bils' in --topics matches no");
        assertThat(state("orders").stage()).isEqualTo(Stage.COPYING);
    }

    @Test
    void aPlannedStopNamesExcludedTopics() {
        run().close();
        source.create("bills", 1);
        assertThat(messages(stopAsPlanned(allExcept("bills"), ALL)))
                .containsExactly("Topic bills is excluded, so it was neither compared nor stopped");
    }

    @Test
    void aPlannedStopAbortsAHangingTransactionOnlyOnceItIsWaived() {
        run();
        orders.openFrom = 3;
        target.topic("orders").openFrom = 3;
        assertFails("run 'odradek-mirror.sh unblock-groups --topics orders'. Risk", Stage.COPYING);
        unblock();
        target.topic("orders").alsoOpenFrom = 7;
        assertFails("only up to offset 7", Stage.COPYING);
        target.topic("orders").alsoOpenFrom = -1;
        assertThat(stopAsPlanned().topics()).containsExactly("orders");
        assertThat(aborted).extracting(UnfinishedTransaction::firstOffset).containsExactly(3L);
    }

    @Test
    void anImmediateStopNamesWhatMatchesNothingAndWhatHadHalted() {
        run();
        source.create("orders", 50);
        settle();
        var result = await(stop(Selection.of("orders,bils")).now(Selection.of("shop")));
        assertThat(result.topics()).containsExactly("orders");
        assertThat(messages(result))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("'bils' in --topics"),
                        line -> assertThat(line).startsWith("Topic orders had halted"),
                        line -> assertThat(line).startsWith("'shop' in --groups"));
    }

    @Test
    void anImmediateStopSucceedsWithoutCoordinators() {
        source.group("g").put("orders", consumed(4));
        run().close();
        target.accepts = request -> !(request instanceof FindCoordinatorRequest);
        var result = stopNow();
        assertThat(result.topics()).containsExactly("orders");
        assertThat(messages(result))
                .anyMatch(line -> line.startsWith("The age of the group offsets is unknown"))
                .anyMatch(line -> line.startsWith("Group offsets may expire early"))
                .anyMatch(line -> line.startsWith("A later stop cannot copy"));
    }

    @Test
    void anImmediateStopListsWhatItAborted() {
        run();
        source.accepts = _ -> false;
        target.topic("orders").openFrom = 3;

        target.accepts = request -> !(request instanceof WriteTxnMarkersRequest);
        loop.schedule(2_000, () -> target.accepts = _ -> true);
        stopNow();
        assertThat(aborted).extracting(UnfinishedTransaction::firstOffset).containsExactly(3L);
        assertThat(target.topic("orders").openFrom).isEqualTo(-1);
    }

    @Test
    void anOfflinePartitionDelaysOnlyItsTopic() {
        source.create("bills", 1);
        run();
        target.topic("bills").isOffline = true;
        assertThatThrownBy(this::stopNow).hasMessageContaining("bills");
        assertThat(target.topic("orders").mirror()).isNull();
    }

    @Test
    void stopsAThousandPartitionsWithFewRequests() {
        IntStream.range(0, 1_000).forEach(i -> source.create("t" + i, 0));
        run().close();
        settle();
        target.requests.clear();
        assertThat(stopNow().topics()).hasSize(1_001);
        assertThat(target.requests.lastIndexOf(ApiKey.PRODUCE)).as("until writable").isLessThan(16);
        assertThat(target.requests).hasSizeLessThan(30);
    }

    @Test
    void aPlannedStopIgnoresGroupsWithoutOffsets() {
        run();
        source.group("connect-cluster");
        source.groupsWithMembers.add("connect-cluster");
        assertThat(stopAsPlanned().topics()).containsExactly("orders");
    }

    @Test
    void theLastCheckOutlastsALeaderChangeOnTheSource() {
        source.group("g").put("orders", consumed(4));
        run().close();
        source.accepts =
                _ -> {
                    if (target.topic("orders").mirror() == null) {
                        source.accepts = _ -> true;
                        orders.end = 9;
                        source.offsets.clear();
                        loop.schedule(1_000, () -> orders.end = 10);
                        loop.schedule(2_000, () -> source.group("g").put("orders", consumed(4)));
                    }
                    return true;
                };
        assertThat(stopAsPlanned().topics()).containsExactly("orders");
    }

    @Test
    void findsMirrorsThatKafkaBrokersHide() {
        run();
        target.create("frozen", 0).configs.put("max.message.bytes", "0");
        target.kafkaBrokers.addAll(List.of(1, 2));
        assertThatThrownBy(this::stopNow).hasMessageContaining("Stop by hand");
        target.kafkaBrokers.remove(1);
        assertThat(stopNow().topics()).containsExactly("orders");
    }

    @Test
    void retriesABriefFailureSoon() {
        run().close();
        target.accepts = request -> !(request instanceof ProduceRequest);
        loop.schedule(30, () -> target.accepts = _ -> true);
        var stopped = stop().now(ALL);
        loop.runFor(100);
        assertThat(stopped).isCompleted();
    }

    private void assertFails(String reason, Stage stage) {
        assertThatThrownBy(this::stopAsPlanned).hasMessageContaining(reason);
        assertThat(state("orders").stage()).isEqualTo(stage);
    }
}
