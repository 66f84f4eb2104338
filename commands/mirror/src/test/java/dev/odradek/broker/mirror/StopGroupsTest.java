package dev.odradek.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a stop does with each kind of difference between groups. The topics `orders` and
/// `stock` are mirrored, and so are the offsets of `shop` and `warehouse` in `orders`.
class StopGroupsTest extends TwoClusters {
    private static final Selection ORDERS = Selection.of("orders");
    private static final Selection SHOP = Selection.of("shop");

    @BeforeEach
    void mirror() {
        source.create("stock", 5);
        source.group("shop").put("orders", consumed(10));
        source.group("warehouse").put("orders", consumed(5));
        run().close();
    }

    @Test
    void equalClustersCauseNoWarning() {
        assertThat(stopAsPlanned().warnings()).isEmpty();
    }

    @Test
    void namesAGroupOutsideTheSelectionAndLeavesItAlone() {
        source.group("warehouse").put("orders", consumed(7));

        var result = stopAsPlanned(ALL, SHOP);

        assertThat(messages(result))
                .singleElement()
                .asString()
                .contains("warehouse is outside --groups", "orders-0 (source 7, target 5)");
        assertThat(result.warnings().getFirst().partitions())
                .containsExactly(new TopicPartition("orders", 0));
        assertThat(target.group("warehouse")).containsEntry("orders", copied(5));
    }

    @Test
    void anExclusionAcceptsAGroupThatIsAheadAndStillNamesIt() {
        target.group("warehouse").put("orders", consumed(9));
        assertFails(ALL, "or exclude it with --exclude-groups");
        assertThat(messages(stopAsPlanned(ALL, allExcept("warehouse"))))
                .singleElement()
                .asString()
                .contains("warehouse is excluded, and is ahead on the target");
    }

    @Test
    void namesOffsetsThatOnlyTheTargetHas() {
        target.group("trial").put("stock", consumed(3));
        target.group("shop").put("stock", consumed(2));
        assertThat(messages(stopAsPlanned()))
                .containsExactly(
                        "Group shop has offsets only on the target: stock-0 (source none, target 2)",
                        "Group trial has offsets only on the target: stock-0 (source none, target 3)");
    }

    @Test
    void keepsAndNamesTheMetadataOfAConsumerOnTheTarget() {
        var own = new Committed(10, "own", 3);
        target.group("shop").put("orders", own);
        assertThat(messages(stopAsPlanned())).singleElement().asString().contains("metadata");
        assertThat(target.group("shop")).containsEntry("orders", own);
    }

