package dev.odradek.groups.sharestate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ShareSnapshotKey;
import dev.odradek.wire.coordinator.ShareUpdateKey;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.DeleteShareGroupStateResponse;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Sends the same valid and invalid requests to Odradek's and Kafka's share coordinator, and checks
/// that they return the same responses and write the same bytes. [Seeds] describes the options.
class ShareCoordinatorAgreesWithKafkaTest {
    private static final int STEPS = 400;
    private static final int COLD_MS = 10_000;
    private static final int PRUNE_MS = 3_000;
    private static final int OFFSETS = 40;
    private static final List<String> TOPICS = List.of("a", "b");
    private static final byte[] DELIVERY_STATES = {0, 2, 3, 4};
    private static final short VERSION = 0;
    private static final short NEWER_VERSION = 1;

    @Test
    void responsesAndRecordsMatchKafka() {
        Seeds.forEach(
                15,
                seed -> {
                    var run = new Run(new Random(seed));
                    try {
                        for (int step = 0; step < STEPS; step++) {
                            run.step();
                        }
                    } catch (AssertionError | RuntimeException e) {
                        throw new AssertionError(run.recentHistory(), e);
                    }
                });
    }

    private static final class Run {
        private final Random random;
        private final ShareScenario scenario;
        private final Map<String, String> settings;
        private KafkaShareShard kafka;
        private final List<String> history = new ArrayList<>();

        Run(Random random) {
            this.random = random;
            int updates = random.nextInt(6);
            scenario = new ShareScenario(new ShareCoordinatorSettings(updates, COLD_MS, PRUNE_MS));
            settings =
                    Map.of(
                            "share.coordinator.snapshot.update.records.per.snapshot",
                            Integer.toString(updates),
                            "share.coordinator.cold.partition.snapshot.interval.ms",
                            Integer.toString(COLD_MS));
            TOPICS.forEach(topic -> scenario.topics().put(topic, 2));
            kafka = new KafkaShareShard(scenario, settings);
        }

        String recentHistory() {
            return String.join(
                    "\n", history.subList(Math.max(0, history.size() - 12), history.size()));
        }

        void step() {
            Uuid topicId = scenario.topics().view().idOf(TOPICS.get(random.nextInt(2)));
            int partition =
                    random.nextInt(30) == 0 ? -1 : random.nextInt(random.nextInt(9) / 8 + 2);
            switch (random.nextInt(40)) {
                case 0 -> deleteTopic(TOPICS.get(random.nextInt(2)));
                case 1 -> TOPICS.forEach(topic -> scenario.topics().put(topic, 2));
                case 2, 3, 4 -> advance(random.nextInt(5_000));
                case 5 -> load();
                case 6, 7, 8 -> initialize(topicId, partition);
                case 9 -> delete(topicId, partition);
                case 10, 11, 12, 13 -> read(topicId, partition);
                case 14, 15, 16 -> summarize(topicId, partition);
                default -> write(topicId, partition);
            }
        }

        /// Reloads both coordinators from the pruned log.
        private void load() {
            history.add("load");
            scenario.load();
            kafka = new KafkaShareShard(scenario, settings);
            kafka.replay(scenario.log(), (int) scenario.discardedBefore());
        }

        private void advance(long ms) {
            int[] replayedTo = {scenario.log().size()};
            scenario.advance(
                    ms,
                    timer -> {
                        history.add(scenario.nowMs() + " " + timer);
                        if (timer.toString().startsWith("ColdSnapshotTimer")) {
                            compareColdSnapshots(replayedTo[0]);
                            replayedTo[0] = scenario.log().size();
                        } else {
                            kafka.lastRedundantOffset()
                                    .ifPresent(offset ->
                                            assertThat(scenario.discardedBefore())
                                                    .isEqualTo(offset));
                        }
                    });
        }

        /// Kafka 4.4.0 writes none if each partition's latest snapshot is cold, even if updates
        /// follow it (KAFKA-21228).
        private void compareColdSnapshots(int before) {
            List<EncodedRecord> expected =
                    kafka.decide(ShareCoordinatorShard::snapshotColdPartitions, _ -> {});
            if (expected.isEmpty() && endsWithUpdate(scenario.log().subList(0, before))) {
                kafka.replay(scenario.log(), before);
            } else {
                compareAndReplay(before, expected);
            }
        }

