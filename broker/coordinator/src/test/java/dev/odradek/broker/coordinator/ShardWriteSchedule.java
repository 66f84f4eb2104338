package dev.odradek.broker.coordinator;

import dev.odradek.broker.config.BrokerConfig;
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
import dev.odradek.wire.coordinator.OffsetCommitKey;
import dev.odradek.wire.coordinator.OffsetCommitValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Runs clients that commit, fetch and delete the offsets of one group, while the coordinator's log
/// rejects appends, commits late and changes its leader epoch. Batches are small, so a write can
/// fail partway.
final class ShardWriteSchedule {
    /// A fetch returns offsets that the log had at some time between its request and its response.
    static final NamedInvariant READS_MATCH_LOG = NamedInvariant.of("ReadsMatchLog");

    private static final int STEPS = 150;
    private static final int PARTITIONS = 40;
    private static final int BATCH_BYTES_MAX = 500;
    private static final String GROUP = "g";
    private static final String TOPIC = "t";
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    static final BrokerConfig CONFIG =
            BrokerConfig.of(
                    Map.of(
                            "process.roles",
                            "broker",
                            "node.id",
                            "1",
                            "controller.quorum.voters",
                            "9@127.0.0.1:9093",
                            "controller.listener.names",
                            "CONTROLLER"));

    private final SplittableRandom random;
    private final SimTasks tasks;
    private final CoordinatorRuntime<?> groups;
    private MemoryLog log;

    /// The committed offsets by partition, for each log end offset.
    private final List<Map<Integer, Long>> states = new ArrayList<>(List.of(Map.of()));

    private final List<Read> reads = new ArrayList<>();

    private record Read(int endAtRequest, int endAtResponse, Map<Integer, Long> offsets) {}

    ShardWriteSchedule(long seed) {
        random = new SplittableRandom(seed);
        var clock = new SimClock();
        tasks = new SimTasks(clock, random.split());
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(VersionedRecord.of(new TopicRecord().name(TOPIC).topicId(TOPIC_ID), 0));
        groups = TestGroups.open(CONFIG, clock, tasks, seed, delta.apply(Provenance.NONE));
        log = new MemoryLog(groups.partitionFor(GROUP), 0);
    }

    void run() {
        elect();
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        log.records(GroupRecordCodec.INSTANCE).forEach(this::replay);
        for (Read read : reads) {
            var possible = states.subList(read.endAtRequest(), read.endAtResponse() + 1);
            ViolationException.check(
                    possible.contains(read.offsets()),
                    READS_MATCH_LOG,
                    "%s matches none of the log's states %s",
                    read,
                    possible);
        }
    }

    private void step() {
        switch (random.nextInt(20)) {
            case 0 -> elect();
            case 1, 2 -> log.reject(random.nextInt(4), ErrorCode.NOT_ENOUGH_REPLICAS);
            case 3, 4 -> log.reject(0, null);
            case 5 -> log.commits(random.nextInt(3) != 0);
            case 6, 7, 8, 9, 10 -> tasks.runForMs(random.nextInt(500));
            default -> sendRequest();
        }
    }

    private void elect() {
        // The previous epoch's log is a separate object, and must accept nothing more.
        log.reject(0, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        log = log.next().maxBatchBytes(BATCH_BYTES_MAX);
        groups.onElection(log);
    }

    private void sendRequest() {
        switch (random.nextInt(12)) {
            case 0 ->
                    groups.submitLocal(
                            Apis.DELETE_GROUPS,
                            2,
                            new DeleteGroupsRequest().groupsNames(List.of(GROUP)),
                            _ -> maybeSendNext());
            case 1, 2, 3, 4 -> fetch();
            default -> commit();
        }
    }

    /// Sends a request while the shard's thread is still in the task that responded.
    private void maybeSendNext() {
        if (random.nextBoolean()) {
            sendRequest();
        }
    }

    private void commit() {
        var topic = new OffsetCommitRequestTopic().name(TOPIC).topicId(TOPIC_ID);
        for (int partition : random.ints(4, 0, PARTITIONS).distinct().toArray()) {
            topic.partitions()
                    .add(
                            new OffsetCommitRequestPartition()
                                    .partitionIndex(partition)
                                    .committedOffset(random.nextInt(1_000)));
        }
        var request = new OffsetCommitRequest().groupId(GROUP).generationIdOrMemberEpoch(-1);
        request.topics().add(topic);
        groups.submitLocal(Apis.OFFSET_COMMIT, 9, request, _ -> maybeSendNext());
    }

    private void fetch() {
        int end = (int) log.logEndOffset();
        var group = new OffsetFetchRequestGroup().groupId(GROUP).topics(null);
        var request = new OffsetFetchRequest().requireStable(true).groups(List.of(group));
        groups.submitLocal(
                Apis.OFFSET_FETCH,
                9,
                request,
                response -> onFetched(end, response.groups().getFirst()));
    }

    private void onFetched(int endAtRequest, OffsetFetchResponseGroup group) {
        if (group.errorCode() == 0) {
            Map<Integer, Long> offsets = new TreeMap<>();
            for (var topic : group.topics()) {
                topic.partitions()
                        .forEach(
                                each -> offsets.put(each.partitionIndex(), each.committedOffset()));
            }
            reads.add(new Read(endAtRequest, (int) log.logEndOffset(), offsets));
        }
        maybeSendNext();
    }

    private void replay(CoordinatorRecord record) {
        Map<Integer, Long> offsets = new TreeMap<>(states.getLast());
        if (record.key() instanceof OffsetCommitKey key) {
            if (record.value() instanceof OffsetCommitValue value) {
                offsets.put(key.partition(), value.offset());
            } else {
                offsets.remove(key.partition());
            }
        }
        states.add(offsets);
    }
}
