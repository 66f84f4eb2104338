package dev.odradek.broker.simulation.scripted;

import static dev.odradek.broker.simulation.scripted.ProducerLeakWorld.BROKERS;
import static dev.odradek.broker.simulation.scripted.ProducerLeakWorld.LIMIT_ENTRIES;
import static dev.odradek.broker.simulation.scripted.ProducerLeakWorld.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.broker.simulation.scripted.ProducerLeakWorld.Write;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.ProducerBudget;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.EndTxnResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Leaks more producers than the budget holds, while leaders change, followers truncate, clocks
/// jump and, in every other seed, brokers restart.
@Tag("extended")
public class ProducerLeakScheduleTest {
    public static final NamedInvariant RETRY_DETECTED = NamedInvariant.of("RecentRetryDetected");
    public static final NamedInvariant TRANSACTION_KEPT = NamedInvariant.of("OpenTransactionKept");
    public static final NamedInvariant WITHIN_BUDGET = NamedInvariant.of("ProducersWithinBudget");

    private static final long LEAK_MS = 13 * 60_000;

    /// The time after which every replica regards an entry as idle.
    private static final long IDLE_MS = ProducerBudget.RECENT_MS + 80_000;

    /// The recent entries that each partition keeps in any case.
    private static final int RESERVED_ENTRIES = LIMIT_ENTRIES / 8 / PARTITIONS.size();

    private static final String TRANSACTIONAL_ID = "open";

    @Test
    void leakCausesNoDuplicateAndEndsNoTransaction() {
        Seeds.forEach(2, ProducerLeakScheduleTest::run);
    }

    public static void run(long seed) {
        var random = new SplittableRandom(seed);
        try (var world = new ProducerLeakWorld(random.nextLong())) {
            new Schedule(world, random, seed % 2 == 0).run();
        }
    }

    private static final class Schedule {
        private final ProducerLeakWorld world;
        private final SimCluster cluster;
        private final SplittableRandom random;
        private final boolean restarts;
        private long restartedMs = Long.MIN_VALUE;

        Schedule(ProducerLeakWorld world, SplittableRandom random, boolean restarts) {
            this.world = world;
            this.cluster = world.cluster;
            this.random = random;
            this.restarts = restarts;
        }

        void run() {
            InitProducerIdResponse producer =
                    world.callCoordinator(
                            Apis.INIT_PRODUCER_ID,
                            new InitProducerIdRequest()
                                    .transactionalId(TRANSACTIONAL_ID)
                                    .transactionTimeoutMs(900_000),
                            InitProducerIdResponse::errorCode);
            ClientBatch open =
                    ProducerLeakWorld.firstBatch(
                            TRANSACTIONAL_ID, producer.producerId(), producer.producerEpoch());
            PARTITIONS.forEach(partition -> world.produce(partition, open));

            for (long endMs = world.nowMs() + LEAK_MS; world.nowMs() < endMs; ) {
                world.leakGapMs = random.nextInt(3) == 0 ? 1_000 : 50;
                cluster.timeline.runFor(random.nextLong(20_000));
                disturb();
                retryOne();
                BROKERS.forEach(broker -> checkSize(broker, LIMIT_ENTRIES * 11 / 8));
                BROKERS.forEach(broker -> checkOpen(broker, producer.producerId()));
            }
            world.isLeaking = false;
            world.callCoordinator(
                    Apis.END_TXN,
                    new EndTxnRequest()
                            .transactionalId(TRANSACTIONAL_ID)
                            .producerId(producer.producerId())
                            .producerEpoch(producer.producerEpoch())
                            .committed(true),
                    EndTxnResponse::errorCode);
            cluster.timeline.runFor(IDLE_MS + 20_000);
            for (int broker : BROKERS) {
                checkSize(broker, LIMIT_ENTRIES * 6 / 8);
                for (PartitionLog log : world.logs(broker)) {
                    ViolationException.check(
                            log.lastStableOffset() == log.logEndOffset(),
                            TRANSACTION_KEPT,
                            "the commit has not ended the transaction in %s on broker %d",
                            log,
                            broker);
                }
            }
            // Each restart makes the entries recent again, so that fewer new ones are admitted.
            assertThat(world.writes.size())
                    .as("the leaked producers")
                    .isGreaterThan(restarts ? LIMIT_ENTRIES * 7 / 8 : LIMIT_ENTRIES);
        }