        /// Returns whether the latest record of any share partition is an update.
        private static boolean endsWithUpdate(List<EncodedRecord> log) {
            var updated = new HashSet<List<Object>>();
            for (EncodedRecord record : log) {
                switch (ShareScenario.decoded(record).key()) {
                    case ShareUpdateKey key -> updated.add(List.of(key.topicId(), key.partition()));
                    case ShareSnapshotKey key ->
                            updated.remove(List.of(key.topicId(), key.partition()));
                    default -> throw new AssertionError("unexpected record " + record);
                }
            }
            return !updated.isEmpty();
        }

        private void deleteTopic(String name) {
            Uuid id = scenario.topics().view().idOf(name);
            if (id.isZero()) {
                return;
            }
            history.add("delete " + name);
            int before = scenario.log().size();
            scenario.deleteTopic(name);
            compareAndReplay(
                    before,
                    kafka.decide(
                            shard ->
                                    shard.maybeCleanupShareState(
                                            Set.of(KafkaShareShard.toKafka(id))),
                            _ -> {}));
        }

        private void initialize(Uuid topicId, int partition) {
            int stateEpoch = random.nextInt(5) - 1;
            long startOffset = random.nextInt(-1, OFFSETS / 2);
            ShareState state = scenario.state(topicId, partition);
            if (state != null
                    && scenario.hasProgress(topicId, partition)
                    && (startOffset == -1 || stateEpoch == state.stateEpoch())) {
                // A duplicate, for which Kafka discards the progress.
                return;
            }
            if (state != null
                    && startOffset == -1
                    && stateEpoch == state.stateEpoch()
                    && state.startOffset() != -1) {
                // A duplicate, for which Kafka discards the start offset.
                return;
            }
            compare(
                    ShareStateApis.INITIALIZE,
                    topicId,
                    new InitializeShareGroupStateRequest.PartitionData()
                            .partition(partition)
                            .stateEpoch(stateEpoch)
                            .startOffset(startOffset),
                    r -> new InitializeShareGroupStateRequestData(r, VERSION),
                    ShareCoordinatorShard::initializeState,
                    r -> InitializeShareGroupStateResponse.read(r, VERSION));
        }

        private void delete(Uuid topicId, int partition) {
            compare(
                    ShareStateApis.DELETE,
                    topicId,
                    new DeleteShareGroupStateRequest.PartitionData().partition(partition),
                    r -> new DeleteShareGroupStateRequestData(r, VERSION),
                    ShareCoordinatorShard::deleteState,
                    r -> DeleteShareGroupStateResponse.read(r, VERSION));
        }

        private void read(Uuid topicId, int partition) {
            compare(
                    ShareStateApis.READ,
                    topicId,
                    new ReadShareGroupStateRequest.PartitionData()
                            .partition(partition)
                            .leaderEpoch(random.nextInt(6) - 1),
                    r -> new ReadShareGroupStateRequestData(r, VERSION),
                    ShareCoordinatorShard::readStateAndMaybeUpdateLeaderEpoch,
                    r -> ReadShareGroupStateResponse.read(r, VERSION));
        }

        private void summarize(Uuid topicId, int partition) {
            compare(
                    ShareStateApis.SUMMARIZE,
                    topicId,
                    new ReadShareGroupStateSummaryRequest.PartitionData()
                            .partition(partition)
                            .leaderEpoch(random.nextInt(6) - 1),
                    r -> new ReadShareGroupStateSummaryRequestData(r, NEWER_VERSION),
                    ShareCoordinatorShard::readStateSummary,
                    r -> ReadShareGroupStateSummaryResponse.read(r, NEWER_VERSION));
        }

