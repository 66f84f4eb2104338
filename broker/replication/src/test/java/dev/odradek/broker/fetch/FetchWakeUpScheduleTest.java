package dev.odradek.broker.fetch;

import static dev.odradek.broker.fetch.FetchHarness.FOLLOWER;
import static dev.odradek.broker.fetch.FetchHarness.partitionOf;
import static dev.odradek.broker.fetch.FetchHarness.request;
import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static dev.odradek.broker.partition.TestLogs.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Draws appends, transactions, replication and rolls. After each step, a fetch must have responded
/// if and only if the bytes below its bound are enough, which the test counts the long way.
class FetchWakeUpScheduleTest {
    private static final int OTHER = 3;
    private static final int EPOCH = 1;
    private static final int PRODUCERS = 3;
    private static final int STEPS = 200;

    @ParameterizedTest
    @EnumSource
    void fetchRespondsExactlyWhenItHasItsMinimum(ReadBound bound) {
        Seeds.forEach(
                20,
                seed -> {
                    try (var node = new FetchHarness()) {
                        new Schedule(node, bound, new SplittableRandom(seed)).run();
                    }
                });
    }

    private static final class Schedule {
        private final FetchHarness node;
        private final ReadBound bound;
        private final SplittableRandom random;
        private final List<Replica> replicas = new ArrayList<>();
        private int session;
        private int sessionEpoch;
        private int minimum;

        Schedule(FetchHarness node, ReadBound bound, SplittableRandom random) {
            this.node = node;
            this.bound = bound;
            this.random = random;
            for (int i = 0; i < 2; i++) {
                boolean leads = bound == ReadBound.LOG_END || random.nextBoolean();
                replicas.add(new Replica(node.add(), leads, random));
            }
        }

        void run() {
            session = random.nextBoolean() ? node.openSession(forBound(request(0, 1))) : 0;
            fetch();
            for (int step = 0; step < STEPS; step++) {
                int responses = node.responses.size();
                replicas.get(random.nextInt(replicas.size())).step();
                node.tasks.runDue();

                boolean hasMinimum =
                        replicas.stream().mapToInt(each -> each.readableBytes(bound)).sum()
                                >= minimum;
                if (node.responses.size() > responses) {
                    assertThat(hasMinimum || isAtSegmentEnd(true)).as("may respond").isTrue();
                    fetch();
                } else {
                    assertThat(hasMinimum || isAtSegmentEnd(false)).as("must respond").isFalse();
                }
            }
        }

        private boolean isAtSegmentEnd(boolean isBoundIncluded) {
            return replicas.stream().anyMatch(each -> each.hasRolled(bound, isBoundIncluded));
        }

        /// Parks a fetch at the bounds. In a session, it omits the unchanged partitions.
        private void fetch() {
            List<Integer> listed = new ArrayList<>();
            for (int i = 0; i < replicas.size(); i++) {
                if (replicas.get(i).skipTo(bound) || session == 0) {
                    listed.add(i);
                }
            }
            FetchRequest request = request(listed.stream().mapToInt(i -> i).toArray());
            for (int i = 0; i < listed.size(); i++) {
                partitionOf(request, i).fetchOffset(replicas.get(listed.get(i)).position);
            }
            if (session != 0) {
                request.sessionId(session).sessionEpoch(++sessionEpoch);
            }
            minimum = random.nextInt(1, 10_000);
            int responses = node.responses.size();

            node.fetch(forBound(request).minBytes(minimum));

            assertThat(node.responses).hasSize(responses);
        }

        private FetchRequest forBound(FetchRequest request) {
            return switch (bound) {
                case LOG_END -> request.replicaId(FOLLOWER);
                case HIGH_WATERMARK -> request;
                case LAST_STABLE -> request.isolationLevel((byte) 1);
            };
        }
    }

    /// A partition, the sizes of its batches, and the fetch offset.
    private static final class Replica {
        private final Partition partition;
        private final SplittableRandom random;
        private final NavigableMap<Long, Integer> batchBytes = new TreeMap<>();
        private final NavigableSet<Long> segmentStarts = new TreeSet<>();
        private final int[] sequences = new int[PRODUCERS];
        private long position;

        Replica(Partition partition, boolean leads, SplittableRandom random) {
            this.partition = partition;
            this.random = random;
            partition.apply(
                    registration(
                            leads ? BROKER : OTHER,
                            EPOCH,
                            List.of(BROKER, FOLLOWER, OTHER),
                            List.of(BROKER, OTHER)));
        }

        void step() {
            int producer = random.nextInt(PRODUCERS);
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> append(batch(drawValues()), AppendOrigin.CLIENT);
                case 3, 4 -> {
                    String[] values = drawValues();
                    append(
                            transactional(producer, sequences[producer], values),
                            AppendOrigin.CLIENT);
                    sequences[producer] += values.length;
                }
                case 5, 6 -> {
                    var marker = new EndTxnMarker(random.nextBoolean(), 0);
                    append(
                            ControlRecords.markerBatch(producer, (short) 0, 0, marker),
                            AppendOrigin.COORDINATOR);
                }
                default -> commitSome();
            }
        }

        /// Returns one large value or many empty ones, so that offsets say nothing about bytes.
        private String[] drawValues() {
            return random.nextBoolean()
                    ? new String[] {"v".repeat(random.nextInt(4_000))}
                    : Collections.nCopies(random.nextInt(1, 30), "").toArray(String[]::new);
        }

        private void append(ByteBuf batch, AppendOrigin origin) {
            long offset = partition.log().logEndOffset();
            if (offset > 0 && random.nextInt(30) == 0) {
                partition.log().roll();
                segmentStarts.add(offset);
            }
            batchBytes.put(offset, batch.readableBytes());
            batch.setLong(BatchLayout.BASE_OFFSET_AT, offset);
            AppendOutcome outcome =
                    partition.isLeader()
                            ? partition.append(batch, origin, false)
                            : partition.writeAsFollower(
                                    EPOCH,
                                    batch.readableBytes(),
                                    log -> log.appendAsFollower(batch));
            assertThat(outcome).isInstanceOf(AppendOutcome.Appended.class);
        }

        private void commitSome() {
            var ends =
                    new ArrayList<>(
                            batchBytes.tailMap(partition.log().highWatermark(), false).keySet());
            ends.add(partition.log().logEndOffset());
            long offset = ends.get(random.nextInt(ends.size()));
            if (partition.isLeader()) {
                partition.onFollowerFetch(new FollowerFetch(OTHER, -1, EPOCH, offset, 0, offset));
            } else {
                partition.writeAsFollower(EPOCH, 0, log -> log.highWatermark(offset));
            }
        }

        /// @return whether the position has changed
        boolean skipTo(ReadBound bound) {
            long before = position;
            position = offset(bound);
            return position != before;
        }

        int readableBytes(ReadBound bound) {
            return batchBytes.subMap(position, offset(bound)).values().stream()
                    .mapToInt(bytes -> bytes)
                    .sum();
        }

        boolean hasRolled(ReadBound bound, boolean isBoundIncluded) {
            return !segmentStarts.subSet(position, false, offset(bound), isBoundIncluded).isEmpty();
        }

        private long offset(ReadBound bound) {
            return bound.offset(partition.log().offsets());
        }
    }
}