        private void disturb() {
            int broker = BROKERS.get(random.nextInt(2));
            ClusterNode node = cluster.node(broker);
            switch (random.nextInt(restarts ? 12 : 10)) {
                case 0, 1 -> changeLeader();
                case 2 -> {
                    // The old leader then has a batch to truncate.
                    cluster.cut(2, 3);
                    changeLeader();
                    cluster.reconnect(2, 3);
                }
                case 3 -> node.machine.skewWallMs(random.nextLong(-3_600_000, 1));
                case 10 -> restart(node::restart, node);
                case 11 ->
                        restart(
                                () -> {
                                    node.machine.kill();
                                    node.start();
                                },
                                node);
                default -> {}
            }
        }

        private void changeLeader() {
            int partition = random.nextInt(PARTITIONS.size());
            world.admin.reassign(
                    "t", partition, random.nextBoolean() ? BROKERS : BROKERS.reversed());
            cluster.timeline.runFor(500);
            world.admin.elect("t", partition);
            cluster.timeline.runFor(5_000);
        }

        private void restart(Runnable restart, ClusterNode node) {
            restart.run();
            cluster.timeline.runFor(15_000);
            ViolationException.check(
                    cluster.timeline.runUntil(node::isServing, 60_000),
                    Timeline.PROGRESS,
                    "%s does not return",
                    node);
            restartedMs = world.nowMs();
        }

        /// Prefers the oldest writes that are still covered, because they are dropped first.
        private void retryOne() {
            long sinceMs = world.nowMs() - ProducerBudget.RECENT_MS + 10_000;
            List<Write> recent =
                    world.writes.stream().filter(each -> each.sentMs() > sinceMs).toList();
            if (recent.isEmpty()) {
                return;
            }
            Write write = recent.get(random.nextBoolean() ? 0 : random.nextInt(recent.size()));
            BROKERS.forEach(broker -> checkKnown(broker, write));
            long offset =
                    world.produce(
                            write.partition(),
                            ProducerLeakWorld.firstBatch(null, write.producerId(), (short) 0));
            if (offset != write.offset()) {
                ViolationException.check(
                        world.nowMs() - write.sentMs() >= ProducerBudget.RECENT_MS
                                || isExempt(write),
                        RETRY_DETECTED,
                        "%s was written again at offset %d after %d ms",
                        write,
                        offset,
                        world.nowMs() - write.sentMs());
                world.writes.remove(write);
            }
        }

        /// Any replica may be the leader when the retry arrives.
        private void checkKnown(int broker, Write write) {
            for (PartitionLog log : world.logs(broker)) {
                if (log.topicPartition().equals(write.partition())
                        && log.highWatermark() > write.offset()) {
                    ViolationException.check(
                            log.hasProducer(write.producerId()) || isExempt(write),
                            RETRY_DETECTED,
                            "broker %d has forgotten %s after %d ms",
                            broker,
                            write,
                            world.nowMs() - write.sentMs());
                }
            }
        }

        private boolean isExempt(Write write) {
            long later =
                    world.writes.stream()
                            .filter(each ->
                                    each.partition().equals(write.partition())
                                            && each.offset() > write.offset())
                            .count();
            return Exemption.PRODUCER_AGES_LOST.appliesIf(
                    restartedMs > write.sentMs() - IDLE_MS && later >= RESERVED_ENTRIES);
        }

        private void checkSize(int broker, int entriesMax) {
            int entries = world.logs(broker).stream().mapToInt(PartitionLog::producerCount).sum();
            ViolationException.check(
                    entries <= entriesMax,
                    WITHIN_BUDGET,
                    "broker %d has %d producer entries",
                    broker,
                    entries);
        }

        private void checkOpen(int broker, long producerId) {
            for (PartitionLog log : world.logs(broker)) {
                ViolationException.check(
                        log.activeProducer(producerId) instanceof ActiveProducer producer
                                && producer.transactionFirstOffset() >= 0,
                        TRANSACTION_KEPT,
                        "%s on broker %d has lost its open transaction",
                        log,
                        broker);
            }
        }
    }
}
