package dev.odradek.broker.mirror;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.cluster.ModelCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.mirror.groups.OffsetsAge;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.FetchRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MirrorGroupsTest extends TwoClusters {
    /// Redpanda Connect 3503.
    @Test
    void aRestartDoesNotRewindAGroupThatHasMoved() {
        source.group("g").put("orders", consumed(4));
        run().close();
        assertThat(target.group("g")).containsEntry("orders", copied(4));
        target.group("g").put("orders", consumed(9));
        run();

        assertThat(target.group("g")).containsEntry("orders", consumed(9));
    }

    /// KAFKA-12468.
    @Test
    void commitsNoOffsetBeyondTheCopiedRecords() {
        source.group("g").put("orders", consumed(10));
        source.group("beyond").put("orders", consumed(11));
        source.accepts = request -> !(request instanceof FetchRequest);
        assertThat(run().obstacles()).anyMatch(line -> line.contains("orders-0"));
        assertThat(target.group("g")).isEmpty();
        source.accepts = _ -> true;
        settle();
        assertThat(target.group("g")).containsEntry("orders", copied(10));
        assertThat(target.group("beyond")).isEmpty();
    }

    /// KAFKA-12635.
    @Test
    void keepsTheOffsetsOfEmptyPartitions() {
        source.create("unused", 0);
        source.group("g").putAll(Map.of("orders", consumed(10), "unused", consumed(0)));
        run();
        assertThat(target.topic("orders").end).isEqualTo(10);
        assertThat(target.group("g")).isEqualTo(Map.of("orders", copied(10), "unused", copied(0)));
    }

    @Test
    void waitsUntilTheOutputIsMirroredAndStable() {
        Mirror mirror = run();
        target.accepts = request -> !(request instanceof CreateTopicsRequest);
        source.create("output", 5);
        source.group("g").put("orders", consumed(4));
        settle();
        assertThat(mirror.obstacles())
                .anyMatch(line -> line.contains("output is not mirrored yet"));
        target.accepts =
                _ -> {
                    Optional.ofNullable(target.topics.get("output"))
                            .ifPresent(output -> output.openFrom = 2);
                    return true;
                };
        settle();
        assertThat(mirror.obstacles()).anyMatch(line -> line.contains("output-0 is stable"));
        assertThat(target.group("g")).isEmpty();
        target.accepts = _ -> true;
        target.topic("output").openFrom = -1;
        settle();
        assertThat(target.group("g")).containsEntry("orders", copied(4));
    }

    @Test
    void skipsOnlyGroupsWithMembersOnTheTarget() {
        source.group("active").put("orders", consumed(4));
        source.group("idle").put("orders", consumed(4));
        target.groupsWithMembers.add("active");
        assertThat(run().obstacles())
                .anyMatch(line -> line.startsWith("Group active: It has members"));
        assertThat(target.group("idle")).containsEntry("orders", copied(4));
    }

    @Test
    void commitsEachOfManyGroupsOnce() {
        IntStream.range(0, 450).forEach(i -> source.group("g" + i).put("orders", consumed(4)));
        run();
        assertThat(Collections.frequency(target.requests, ApiKey.OFFSET_COMMIT))
                .as("one for each group, and one for the age")
                .isEqualTo(451);
    }

    @Test
    void renewsOffsetsEvenWhileNewerOnesAreHeldBack() {
        source.group("g").put("orders", consumed(4));
        run();
        target.topic("orders").openFrom = 5;
        source.group("g").put("orders", consumed(5));
        for (int i = 0; i < 5; i++) {
            loop.runFor(40_000);
            assertThat(loop.wallMs() - target.committedMs.getOrDefault("g", 0L)).isLessThan(40_000);
        }
        assertThat(target.group("g")).containsEntry("orders", copied(4));
    }

    @Test
    void aRenewalChangesNoOffsetAndSkipsThoseThatTheSourceLacks() {
        var own = new Committed(4, "own", 9);
        List.of("moved", "ahead", "deleted")
                .forEach(group -> source.group(group).put("orders", consumed(4)));
        run();
        target.group("moved").put("orders", own);
        target.group("ahead").put("orders", consumed(9));
        target.group("deleted").put("orders", own);
        source.offsets.remove("deleted");
        settle();
        target.committedMs.clear();
        loop.runFor(60_000);
        assertThat(target.group("moved")).containsEntry("orders", own);
        assertThat(target.committedMs).doesNotContainKeys("ahead", "deleted");
    }

    @Test
    void theAgeGrowsWhileATransactionHangs() {
        Mirror mirror = run();
        assertThat(mirror.offsetsAgeMs()).isLessThan(5_000);
        target.topic("orders").openFrom = 5;
        long hangsMs = loop.wallMs();
        loop.runFor(100_000);
        assertThat(mirror.offsetsAgeMs()).isBetween(100_000L, 105_000L);
        assertThat(requireNonNull(stopNow().offsetsAges().getFirst().copy()).timeMs())
                .isBetween(hangsMs - 15_000, hangsMs);
    }

    @Test
    void anImmediateStopReportsNoAgeForATopicWhoseOffsetsAPlannedStopHasCopied() {
        source.create("payments", 5);
        run();
        stopAsPlanned(Selection.of("orders"), ALL);

        assertThat(stopNow().offsetsAges()).flatMap(OffsetsAge::topics).containsExactly("payments");
        assertThat(stopNow().offsetsAges()).flatMap(OffsetsAge::topics).containsExactly("payments");
    }

    @Test
    void aCopyIsIncompleteIfAGroupCannotBeRead() {
        source.group("g").put("orders", consumed(4));
        source.group("secret");
        source.groupErrors.put("secret", ErrorCode.GROUP_AUTHORIZATION_FAILED);
        Mirror mirror = run();
        assertThat(target.group("g")).containsEntry("orders", copied(4));
        assertThat(mirror.obstacles()).anyMatch(line -> line.contains("--exclude-groups"));
        assertThat(mirror.offsetsAgeMs()).isEqualTo(10_000);
        assertThat(stopNow().offsetsAges())
                .containsExactly(new OffsetsAge(List.of("orders"), null));
    }

    @Test
    void copiesOffsetsWithoutPermissionToRecordTheirAge() {
        target.groupErrors.put("__odradek_mirror_offsets", ErrorCode.GROUP_AUTHORIZATION_FAILED);
        source.group("g").put("orders", consumed(4));
        assertThat(run().obstacles())
                .singleElement()
                .asString()
                .contains("not recorded", "READ on group __odradek_mirror_offsets");
        assertThat(target.group("g")).containsEntry("orders", copied(4));
    }

    @Test
    void aWaiverCoversOnlyTheTransactionsThatWereOpen() {
        source.create("payments", 5);
        Mirror mirror = run();
        ModelCluster.Topic payments = target.topic("payments");
        payments.openFrom = 2;
        source.group("g").put("orders", consumed(4));
        settle();
        assertThat(mirror.obstacles())
                .singleElement()
                .asString()
                .contains("unblock-groups --topics payments", "may skip input");

        assertThat(unblock().transactions()).hasSize(1);
        assertThat(target.group("g")).containsEntry("orders", copied(4));

        payments.alsoOpenFrom = 3;
        source.topic("payments").end = 8;
        source.group("g").put("orders", consumed(6));
        mirror.close();
        run();
        assertThat(payments.end).isEqualTo(8);
        assertThat(target.group("g")).containsEntry("orders", copied(4));
        payments.alsoOpenFrom = -1;
        settle();
        assertThat(target.group("g")).containsEntry("orders", copied(6));
    }

    @Test
    void aWaivedHaltedTopicStaysReadOnlyAndGetsNoOffsets() {
        source.create("bills", 5);
        Mirror mirror = run();
        source.create("bills", 50);
        settle();
        source.group("g").putAll(Map.of("orders", consumed(4), "bills", consumed(2)));
        settle();
        assertThat(mirror.obstacles())
                .anyMatch(line -> line.matches(".*bills is halted.*unblock-groups.*Risk.*"));
        assertThat(target.group("g")).isEmpty();

        assertThat(unblock().topics()).isEqualTo(Map.of("bills", Stage.HALTED));

        assertThat(target.group("g")).isEqualTo(Map.of("orders", copied(4)));
        assertThat(state("bills").stage()).isEqualTo(Stage.HALTED);
    }

    @Test
    void aHiddenTopicHoldsBackOffsetsUntilItIsWaived() {
        var bills = source.create("bills", 5);
        run().close();
        bills.isForbidden = true;
        source.group("g").put("orders", consumed(4));
        assertThat(run().obstacles())
                .anyMatch(line -> line.matches(".*bills is missing.*unblock-groups.*Risk.*"));
        assertThat(target.group("g")).isEmpty();
        unblock();
        assertThat(target.group("g")).containsEntry("orders", copied(4));
    }

    @Test
    void aDeletedTopicHoldsBackOffsetsOnlyUntilItHasHalted() {
        source.create("bills", 5);
        run();
        source.topics.remove("bills");
        source.group("g").put("orders", consumed(4));
        loop.runFor(45_000);
        assertThat(target.group("g")).containsEntry("orders", copied(4));
    }

    @Test
    void copiesOffsetsWhileABrokerWithoutGroupsIsUnreachable() {
        source.create("__consumer_offsets", 0);
        source.group("g").put("orders", consumed(4));
        source.unreachable.add(2);
        run();
        loop.runFor(60_000);
        assertThat(target.group("g")).containsEntry("orders", copied(4));
    }
}