    @Test
    void namesActiveGroupsThatDoNotBlockTheStop() {
        source.group("new");
        source.protocolTypes.put("new", "streams");
        source.groupsWithMembers.addAll(List.of("warehouse", "new"));
        assertThat(messages(stopAsPlanned(ALL, allExcept("warehouse"))))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("Group new has members"),
                        line -> assertThat(line).startsWith("Group warehouse still has members"));
    }

    @Test
    void namesTheOtherTopicsOfASelectedGroup() {
        source.group("shop").put("stock", consumed(1));
        assertThat(messages(stopAsPlanned(ORDERS, SHOP)))
                .singleElement()
                .asString()
                .contains("shop also reads topics that this stop omits", "stock");
    }

    @Test
    void anUnreadableGroupFailsTheStopUnlessItIsExcluded() {
        source.groupErrors.put("warehouse", ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertFails(ALL, "exclude the group with --exclude-groups");
        target.group("private");
        target.groupErrors.put("private", ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertThat(messages(stopAsPlanned(ALL, allExcept("warehouse"))))
                .satisfiesExactly(
                        line -> assertThat(line).contains("private was not compared", "target"),
                        line -> assertThat(line).contains("warehouse was not compared", "source"));
    }

    @Test
    void aMistypedGroupFailsTheStopOnlyIfAGroupIsLeftBehind() {
        Selection mistyped = Selection.of("shop,warehose");
        source.group("warehouse").put("orders", consumed(7));
        assertFails(mistyped, "'warehose' in --groups matches no group");
        target.group("warehouse").put("orders", copied(7));
        assertThat(messages(stopAsPlanned(ALL, mistyped)))
                .containsExactly(
                        "'warehose' in --groups matches no group that the user may describe");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartsTheRetentionOfUnchangedOffsets(boolean isPlanned) {
        target.group("shop").put("orders", consumed(10));
        target.committedMs.clear();
        var _ = isPlanned ? stopAsPlanned() : stopNow();
        assertThat(target.committedMs).containsKeys("shop", "warehouse");
        assertThat(target.group("shop")).containsEntry("orders", consumed(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {".*", "stock", "orders"})
    void copiesAGroupThatHasReadOnInAStoppedTopic(String topics) {
        stopOrdersAndReadOn(8);
        target.topic("orders").end = 30;
        assertThat(messages(stopAsPlanned(Selection.of(topics), ALL)))
                .anyMatch(line -> line.startsWith("Group warehouse had read on"))
                .noneMatch(line -> line.contains("is behind"));
        assertThat(target.group("warehouse")).containsEntry("orders", copied(8));
    }

    @Test
    void copiesAGroupIntoATopicThatWasStoppedAtOnce() {
        await(stop(ORDERS).now(ALL));
        source.group("warehouse").put("orders", consumed(8));
        stopAsPlanned();
        assertThat(target.group("warehouse")).containsEntry("orders", copied(8));
    }

    @Test
    void copiesALateGroupAgainAfterItHasReadOnAgain() {
        stopOrdersAndReadOn(7);
        stopAsPlanned();
        source.group("warehouse").put("orders", consumed(9));
        stopAsPlanned();
        assertThat(target.group("warehouse")).containsEntry("orders", copied(9));
    }

    @Test
    void keepsAResetOnTheTargetAfterTheStop() {
        stopAsPlanned(ORDERS, ALL);
        target.group("shop").put("orders", copied(2));
        assertThat(messages(stopAsPlanned()))
                .anyMatch(line -> line.matches("Group shop is behind .* set on the target.*"));
        assertThat(target.group("shop")).containsEntry("orders", copied(2));
    }

    @Test
    void onlyNamesALateGroupThatHasHadMembersOnTheTarget() {
        stopOrdersAndReadOn(8);
        target.protocolTypes.put("warehouse", "consumer");
        assertOnlyNamed("has also been used on the target");
    }

    @Test
    void onlyNamesALateGroupThatHasCommittedOnTheTarget() {
        stopOrdersAndReadOn(8);
        target.group("warehouse").put("orders", consumed(5));
        assertOnlyNamed("has also been used on the target");
    }

    @Test
    void onlyNamesALateOffsetBeyondTheCopyAlthoughTheTargetIsLongEnough() {
        stopOrdersAndReadOn(12);
        orders.end = 15;
        target.topic("orders").end = 30;
        assertThat(assertOnlyNamed("the copy of orders-0 ended at offset 10"))
                .contains(
                        "Topic orders has records on the source that were not copied before it became writable: orders-0 from offset 10");
    }

    @Test
    void onlyNamesALateGroupWhoseOutputMayBeMissing() {
        stopAsPlanned();
        source.group("warehouse").put("orders", consumed(8));
        source.topic("stock").end = 6;
        target.topic("stock").end = 9;
        assertOnlyNamed("lacks records of stock-0, which may be its output");
    }

    @Test
    void onlyNamesALateGroupIfTheEndOfTheCopyIsUnknown() {
        stopOrdersAndReadOn(8);
        target.notes.clear();
        assertOnlyNamed("it is not recorded up to which offset orders-0 is a copy");
    }

    @Test
    void onlyNamesALateGroupOfARecreatedTopic() {
        stopOrdersAndReadOn(8);
        source.create("orders", 10);
        assertOnlyNamed("it is not recorded");
    }

    @Test
    void onlyNamesALateGroupOfATruncatedTopic() {
        stopOrdersAndReadOn(8);
        orders.end = 9;
        assertOnlyNamed("the source has lost records of orders-0");
    }

    @Test
    void namesAGroupThatHasMovedAheadInAStoppedTopic() {
        stopAsPlanned(ORDERS, ALL);
        target.group("warehouse").put("orders", consumed(9));
        target.groupsWithMembers.addAll(List.of("warehouse", "shop"));
        assertThat(messages(stopAsPlanned()))
                .contains("Group warehouse is ahead on the target: orders-0 (source 5, target 9)");
    }

    @Test
    void copiesTheStartOffsetsOfAnIdleShareGroup() {
        source.shareGroup("queue").put("orders", new Committed(6, "", -1));
        source.groupsWithMembers.add("queue");
        assertFails(ALL, "Group queue has members on the source");
        source.groupsWithMembers.clear();

        assertThat(messages(stopAsPlanned()))
                .singleElement()
                .asString()
                .contains("queue is a share group", "delivered again");

        assertThat(target.protocolTypes).isEqualTo(Map.of("queue", "share"));
        assertThat(target.group("queue")).containsEntry("orders", new Committed(6, "", -1));
    }

    @Test
    void aShareGroupThatTheTargetRejectsMustBeExcluded() {
        source.shareGroup("queue").put("orders", new Committed(6, "", -1));
        target.groupErrors.put("queue", ErrorCode.UNSUPPORTED_VERSION);
        assertFails(ALL, "Group queue: Cannot read its offsets on the target");
        assertThat(messages(stopAsPlanned(ALL, allExcept("queue"))))
                .singleElement()
                .asString()
                .contains("queue is excluded", "orders-0 (source 6, target none)");
    }

    @Test
    void namesEachOfManyGroupsWithFewRequestsToTheTarget() {
        IntStream.range(0, 10_000).forEach(i -> source.group("g" + i).put("orders", consumed(1)));
        target.requests.clear();
        assertThat(stopAsPlanned(ALL, SHOP).warnings()).hasSize(10_000);
        assertThat(target.requests).hasSizeLessThan(150);
    }

    private void stopOrdersAndReadOn(long offset) {
        assertThat(stopAsPlanned(ORDERS, SHOP).warnings()).isEmpty();
        source.group("warehouse").put("orders", consumed(offset));
    }

    private List<String> assertOnlyNamed(String reason) {
        List<String> messages = messages(stopAsPlanned());
        assertThat(messages)
                .filteredOn(line -> line.startsWith("Group warehouse"))
                .singleElement()
                .asString()
                .contains("is behind on the target", reason, "--reset-offsets");
        assertThat(target.group("warehouse").values())
                .extracting(Committed::offset)
                .containsExactly(5L);
        return messages;
    }

    private void assertFails(Selection groups, String reason) {
        assertThatThrownBy(() -> stopAsPlanned(ALL, groups))
                .hasMessageContainingAll("No mirror was stopped", reason);
        assertThat(state("orders").stage()).isEqualTo(Stage.COPYING);
    }
}
