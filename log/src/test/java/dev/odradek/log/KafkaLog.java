package dev.odradek.log;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.AbortedTxn;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogOffsetsListener;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.apache.kafka.tools.DumpLogSegments;

/// Apache Kafka's log implementation on a partition directory, used as the oracle.
public final class KafkaLog implements AutoCloseable {
    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final BrokerTopicStats stats = new BrokerTopicStats();
    public final UnifiedLog log;

    public KafkaLog(Path directory, LogConfig config, boolean clean, long start, long recoveryPoint)
            throws IOException {
        this(
                directory,
                config,
                clean,
                start,
                recoveryPoint,
                Time.SYSTEM,
                new ProducerStateManagerConfig(86_400_000, false));
    }

    public KafkaLog(
            Path directory,
            LogConfig config,
            boolean clean,
            long start,
            long recoveryPoint,
            Time time,
            ProducerStateManagerConfig producers)
            throws IOException {
        scheduler.startup();
        log =
                UnifiedLog.create(
                        directory.toFile(),
                        config(config),
                        start,
                        recoveryPoint,
                        scheduler,
                        stats,
                        time,
                        900_000,
                        producers,
                        600_000,
                        new LogDirFailureChannel(1),
                        clean,
                        Optional.empty(),
                        new ConcurrentHashMap<>(),
                        config.tiering().enabled(),
                        LogOffsetsListener.NO_OP_OFFSETS_LISTENER);
    }

    private static org.apache.kafka.storage.internals.log.LogConfig config(LogConfig config) {
        var settings =
                new HashMap<>(
                        Map.of(
                                "internal.segment.bytes",
                                        Integer.toString(config.segments().segmentBytes()),
                                "index.interval.bytes",
                                        Integer.toString(config.segments().indexIntervalBytes()),
                                "segment.index.bytes",
                                        Integer.toString(config.segments().indexBytes()),
                                "delete.retention.ms",
                                        Long.toString(config.compaction().deleteRetentionMs()),
                                "preallocate", Boolean.toString(config.segments().preallocate()),
                                "file.delete.delay.ms", "3600000"));
        TieringConfig tiering = config.tiering();
        if (tiering.enabled()) {
            settings.put("remote.storage.enable", "true");
            settings.put("remote.log.copy.disable", Boolean.toString(tiering.copyDisabled()));
            settings.put("local.retention.bytes", Long.toString(tiering.localRetentionBytes()));
            settings.put("retention.bytes", Long.toString(config.retention().retentionBytes()));
        }
        return new org.apache.kafka.storage.internals.log.LogConfig(settings);
    }

    public void append(ByteBuf records, int epoch, boolean marker) {
        log.appendAsLeader(
                memoryRecords(records),
                epoch,
                marker ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT,
                RequestLocal.noCaching(),
                VerificationGuard.SENTINEL,
                (short) 0);
    }

    public static MemoryRecords memoryRecords(ByteBuf records) {
        ByteBuffer copy = ByteBuffer.allocate(records.readableBytes());
        records.getBytes(records.readerIndex(), copy);
        return MemoryRecords.readableRecords(copy.flip());
    }

    public ByteBuf readAll() throws IOException {
        ByteBuf all = Unpooled.buffer();
        long next = log.logStartOffset();
        while (next < log.logEndOffset()) {
            FetchDataInfo read = log.read(next, 64 * 1024, FetchIsolation.LOG_END, true);
            if (read.records.sizeInBytes() == 0) {
                break;
            }
            var part = ByteBuffer.allocate(read.records.sizeInBytes());
            ((FileRecords) read.records).readInto(part, 0);
            var scanner =
                    new dev.odradek.wire.record.BatchScanner().over(Unpooled.wrappedBuffer(part));
            while (scanner.next()) {
                if (scanner.batch().lastOffset() >= next) {
                    all.writeBytes(scanner.batch().slice());
                    next = scanner.batch().nextOffset();
                }
            }
        }
        return all;
    }

    /// Returns the observable state of the log, one fact per line.
    public List<String> facts() throws IOException {
        var facts = new ArrayList<String>();
        log.updateHighWatermark(log.logEndOffset());
        facts.add("start " + log.logStartOffset() + " end " + log.logEndOffset());
        facts.add("stable " + log.lastStableOffset());
        log.leaderEpochCache()
                .epochEntries()
                .forEach(entry -> facts.add("epoch " + entry.epoch() + " " + entry.startOffset()));
        var producers = new TreeMap<Long, String>();
        log.activeProducers()
                .forEach(p ->
                        producers.put(
                                p.producerId(),
                                p.producerEpoch()
                                        + " "
                                        + p.lastSequence()
                                        + " "
                                        + p.lastTimestamp()
                                        + " "
                                        + p.coordinatorEpoch()
                                        + " "
                                        + p.currentTxnStartOffset()));
        producers.forEach((id, text) -> facts.add("producer " + id + " " + text));
        for (AbortedTxn aborted :
                log.collectAbortedTransactions(log.logStartOffset(), log.logEndOffset())) {
            facts.add(
                    "aborted "
                            + aborted.producerId()
                            + " "
                            + aborted.firstOffset()
                            + " "
                            + aborted.lastOffset());
        }
        return facts;
    }

    public String offsetFor(long timestamp) {
        return log.fetchOffsetByTimestamp(timestamp, Optional.empty())
                .timestampAndOffsetOpt()
                .map(found -> found.timestamp + " " + found.offset)
                .orElse("none");
    }

    @Override
    public void close() throws IOException {
        log.prepareActiveSegmentForClose();
        log.close();
        stopScheduler();
    }

    /// Closes the log without a clean shutdown, leaving the files unchanged.
    public void kill() throws IOException {
        log.closeQuietly();
        stopScheduler();
    }

    private void stopScheduler() throws IOException {
        try {
            scheduler.shutdown();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        stats.close();
    }

    /// Returns the errors that `kafka-dump-log` reports for the files of a directory.
    public static String dumpLogErrors(Path directory, String... options) throws IOException {
        List<String> files;
        try (var list = Files.list(directory)) {
            files =
                    list.map(Path::toString)
                            .filter(name ->
                                    name.matches(
                                            ".*\\d{20}\\.(log|index|timeindex|txnindex|snapshot)"))
                            .sorted()
                            .toList();
        }
        var arguments = new ArrayList<>(List.of(options));
        arguments.add("--files");
        arguments.add(String.join(",", files));
        PrintStream out = System.out;
        PrintStream err = System.err;
        var errors = new ByteArrayOutputStream();
        var printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(errors, true, StandardCharsets.UTF_8));
        try {
            DumpLogSegments.main(arguments.toArray(new String[0]));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        String text = printed.toString(StandardCharsets.UTF_8);
        // The tool reports this for every file that does not start at offset 0.
        String quirk = "Non-consecutive offsets in [^\\n]*\\n {2}-1 is followed by \\d+\\n(?! )";
        return errors.toString(StandardCharsets.UTF_8).replaceAll(quirk, "")
                + (text.contains("isvalid: false") ? "invalid batch" : "");
    }
}
