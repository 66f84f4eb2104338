package dev.odradek.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.FetchRequest;
import java.util.Collections;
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
        assertThat(Collections.frequency(target.requests, ApiKey.OFFSET_COMMIT)).isEqualTo(450);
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