        /// Omits late writes that make completed records available again in Kafka. See
        /// [ShareCoordinatorShardTest].
        private void write(Uuid topicId, int partition) {
            ShareState state = scenario.state(topicId, partition);
            int stateEpoch = state == null ? 0 : state.stateEpoch();
            long startOffset = state == null ? -1 : state.startOffset();
            int completed = state == null ? -1 : state.deliveryCompleteCount();
            boolean advances = random.nextInt(4) == 0;
            var batches = new ArrayList<WriteShareGroupStateRequest.StateBatch>();
            for (int i = random.nextInt(5); i > 0; i--) {
                int first = random.nextInt(OFFSETS);
                byte deliveryState = DELIVERY_STATES[random.nextInt(DELIVERY_STATES.length)];
                batches.add(
                        new WriteShareGroupStateRequest.StateBatch()
                                .firstOffset(first)
                                .lastOffset(first + random.nextInt(8))
                                .deliveryState(deliveryState)
                                .deliveryCount(
                                        (short)
                                                ((deliveryState == 0 ? 1 : 2)
                                                        + random.nextInt(2))));
            }
            compare(
                    ShareStateApis.WRITE,
                    topicId,
                    new WriteShareGroupStateRequest.PartitionData()
                            .partition(partition)
                            .stateEpoch(
                                    random.nextInt(3) == 0
                                            ? random.nextInt(-2, stateEpoch + 1)
                                            : stateEpoch)
                            .leaderEpoch(random.nextInt(3) == 0 ? random.nextInt(6) - 1 : 5)
                            .startOffset(
                                    advances
                                            ? startOffset + 1 + random.nextInt(3)
                                            : Math.max(-1, startOffset - random.nextInt(3)))
                            .deliveryCompleteCount(Math.max(-1, completed + random.nextInt(-5, 10)))
                            .stateBatches(batches),
                    r -> new WriteShareGroupStateRequestData(r, NEWER_VERSION),
                    ShareCoordinatorShard::writeState,
                    r -> WriteShareGroupStateResponse.read(r, NEWER_VERSION));
        }

        private interface Decision<KQ, KR> {
            CoordinatorResult<KR, CoordinatorRecord> decide(
                    ShareCoordinatorShard shard, KQ requested);
        }

        private <
                        Q extends Message,
                        R extends Message,
                        P,
                        A,
                        KQ,
                        KR extends org.apache.kafka.common.protocol.Message>
                void compare(
                        ShareStateApi<Q, R, P, A> api,
                        Uuid topicId,
                        P requested,
                        Function<Readable, KQ> kafkaRequest,
                        Decision<KQ, KR> decision,
                        Function<MessageReader, R> response) {
            history.add(scenario.nowMs() + " " + topicId + " " + requested);
            int before = scenario.log().size();
            A result = scenario.send(api, topicId, requested);
            history.add("  " + result);
            Q request =
                    api.request(
                            ShareScenario.GROUP,
                            List.of(new ShareStateApi.Part<>(topicId, requested)));
            Consumer<KR> onResponse =
                    expected ->
                            assertThat(withoutMessage(result))
                                    .isEqualTo(
                                            withoutMessage(
                                                    api.results(
                                                                    KafkaShareShard.fromKafka(
                                                                            expected, response))
                                                            .getFirst()
                                                            .content()));
            List<EncodedRecord> expected =
                    kafka.decide(
                            shard ->
                                    decision.decide(
                                            shard, KafkaShareShard.toKafka(request, kafkaRequest)),
                            onResponse);
            compareAndReplay(before, expected);
        }

        /// Strips the error message, whose wording differs from Kafka's.
        private static String withoutMessage(Object result) {
            return result.toString().replaceAll("errorMessage=.*?(?=, [a-z]+[a-zA-Z]*=|\\)$)", "");
        }

        /// Checks that the new records match Kafka's in any order, then replays them in Kafka's
        /// shard.
        private void compareAndReplay(int before, List<EncodedRecord> expected) {
            List<EncodedRecord> log = scenario.log();
            assertThat(sorted(log.subList(before, log.size()))).isEqualTo(sorted(expected));
            kafka.replay(log, before);
        }

        private static List<String> sorted(List<EncodedRecord> records) {
            return records.stream()
                    .map(record -> hex(record.key()) + " " + hex(record.value()))
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }

        private static String hex(byte @Nullable [] bytes) {
            return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
        }
    }
}
