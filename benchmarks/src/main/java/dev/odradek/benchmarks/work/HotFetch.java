package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.FetchClient;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.List;

/// Consumers repeatedly read a topic that is still in the page cache, first for the warm-up time
/// and then for the measurement time.
public record HotFetch(String name, Producers producers, int partitions, long bytes)
        implements Workload {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(1);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, partitions);
        long records =
                TopicFiller.fill(broker, topic, producers, broker.pace().scaled(bytes, 50_000_000))
                        .records();
        read(broker, topic, records, broker.pace().warmUp());
        Pass pass = read(broker, topic, records, broker.pace().measured());
        broker.pace().overload().checkClient("reading", pass.clientNanos(), pass.nanos());
        CommonFigures.perGigabyte(broker, name, "broker CPU", pass.processor(), pass.bytes() / 1e9);
        // Not compared, because the client uses half of the machine.
        broker.recordDetail(
                name,
                "rate",
                "throughput",
                FigureUnit.MB_PER_SECOND,
                pass.bytes() / 1e6 / (pass.nanos() / 1e9));
        broker.delete(topic);
    }

    /// @param clientNanos the CPU time of the busier client thread
    private record Pass(long bytes, long nanos, ProcessorTime processor, long clientNanos) {
        Pass plus(Pass other) {
            return new Pass(
                    bytes + other.bytes,
                    nanos + other.nanos,
                    processor.plus(other.processor),
                    clientNanos + other.clientNanos);
        }
    }

    /// Reads the whole topic at least once, and repeats until `time` has elapsed.
    private static Pass read(MeasuredBroker broker, Topic topic, long records, Duration time)
            throws MeasurementRejectedException {
        Pass all = read(broker, topic, records);
        while (all.nanos() < time.toNanos()) {
            all = all.plus(read(broker, topic, records));
        }
        return all;
    }

    /// Reads the whole topic with one consumer per partition. Uses two threads, because a single
    /// thread could not keep up with the broker.
    private static Pass read(MeasuredBroker broker, Topic topic, long records)
            throws MeasurementRejectedException {
        var tally = new Tally();
        try (var even = LoadLoop.ordinary();
                var odd = LoadLoop.ordinary()) {
            List<FetchClient> clients =
                    MeasuredBroker.partitions(topic).stream()
                            .map(partition ->
                                    new FetchClient(
                                            partition % 2 == 0 ? even : odd,
                                            tally,
                                            topic,
                                            List.of(partition),
                                            1,
                                            (_, _, _) -> {}))
                            .toList();
            var process = broker.process();
            ProcessorTime before = process.cpuTime();
            long evenBefore = even.cpuNanos();
            long oddBefore = odd.cpuNanos();
            long start = System.nanoTime();
            for (FetchClient client : clients) {
                client.repeat(true);
                client.send(start);
            }
            await(tally, records, start);
            long nanos = System.nanoTime() - start;
            return new Pass(
                    tally.counts().bytes(),
                    nanos,
                    process.cpuTime().minus(before),
                    Math.max(even.cpuNanos() - evenBefore, odd.cpuNanos() - oddBefore));
        }
    }

    private static void await(Tally tally, long records, long startNanos)
            throws MeasurementRejectedException {
        while (tally.counts().records() < records) {
            String errors = tally.errors();
            if (errors != null) {
                throw new MeasurementRejectedException(errors);
            }
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                throw new MeasurementRejectedException(
                        "only %d of %d records were read within %s"
                                .formatted(tally.counts().records(), records, TIMEOUT));
            }
            MeasuredBroker.pause(POLL);
        }
    }
}
