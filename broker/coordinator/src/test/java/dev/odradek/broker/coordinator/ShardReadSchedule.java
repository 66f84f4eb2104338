package dev.odradek.broker.coordinator;

import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.coordinator.OffsetCommitKey;
import dev.odradek.wire.coordinator.OffsetCommitValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/// Runs clients that commit, fetch and delete the offsets of several groups in one shard, while its
/// high watermark stalls, advances in steps, and falls back with a new leader.
final class ShardReadSchedule {
    /// A read shows a state that was committed at some time between its request and its response.
    static final NamedInvariant READS_SHOW_COMMITTED_STATE =
            NamedInvariant.of("ReadsShowCommittedState");

    /// A read waits only for an earlier change of its group, and at most for the commit timeout.
    static final NamedInvariant READS_WAIT_ONLY_FOR_THEIR_CHANGES =
            NamedInvariant.of("ReadsWaitOnlyForTheirChanges");

    private static final int STEPS = 200;
    private static final int GROUPS = 4;
    private static final List<Integer> PARTITIONS = List.of(0, 1, 2);
    private static final int COMMIT_TIMEOUT_MS = 5_000;
    private static final String TOPIC = "t";
    private static final Uuid TOPIC_ID = new Uuid(1, 2);

    private final SplittableRandom random;
    private final SimClock clock = new SimClock();
    private final SimTasks tasks;
    private final CoordinatorRuntime<GroupCoordinatorShard> groups;
    private MemoryLog log = new MemoryLog(0, 0);

    /// The offsets at which batches are known to end.
    private final TreeSet<Long> batchEnds = new TreeSet<>(List.of(0L));

    /// The highest high watermark of any leader.
    private long committedUntil;

    /// The log end offset at the latest election.
    private long inheritedUntil;

    private final List<Read> waiting = new ArrayList<>();
    private final List<Served> served = new ArrayList<>();

    private record Served(Read read, long committedAtResponse, OffsetFetchResponseGroup response) {}

    private final class Read {
        final String group = randomGroup();
        final boolean isStable = random.nextBoolean();
        final long committedAtRequest = committedUntil;
        final long requestedAtMs = clock.monotonicMs();

        /// The log end offset once the writes before this read were appended.
        long earlierUntil = Long.MAX_VALUE;
    }

    ShardReadSchedule(long seed) {
        random = new SplittableRandom(seed);
        tasks = new SimTasks(clock, random.split());
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(VersionedRecord.of(new TopicRecord().name(TOPIC).topicId(TOPIC_ID), 0));
        ClusterImage image = delta.apply(Provenance.NONE);
        groups = TestGroups.open(ShardWriteSchedule.CONFIG, clock, tasks, seed, image);
        groups.onTopicPartitionCount(1);
    }

