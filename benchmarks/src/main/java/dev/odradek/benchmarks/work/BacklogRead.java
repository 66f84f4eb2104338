package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.FetchClient;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.util.List;

/// A measurement of producers at a fixed rate while one consumer reads a backlog.
///
/// @param producedRecords includes the warm-up
/// @param readBytes the bytes that the consumer read during the measurement
record BacklogRead(LoadMeter.Reading producers, long producedRecords, long readBytes) {
    /// Runs `live` on `topic`, and starts the consumer after the warm-up.
    static BacklogRead measure(MeasuredBroker broker, FixedRate live, Topic topic, Topic backlog)
            throws MeasurementRejectedException {
        long written = broker.records(backlog);
        var produced = new Tally();
        var read = new Tally();
        LoadMeter.Reading beside;
        long readBytes;
        try (var loop = LoadLoop.realtime();
                var readers = LoadLoop.ordinary()) {
            List<ProduceClient> clients = live.producers().connect(loop, produced, topic);
            FetchClient reader = reader(readers, read, backlog);
            var meter = new LoadMeter(broker, loop, produced);
            try (var schedule = new OpenLoop(clients, live.perSecond(topic))) {
                MeasuredBroker.pause(broker.pace().warmUp());
                start(reader);
                beside = meter.measureNow(schedule, broker.pace().measured());
                readBytes = read.counts().bytes();
                if (broker.pace().scale() >= 1 && read.counts().records() >= written) {
                    throw new MeasurementRejectedException(
                            "the consumer reached the end of the backlog before the measurement ended");
                }
            }
            reader.repeat(false);
            meter.finish();
        }
        check(read);
        return new BacklogRead(beside, produced.counts().records(), readBytes);
    }

    /// Connects a consumer of all partitions, which waits for [#start].
    static FetchClient reader(LoadLoop loop, Tally read, Topic topic) {
        return new FetchClient(
                loop, read, topic, MeasuredBroker.partitions(topic), 1, (_, _, _) -> {});
    }

    static void start(FetchClient reader) {
        reader.repeat(true);
        reader.send(System.nanoTime());
    }

    /// Rejects the measurement if the consumer received errors.
    static void check(Tally read) throws MeasurementRejectedException {
        String errors = read.errors();
        if (errors != null) {
            throw new MeasurementRejectedException(errors);
        }
    }

    double readMbPerSecond() {
        return readBytes / 1e6 / producers.seconds();
    }
}
