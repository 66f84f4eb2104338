package dev.odradek.groups.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.consumer.KafkaShard;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.coordinator.StreamsGroupCurrentMemberAssignmentValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.group.streams.CurrentAssignmentBuilder;
import org.apache.kafka.coordinator.group.streams.StreamsGroupMember;
import org.apache.kafka.coordinator.group.streams.TasksTuple;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.junit.jupiter.api.Test;

/// Compares one reconciliation step with Kafka's for random owners and targets. Unlike the built-in
/// assignor, these include warm-up tasks. [Seeds] describes the options.
class TaskReconciliationAgreesWithKafkaTest {
    private static final int TASKS = 3;
    private static final int TARGET_EPOCH = 9;

    @Test
    void nextAssignmentMatchesKafka() {
        Seeds.forEach(
                3_000,
                seed -> {
                    var random = new Random(seed * 0x9E3779B97F4A7C15L);
                    var members =
                            List.of(
                                    member("a", "p", random),
                                    member("b", "p", random),
                                    member("c", "q", random));
                    var owners = new TaskOwners(new UndoLog());
                    var theirs =
                            new org.apache.kafka.coordinator.group.streams.StreamsGroup(
                                    new LogContext(), new SnapshotRegistry(new LogContext()), "g");
                    for (StreamsMember each : members) {
                        owners.onMemberChanged(null, each);
                        theirs.updateMember(toKafka(each));
                    }
                    StreamsMember member = members.getFirst();
                    TaskSet target = tasks(random);
                    TaskSet owned = random.nextBoolean() ? tasks(random) : null;

                    CurrentTasks next =
                            new TaskReconciliation(owners, member, TARGET_EPOCH, target, owned)
                                    .next();

                    StreamsGroupMember expected =
                            new CurrentAssignmentBuilder(toKafka(member))
                                    .withTargetAssignment(TARGET_EPOCH, toKafka(target))
                                    .withCurrentActiveTaskProcessId(
                                            theirs::currentActiveTaskProcessId)
                                    .withCurrentStandbyTaskProcessIds(
                                            theirs::currentStandbyTaskProcessIds)
                                    .withCurrentWarmupTaskProcessIds(
                                            theirs::currentWarmupTaskProcessIds)
                                    .withOwnedAssignment(owned == null ? null : toKafka(owned))
                                    .build();
                    assertThat(toKafka(member.with(next)))
                            .as("%s, target %s, owned %s", members, target, owned)
                            .isEqualTo(expected);
                });
    }

    private static StreamsMember member(String memberId, String processId, Random random) {
        TaskSet tasks = tasks(random);
        var active = new HashMap<TaskId, Integer>();
        tasks.active().forEach(task -> active.put(task, 1));
        return new StreamsMember(
                memberId,
                new StreamsMemberProfile(null, null, "", "", -1, -1, processId, null, Map.of()),
                new CurrentTasks(
                        2,
                        1,
                        StreamsMemberState.STABLE,
                        new AssignedTasks(active, tasks.standby(), tasks.warmup()),
                        AssignedTasks.NONE));
    }

    /// Gives each task one of the three roles, or none.
    private static TaskSet tasks(Random random) {
        List<Set<TaskId>> byRole = Stream.<Set<TaskId>>generate(HashSet::new).limit(5).toList();
        for (int partition = 0; partition < TASKS; partition++) {
            byRole.get(random.nextInt(byRole.size())).add(new TaskId("0", partition));
        }
        return new TaskSet(byRole.get(0), byRole.get(1), byRole.get(2));
    }

    private static StreamsGroupMember toKafka(StreamsMember member) {
        var current =
                (StreamsGroupCurrentMemberAssignmentValue)
                        Objects.requireNonNull(StreamsRecords.current("g", member).value());
        return StreamsGroupMember.Builder.withDefaults(member.memberId())
                .setProcessId(member.processId())
                .updateWith(
                        new LogContext().logger(StreamsGroupMember.class),
                        "g",
                        KafkaShard
                                .<org.apache.kafka.coordinator.group.generated
                                                .StreamsGroupCurrentMemberAssignmentValue>
                                        toKafka(
                                                current,
                                                0,
                                                r ->
                                                        new org.apache.kafka.coordinator.group
                                                                .generated
                                                                .StreamsGroupCurrentMemberAssignmentValue(
                                                                r, (short) 0)))
                .build();
    }

    private static TasksTuple toKafka(TaskSet tasks) {
        return new TasksTuple(
                StickyTaskAssignorAgreesWithKafkaTest.toKafka(tasks.active()),
                StickyTaskAssignorAgreesWithKafkaTest.toKafka(tasks.standby()),
                StickyTaskAssignorAgreesWithKafkaTest.toKafka(tasks.warmup()));
    }
}
