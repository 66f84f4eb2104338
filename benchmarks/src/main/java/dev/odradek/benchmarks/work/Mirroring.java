package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.KnownRecords;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.BrokerProcess;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Measures how a warm copier catches up with a backlog. The source and the target are Odradek
/// nodes for every peer, so only the copier differs.
///
/// @param batches the size of each partition's backlog
public record Mirroring(String name, int partitions, int batches) implements Stage {
    private static final String TOPIC = "orders";
    private static final List<String> OTHER_CLUSTER = List.of("-t", "c291cmNlLW9mLW1pcnJvcg");
    private static final Await.Wait WAIT = Await.within(Duration.ofMinutes(3)).everyMs(20);

    @Override
    public boolean warmsUpClients() {
        return true;
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        Peer nodes = peer.isOdradek() ? peer : Peer.odradek();
        String directory = "bench-" + peer.key();
        try (Node from =
                        nodes.node(directory + "/source", Map.of(), OTHER_CLUSTER)
                                .start(nodes.kind());
                Node to = nodes.node(directory + "/target", Map.of()).start(nodes.kind());
                var source = new MeasuredBroker(peer, round, pace, findings, from);
                var target = new MeasuredBroker(peer, round, pace, findings, to)) {
            Topic topic = source.createForLoad(TOPIC, partitions);
            var records = new KnownRecords(topic);
            var copiers = new Copiers(peer, from, to, TOPIC);
            try (Child copier = copiers.start()) {
                await(copier, "the copier to create the topic", () -> target.isServed(topic));
                // The warm-up copies live traffic, then a backlog.
                write(source, topic, records);
                awaitCopy(copier, target, topic, records);
                copier.pause();
                write(source, topic, records);
                copier.resume();
                awaitCopy(copier, target, topic, records);

                measure(copier, source, target, topic, records);
                if (peer.isOdradek()) {
                    long start = System.nanoTime();
                    copiers.stopNow();
                    target.recordFigure(
                            name, "stop", "stop --now", FigureUnit.SECONDS, secondsSince(start));
                }
            }
            target.checkRecords(topic, records.endOffset() * partitions);
            records.verify(Clients.of(to.bootstrap()));
        }
    }

    private void measure(
            Child copier,
            MeasuredBroker source,
            MeasuredBroker target,
            Topic topic,
            KnownRecords records)
            throws MeasurementRejectedException {
        long sourceBytes = sizeBytes(source);
        long targetBytes = sizeBytes(target);
        copier.pause();
        write(source, topic, records);
        double gigabytes = (sizeBytes(source) - sourceBytes) / 1e9;

        var process = new BrokerProcess(copier.pid());
        ProcessorTime copierBefore = process.cpuTime();
        ProcessorTime targetBefore = target.cpuTime();
        long start = System.nanoTime();
        copier.resume();
        awaitCopy(copier, target, topic, records);
        double rate = gigabytes * 1e3 / secondsSince(start);
        ProcessorTime own = process.cpuTime().minus(copierBefore);
        ProcessorTime both = target.cpuTime().minus(targetBefore).plus(own);
        double stored = (sizeBytes(target) - targetBytes) / 1e9 / gigabytes;

        CommonFigures.perGigabyte(target, name, "CPU of copier and target", both, gigabytes);
        target.recordDetail(
                name,
                "copier",
                "the copier alone",
                FigureUnit.CPU_SECONDS_PER_GB,
                own.work() / gigabytes);
        target.recordFigure(name, "rate", "catching up", FigureUnit.MB_PER_SECOND, rate);
        target.recordFigure(
                name,
                "rss",
                "copier's peak resident set",
                FigureUnit.MIB,
                process.peakResidentMib());
        target.recordDetail(
                name, "stored", "bytes stored per source byte", FigureUnit.FACTOR, stored);
    }

    private void write(MeasuredBroker source, Topic topic, KnownRecords records)
            throws MeasurementRejectedException {
        records.write(Clients.of(source.node().bootstrap()), source.pace().scaled(batches, 1));
        source.checkRecords(topic, records.endOffset() * partitions);
    }

    /// Waits for one partition first, because polling all of them adds to the target's CPU time.
    private static void awaitCopy(
            Child copier, MeasuredBroker target, Topic topic, KnownRecords records) {
        for (Topic part : List.of(topic.first(1), topic)) {
            long expected = records.endOffset() * part.partitions();
            await(copier, "the copier to catch up", () -> target.records(part) >= expected);
        }
    }

    private static void await(Child copier, String description, BooleanSupplier condition) {
        WAIT.until(description, () -> !copier.isAlive() || condition.getAsBoolean());
        if (!copier.isAlive()) {
            throw new AssertionError("the copier has exited: " + copier.err() + copier.out());
        }
    }

    private static long sizeBytes(MeasuredBroker broker) {
        return MeasuredBroker.get(broker.admin().describeLogDirs(List.of(1)).allDescriptions())
                .values()
                .stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(TOPIC))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
