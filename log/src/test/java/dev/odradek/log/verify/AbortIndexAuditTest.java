package dev.odradek.log.verify;

import static dev.odradek.log.PartitionImage.aborts;
import static dev.odradek.log.PartitionImage.path;
import static dev.odradek.log.PartitionImage.script;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.PartitionImage;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.wire.record.BatchScanner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Audits the transaction index of a segment that begins at offset 10.
final class AbortIndexAuditTest {
    private final PartitionImage image;
    private final List<AbortedTransaction> corrected = new ArrayList<>();
    private TransactionTracker transactions = new TransactionTracker();

    AbortIndexAuditTest() throws IOException {
        image = new PartitionImage();
    }

    /// Returns the problem of the index, or null.
    private @Nullable String audit(String batches) throws IOException {
        var cursor =
                new IndexCursor(
                        image.disk(),
                        Disk.Access.READ,
                        path("10.txnindex"),
                        TransactionIndex.ENTRY_BYTES);
        var audit = new AbortIndexAudit(cursor, transactions, corrected::add);
        var scanner = new BatchScanner().over(script(10, batches));
        while (scanner.next()) {
            audit.onBatch(scanner.batch(), 0);
        }
        audit.finish();
        return cursor.problem();
    }

    private @Nullable TransactionTracker readSnapshot() throws IOException {
        return TransactionTracker.ofSnapshot(image.disk(), path("10.snapshot"), 10);
    }

    @ParameterizedTest
    @CsvSource({
        "plain txn1 commit1,            ''",
        "txn1 txn1 abort1,              1:10-12/13",
        "txn1 txn2 abort1 abort2,       1:10-12/11 2:11-13/14",
        "txn1 txn2 abort2 commit1,      2:11-12/10",
        "txn1 commit1 txn1 abort1,      1:12-13/14",
        "txn1 abort1 abort1,            1:10-11/12",
        "idempotent2 txn1 abort1,       1:11-12/13",
        "empty2 txn1 abort1,            1:11-12/13"
    })
    void derivesAndAcceptsTheEntriesOfTheMarkers(String batches, String entries)
            throws IOException {
        String problem = audit(batches);

        assertThat(corrected).isEqualTo(aborts(entries));
        assertThat(problem)
                .isEqualTo(
                        corrected.isEmpty()
                                ? null
                                : "lacks the transaction that was aborted at offset "
                                        + corrected.getFirst().lastOffset());

        image.abortIndex(10, entries);
        transactions = new TransactionTracker();
        assertThat(audit(batches)).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "abort1,                  1:0-10/11",
        "txn1 abort1,             1:5-11/12",
        "txn1 abort1,             1:10-11/3",
        "commit1 gap abort1,      1:11-12/13",
        "commit1 gap txn1 abort1, 1:11-13/14"
    })
    void keepsAnEntryThatEarlierOrCompactedRecordsExplain(String batches, String entry)
            throws IOException {
        image.abortIndex(10, entry);

        assertThat(audit(batches)).isNull();
        assertThat(corrected).isEqualTo(aborts(entry));
    }

    @ParameterizedTest
    @CsvSource({
        "txn1 abort1,         2:10-11/12,           1:10-11/12, lacks the transaction",
        "txn1 txn1 abort1,    1:11-12/13,           1:10-12/13, lacks the transaction",
        "commit1 txn1 abort1, 1:10-12/13,           1:11-12/13, lacks the transaction",
        "txn1 txn2 abort2,    2:11-12/11,           2:11-12/10, has a wrong last stable offset",
        "abort1,              1:10-10/11,           '',         has a wrong entry for the marker",
        "abort1,              2:5-10/11,            '',         has a wrong entry for the marker",
        "txn1 abort1,         2:5-10/11 1:10-11/12, 1:10-11/12, has an entry without a marker",
        "txn1 commit1,        1:10-11/12,           '',         has an entry without a marker"
    })
    void correctsAnEntryThatContradictsTheBatches(
            String batches, String stored, String entries, String problem) throws IOException {
        image.abortIndex(10, stored);

        assertThat(audit(batches)).startsWith(problem);
        assertThat(corrected).isEqualTo(aborts(entries));
    }

    @Test
    void continuesAfterAnEntryOfAnUnknownVersion() throws IOException {
        image.abortIndex(10, "2:5-10/11 1:4-11/12");
        image.sim.flipBit(path("10.txnindex"), 0);

        assertThat(audit("abort2 abort1")).isEqualTo("has an entry of an unknown version");
        assertThat(corrected).isEqualTo(aborts("1:4-11/12"));
    }

    /// Producer 1 has had a transaction open since offset 7, and producer 2 has none.
    @ParameterizedTest
    @CsvSource({
        "abort1,      '',         1:7-10/11",
        "txn1 abort1, 1:6-11/12,  1:7-11/12",
        "txn1 abort1, 1:8-11/12,  1:7-11/12",
        "txn2 abort2, 2:9-11/7,   2:10-11/7",
        "abort2,      2:9-10/7,   ''"
    })
    void snapshotDeterminesWhereTransactionsBegan(String batches, String stored, String entries)
            throws IOException {
        image.snapshot(10, script(7, "txn1 txn2 commit2"));
        image.abortIndex(10, stored);
        transactions = requireNonNull(readSnapshot());

        assertThat(audit(batches)).isNotNull();
        assertThat(corrected).isEqualTo(aborts(entries));
    }

    @Test
    void missingEmptyOrCorruptSnapshotProvesNothing() throws IOException {
        assertThat(readSnapshot()).isNull();

        image.snapshot(10);
        assertThat(readSnapshot()).isNull();

        image.snapshot(10, script(7, "txn1"));
        image.sim.flipBit(path("10.snapshot"), 100);
        assertThat(readSnapshot()).isNull();
    }

    @Test
    void tracksTheOpenTransactionsOldestFirst() throws IOException {
        audit("txn3 txn2 txn1 txn3 commit2 empty4");

        assertThat(transactions.open())
                .containsExactly(
                        new TransactionTracker.Open(3, (short) 0, 10),
                        new TransactionTracker.Open(1, (short) 0, 12));
    }
}
