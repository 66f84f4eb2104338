package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.sim.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Runs random consumers against a slow, failing store and a small pool. Each must receive exactly
/// the batches from its start offset on, and all memory must be freed afterward.
class RemoteReadScheduleTest {
    private static final int MIB = TieredBroker.MIB;
    private static final int PARTITIONS = 3;

    @Test
    void everyConsumerReceivesEveryBatchOnce() {
        Seeds.forEach(10, this::run);
    }

    private void run(long seed) {
        var random = new Random(seed);
        Map<String, String> settings =
                Map.of(
                        "odradek.remote.read.buffer.bytes",
                                String.valueOf((4 + random.nextInt(12)) * MIB),
                        "remote.log.reader.threads", String.valueOf(1 + random.nextInt(10)),
                        "remote.log.reader.max.pending.tasks",
                                String.valueOf(1 + random.nextInt(20)));
        try (var broker = new TieredBroker(seed, settings)) {
            var offsets = new ArrayList<Long>();
            TestSegment[] segments = segments(random, offsets);
            for (int i = 0; i < PARTITIONS; i++) {
                broker.tiered(i, segments);
                broker.append(i);
            }
            long end = broker.partition(0).log().logEndOffset();
            offsets.add(end - 1);
            broker.store.alignTo(random.nextBoolean() ? 1 : 1 + random.nextInt(2 * MIB));
            broker.latencyMs =
                    () -> random.nextInt(100) == 0 ? random.nextInt(40_000) : random.nextInt(60);
            broker.store.intercept(_ -> {
                if (random.nextInt(10) == 0) {
                    throw new StoreException(
                            random.nextBoolean() ? Kind.UNAVAILABLE : Kind.DAMAGED, "injected");
                }
            });

            var checks = new ArrayList<Runnable>();
            var consumers = new ArrayList<TestConsumer>();
            for (int i = 1 + random.nextInt(8); i > 0; i--) {
                TestConsumer consumer = broker.consumer();
                consumer.partitionBytesMax = 20_000 + random.nextInt(2 * MIB);
                consumer.settings.isolationLevel((byte) random.nextInt(2));
                consumer.settings.minBytes(random.nextInt(4) == 0 ? MIB : 1);
                for (int p = random.nextInt(PARTITIONS); p < PARTITIONS; p++) {
                    int partition = p;
                    long from = random.nextBoolean() ? 0 : random.nextLong(end);
                    consumer.seek(partition, from);
                    checks.add(() ->
                            assertThat(consumer.received(partition))
                                    .isEqualTo(
                                            offsets.stream()
                                                    .filter(each -> each >= from)
                                                    .toList()));
                }
                consumers.add(consumer);
                poll(broker, consumer, end, random);
            }

            assertThat(
                            broker.tasks.runUntil(
                                    () -> consumers.stream().allMatch(each -> each.hasReached(end)),
                                    3_600_000))
                    .as("all consumers reach the end")
                    .isTrue();
            checks.forEach(Runnable::run);
        }
    }

    private static void poll(TieredBroker broker, TestConsumer consumer, long end, Random random) {
        if (!consumer.hasReached(end)) {
            long pauseMs = random.nextInt(20) == 0 ? random.nextInt(40_000) : random.nextInt(20);
            consumer.send(
                    _ -> broker.loop.schedule(pauseMs, () -> poll(broker, consumer, end, random)));
        }
    }

    /// @param offsets receives the offsets of the batches
    private static TestSegment[] segments(Random random, List<Long> offsets) {
        var segments = new TestSegment[1 + random.nextInt(6)];
        long start = 0;
        for (int i = 0; i < segments.length; i++) {
            var segment = new TestSegment(start).skip(random.nextInt(2));
            for (int group = 1 + random.nextInt(6); group > 0; group--) {
                long first = segment.nextOffset();
                switch (random.nextInt(8)) {
                    case 0 -> segment.batches(1, random.nextInt(5 * MIB));
                    case 1 -> segment.legacy(random.nextInt(2));
                    case 2 -> segment.transactional(7).commit(7);
                    default -> segment.batches(1 + random.nextInt(100), random.nextInt(30_000));
                }
                LongStream.range(first, segment.nextOffset()).forEach(offsets::add);
                segment.skip(random.nextInt(3));
            }
            segments[i] = segment;
            start = segment.nextOffset();
        }
        return segments;
    }
}
