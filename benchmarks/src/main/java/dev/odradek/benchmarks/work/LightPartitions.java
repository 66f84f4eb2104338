package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.BlockDevice;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;

/// A light load spread over many partitions. Measures the writes that reach the disk.
///
/// A broker that never flushes relies on the kernel, which by default writes pages back after 30
/// seconds. The benchmark syncs the file system at this interval, so that the result does not
/// depend on the machine's `vm.dirty_expire_centisecs` or on the phase of the write-back.
public record LightPartitions(String name, Producers producers, int partitions, Rate rate)
        implements Workload {
    private static final Duration WRITE_BACK = Duration.ofSeconds(30);
    private static final Duration WRITE_BACK_MIN = Duration.ofSeconds(2);
    private static final int MEASURED_INTERVALS = 2;
    private static final int PARTITIONS_MIN = 50;

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Pace pace = broker.pace();
        Topic topic = broker.create(name, Math.toIntExact(pace.scaled(partitions, PARTITIONS_MIN)));
        Duration interval = pace.scaled(WRITE_BACK, WRITE_BACK_MIN);
        var device = new BlockDevice(broker.node().directory());
        var tally = new Tally();
        try (var loop = LoadLoop.realtime()) {
            var clients = producers.connect(loop, tally, topic);
            try (var _ = new OpenLoop(clients, rate.requestsPerSecond(producers, topic))) {
                // The first interval covers the creation of the files, and lets the broker adapt.
                writeBackAfter(interval, device);
                measure(broker, device, interval, tally);
            }
            new LoadMeter(broker, loop, tally).finish();
        }
        broker.checkRecords(topic, tally.counts().records());
    }

    private void measure(
            MeasuredBroker broker, BlockDevice device, Duration interval, Tally tally) {
        long start = System.nanoTime();
        long producedBefore = tally.counts().bytes();
        BlockDevice.Writes before = device.writes();
        for (int i = 0; i < MEASURED_INTERVALS; i++) {
            writeBackAfter(interval, device);
        }
        BlockDevice.Writes writes = device.writes().minus(before);
        long produced = tally.counts().bytes() - producedBefore;
        double seconds = (System.nanoTime() - start) / 1e9;
        broker.recordDetail(
                name, "produced", "produced", FigureUnit.MB_PER_SECOND, produced / 1e6 / seconds);
        broker.recordFigure(
                name,
                "bytes",
                "written to disk",
                FigureUnit.DISK_MB_PER_SECOND,
                writes.bytes() / 1e6 / seconds);
        broker.recordFigure(
                name,
                "writes",
                "disk write requests",
                FigureUnit.DISK_WRITES_PER_SECOND,
                writes.count() / seconds);
    }

    private static void writeBackAfter(Duration interval, BlockDevice device) {
        MeasuredBroker.pause(interval);
        device.sync();
    }
}