    void run() {
        elect();
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(24)) {
                case 0 -> elect();
                case 1 ->
                        log.reject(0, random.nextBoolean() ? ErrorCode.NOT_ENOUGH_REPLICAS : null);
                case 2, 3, 4 -> replicate();
                case 5, 6, 7 -> settle();
                case 8, 9, 10 -> {
                    settle();
                    tasks.runForMs(random.nextInt(3_000));
                }
                case 11 -> delete();
                case 12, 13, 14, 15, 16 -> commit();
                default -> fetch();
            }
        }
        List<CoordinatorRecord> records = log.records(GroupRecordCodec.INSTANCE);
        served.forEach(each -> check(each, records));
    }

    private void elect() {
        log.reject(0, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        log = log.next();
        log.commitUntil(batchEnds.floor(Math.max(0, committedUntil - random.nextInt(6))));
        inheritedUntil = log.logEndOffset();
        groups.onElection(log);
    }

    private void replicate() {
        batchEnds.add(log.logEndOffset());
        log.commitUntil(
                batchEnds.ceiling(random.nextLong(log.highWatermark(), log.logEndOffset() + 1)));
        committedUntil = Math.max(committedUntil, log.highWatermark());
    }

    /// Runs everything that needs no time, and checks the reads that are still waiting.
    private void settle() {
        tasks.runDue();
        batchEnds.add(log.logEndOffset());
        for (Read read : waiting) {
            read.earlierUntil = Math.min(read.earlierUntil, log.logEndOffset());
            long until = read.isStable ? read.earlierUntil : inheritedUntil;
            ViolationException.check(
                    clock.monotonicMs() - read.requestedAtMs <= COMMIT_TIMEOUT_MS
                            && log.records(GroupRecordCodec.INSTANCE).stream()
                                    .limit(until)
                                    .skip(log.highWatermark())
                                    .anyMatch(record -> groupOf(record).equals(read.group)),
                    READS_WAIT_ONLY_FOR_THEIR_CHANGES,
                    "a fetch of group %s from %d ms still waits at high watermark %d",
                    read.group,
                    read.requestedAtMs,
                    log.highWatermark());
        }
    }

    private void delete() {
        var request = new DeleteGroupsRequest().groupsNames(List.of(randomGroup()));
        groups.submitLocal(Apis.DELETE_GROUPS, 2, request, _ -> {});
    }

    private void commit() {
        var partition =
                new OffsetCommitRequestPartition()
                        .partitionIndex(random.nextInt(PARTITIONS.size()))
                        .committedOffset(random.nextInt(1_000));
        var topic = new OffsetCommitRequestTopic().name(TOPIC).topicId(TOPIC_ID);
        var request =
                new OffsetCommitRequest()
                        .groupId(randomGroup())
                        .generationIdOrMemberEpoch(-1)
                        .topics(List.of(topic.partitions(List.of(partition))));
        groups.submitLocal(Apis.OFFSET_COMMIT, 9, request, _ -> {});
    }

    private void fetch() {
        var read = new Read();
        List<OffsetFetchRequestTopics> topics =
                random.nextBoolean()
                        ? null
                        : List.of(
                                new OffsetFetchRequestTopics()
                                        .name(TOPIC)
                                        .partitionIndexes(PARTITIONS));
        var group = new OffsetFetchRequestGroup().groupId(read.group).topics(topics);
        waiting.add(read);
        groups.submitLocal(
                Apis.OFFSET_FETCH,
                9,
                new OffsetFetchRequest().requireStable(read.isStable).groups(List.of(group)),
                response -> onFetched(read, response.groups().getFirst()));
    }

    private void onFetched(Read read, OffsetFetchResponseGroup response) {
        waiting.remove(read);
        if (response.errorCode() == 0) {
            served.add(new Served(read, committedUntil, response));
        }
    }

    private static void check(Served served, List<CoordinatorRecord> records) {
        Read read = served.read();
        var shown = new TreeMap<Integer, Long>();
        var unstable = new ArrayList<Integer>();
        for (var topic : served.response().topics()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() != 0) {
                    unstable.add(partition.partitionIndex());
                } else if (partition.committedOffset() >= 0) {
                    shown.put(partition.partitionIndex(), partition.committedOffset());
                }
            }
        }
        var committed = new ArrayList<Map<Integer, Long>>();
        for (long end = read.committedAtRequest; end <= served.committedAtResponse(); end++) {
            committed.add(offsets(read.group, records.subList(0, (int) end)));
            committed.getLast().keySet().removeAll(unstable);
        }
        ViolationException.check(
                committed.contains(shown),
                READS_SHOW_COMMITTED_STATE,
                "group %s shows %s, but its committed states are %s",
                read.group,
                shown,
                committed);
    }

    private static Map<Integer, Long> offsets(String group, List<CoordinatorRecord> records) {
        var offsets = new TreeMap<Integer, Long>();
        for (CoordinatorRecord record : records) {
            if (record.key() instanceof OffsetCommitKey key && key.group().equals(group)) {
                if (record.value() instanceof OffsetCommitValue value) {
                    offsets.put(key.partition(), value.offset());
                } else {
                    offsets.remove(key.partition());
                }
            }
        }
        return offsets;
    }

    private static String groupOf(CoordinatorRecord record) {
        return record.key() instanceof OffsetCommitKey key
                ? key.group()
                : ((GroupMetadataKey) record.key()).group();
    }

    private String randomGroup() {
        return "g" + random.nextInt(GROUPS);
    }
}
