package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Deliveries;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.load.ShareClient;
import dev.odradek.benchmarks.load.ShareGroupStart;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Members of a share group fetch and accept the records of one partition in a closed loop. When
/// all records are consumed, a new group starts.
///
/// @param fetchBytesMax the value of `fetch.max.bytes`
public record ShareConsumers(String name, int members, int fetchBytesMax) implements Workload {
    private static final Producers PRODUCERS =
            new Producers(RecordShape.plain(100, 145), 4, Producers.ALL);
    private static final long BYTES = 400_000_000;
    private static final long BYTES_MIN = 20_000_000;
    private static final Duration POLL = Duration.ofMillis(1);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, 1);
        long records =
                TopicFiller.fill(broker, topic, PRODUCERS, broker.pace().scaled(BYTES, BYTES_MIN))
                        .records();
        // Warm up three times as long as usual, because the rate is only a few hundred requests per
        // second.
        read(broker, topic, records, "warm-up", broker.pace().warmUp().multipliedBy(3));
        Pass pass = read(broker, topic, records, "measured", broker.pace().measured());
        broker.pace().overload().checkClient("reading", pass.clientNanos(), pass.nanos());
        broker.recordFigure(
                name,
                "rate",
                "consumed",
                FigureUnit.RECORDS_PER_SECOND,
                pass.records() / (pass.nanos() / 1e9));
        double each = 1e6 / pass.records();
        FigureUnit unit = FigureUnit.CPU_MICROS_PER_RECORD;
        broker.recordFigure(name, "cpu", "broker CPU", unit, pass.processor().work() * each);
        broker.recordDetail(name, "gc", "of which GC", unit, pass.processor().collector() * each);
        broker.recordDetail(
                name, "jit", "JIT compilation", unit, pass.processor().compilers() * each);
        broker.delete(topic);
    }

    private record Pass(long records, long nanos, ProcessorTime processor, long clientNanos) {
        Pass plus(Pass other) {
            return new Pass(
                    records + other.records,
                    nanos + other.nanos,
                    processor.plus(other.processor),
                    clientNanos + other.clientNanos);
        }
    }

    /// Runs one group after another until `time` has elapsed.
    private Pass read(
            MeasuredBroker broker, Topic topic, long records, String groups, Duration time)
            throws MeasurementRejectedException {
        Pass all = read(broker, topic, records, name + "-" + groups + "-0", time.toNanos());
        for (int group = 1; all.nanos() < time.toNanos(); group++) {
            all =
                    all.plus(
                            read(
                                    broker,
                                    topic,
                                    records,
                                    name + "-" + groups + "-" + group,
                                    time.toNanos() - all.nanos()));
        }
        return all;
    }

    /// Runs a new group until it has consumed all records or the time is up.
    private Pass read(MeasuredBroker broker, Topic topic, long records, String group, long nanosMax)
            throws MeasurementRejectedException {
        try {
            ShareGroupStart.start(broker.admin(), topic, group);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to start share group " + group, e);
        }
        var tally = new Tally();
        var deliveries = new Deliveries();
        Pass pass;
        try (var loop = LoadLoop.ordinary()) {
            List<ShareClient> clients = new ArrayList<>();
            for (int member = 0; member < members; member++) {
                clients.add(new ShareClient(loop, tally, topic, group, fetchBytesMax, deliveries));
            }
            ProcessorTime before = broker.cpuTime();
            long clientBefore = loop.cpuNanos();
            long start = System.nanoTime();
            for (ShareClient client : clients) {
                client.repeat(true);
                client.send(start);
            }
            while (tally.counts().records() < records
                    && System.nanoTime() - start < nanosMax
                    && tally.errors() == null) {
                MeasuredBroker.pause(POLL);
            }
            pass =
                    new Pass(
                            tally.counts().records(),
                            System.nanoTime() - start,
                            broker.cpuTime().minus(before),
                            loop.cpuNanos() - clientBefore);
            clients.forEach(client -> client.repeat(false));
            new LoadMeter(broker, loop, tally).finish();
        }
        String faults = deliveries.faults();
        if (faults != null) {
            throw new MeasurementRejectedException(faults);
        }
        return pass;
    }
}
