package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.batchAt;
import static dev.odradek.log.SimulatedLog.timestampOf;

import dev.odradek.log.verify.AbortIndexAudit;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A notation for logs with transactions, with one word for each offset or roll.
///
/// | word | meaning |
/// | --- | --- |
/// | `d` | a batch without a producer |
/// | `t1` | a transactional batch of producer 1 |
/// | `c1`, `a1` | its commit or abort marker |
/// | `C1` | its commit marker with the next producer epoch (KIP-890) |
/// | `/` | a roll |
/// | `-` | an offset without a record |
/// | `!` before a word | a batch that is to be damaged |
final class LogScript {
    private final SimulatedLog target;
    private final Map<Long, Integer> sequences = new HashMap<>();
    private final List<Long> marked = new ArrayList<>();

    LogScript(SimulatedLog target) {
        this.target = target;
    }

    LogScript append(String script) {
        for (String word : script.split(" +", -1)) {
            long offset = target.log.logEndOffset();
            if (word.startsWith("!")) {
                marked.add(offset);
            }
            if (word.equals("/")) {
                target.log.roll();
            } else {
                target.append(batchOf(word.replace("!", ""), offset));
            }
        }
        return this;
    }

    private ByteBuf batchOf(String word, long offset) {
        if (word.equals("d")) {
            return batchAt(offset);
        }
        long producerId = Long.parseLong(word.substring(1));
        Batches next = batch().offset(offset).epoch(0).at(timestampOf(offset));
        return switch (word.charAt(0)) {
            case 't' ->
                    next.producer(producerId, 0, sequences.merge(producerId, 1, Integer::sum) - 1)
                            .transactional()
                            .of("t");
            case 'C' -> next.producer(producerId, 1, -1).marker(true, 0);
            default -> next.producer(producerId, 0, -1).marker(word.startsWith("c"), 0);
        };
    }

    /// Returns the offsets of the words with a `!`.
    long[] marked() {
        return marked.stream().mapToLong(Long::longValue).toArray();
    }

    /// Flushes the log and corrupts the marked batches.
    void damage() throws IOException {
        target.flushAndCheckpoint();
        target.files.corrupt(marked());
    }

    /// Restarts without producer snapshots, so that recovery has to replay the damaged batches.
    void replay() throws IOException {
        target.files.deleteMatching(".*\\.snapshot");
        target.killAndRestart();
    }

    /// Describes the batches that the log has now.
    String describe() throws IOException {
        var words = new ArrayList<String>();
        long next = 0;
        for (var scanner = new BatchScanner().over(target.content()); scanner.next(); next++) {
            RecordBatchView batch = scanner.batch();
            for (; next < batch.baseOffset(); next++) {
                words.add("-");
            }
            if (next > 0 && target.files.names().contains(next + ".log")) {
                words.add("/");
            }
            words.add(wordOf(batch));
        }
        return String.join(" ", words);
    }

    private static String wordOf(RecordBatchView batch) {
        if (!batch.isControl()) {
            return batch.hasProducerId() ? "t" + batch.producerId() : "d";
        }
        String commit = batch.producerEpoch() == 0 ? "c" : "C";
        return (AbortIndexAudit.isAbort(batch) ? "a" : commit) + batch.producerId();
    }

    /// Returns the offsets of the aborted transactions, as in `0-3`.
    List<String> aborted() {
        return target
                .log
                .tiering()
                .abortedTransactions(0, target.log.logEndOffset())
                .transactions()
                .stream()
                .map(each -> each.firstOffset() + "-" + each.lastOffset())
                .toList();
    }
}
