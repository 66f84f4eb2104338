package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.START_MS;
import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.WRITTEN_MS;
import static dev.odradek.broker.coordinator.hanging.ProducerLog.PRODUCER;
import static dev.odradek.groups.transaction.TransactionState.EMPTY;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.hanging.HangingRules.Subject;
import dev.odradek.broker.coordinator.hanging.ProducerEvidence.Markers;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The evidence that the logs give about a transaction that is open in producer epoch 5.
///
/// The coordinator has assigned that epoch at 500,000 ms. With the allowance for clock skew, the
/// transaction's marker cannot be older than 499,000 ms.
class ProducerEvidenceTest {
    private static final long OLD_MS = 1_000;
    private static final int SEVERAL_WINDOWS = 200;

    @AutoClose private final ClusterAfterLoss cluster = new ClusterAfterLoss();
    private final ProducerLog orders = cluster.local();
    private final ProducerLog other = cluster.ledBy(2);
    private final ProducerEvidence evidence = new ProducerEvidence(cluster.inquiry, PRODUCER);

    @Test
    void readsNothingBeforeTheFirstTransactionOfAProducer() {
        orders.fill(3, OLD_MS).write("data5", WRITTEN_MS);

        Subject subject = subject();

        assertThat(subject.previous()).isNull();
        assertThat(subject.isPreviousUnknown()).isFalse();
        assertThat(cluster.requests(FetchRequest.class)).isEmpty();
    }

    @Test
    void readsBackToThePreviousMarkerAndNoFurther() {
        orders.fill(SEVERAL_WINDOWS, OLD_MS)
                .write("data5 abort5", 2_000)
                .write(8, "data5 commit5", 3_000);
        orders.fill(100, 4_000).write("data5", WRITTEN_MS);

        Subject subject = subject();

        assertThat(subject.previous())
                .isEqualTo(new ProducerTrace((short) 5, new EndTxnMarker(false, 0), 2_000));
        assertThat(subject.isPreviousUnknown()).isFalse();
        assertThat(orders.lowestFetched).isPositive();
    }

    @Test
    void ignoresThePreviousMarkerOfAnEarlierEpoch() {
        orders.write("data4 commit4 data5", WRITTEN_MS);

        Subject subject = subject();

        assertThat(subject.previous()).isNull();
        assertThat(subject.isPreviousUnknown()).isFalse();
    }

    @Test
    void previousMarkerIsUnknownIfItIsDeleted() {
        orders.write("data5 commit5 data5", WRITTEN_MS).deleteBefore(2);

        assertThat(subject().isPreviousUnknown()).isTrue();
    }

    @Test
    void previousMarkerIsUnknownIfCompactionMayHaveRemovedALaterOne() {
        orders.write("commit5 data5 commit5", OLD_MS).fill(1, OLD_MS).write("data5", WRITTEN_MS);
        orders.compacted.addAll(List.of(1L, 2L));

        assertThat(subject().isPreviousUnknown()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "true,  '',      -1, -1, true",
        "true,  commit5, -1, -1, true",
        "true,  commit5,  0, -1, false",
        "true,  commit5, -1,  0, false",
        "false, commit5, -1, -1, false"
    })
    void transactionPrecedesTheRestartIfAllTimestampsAndTheLeaderEpochAgree(
            boolean isInherited,
            String marker,
            long markerOffsetMs,
            long writtenOffsetMs,
            boolean precedes) {
        orders.write(marker, START_MS + markerOffsetMs).write("data5", START_MS + writtenOffsetMs);
        if (isInherited) {
            orders.failOver();
        }

        assertThat(subject().restartMs()).isEqualTo(precedes ? START_MS : Long.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource({
        "data4 commit4,       900000, false",
        "data5,               900000, false",
        "data5 commit5 data5, 498999, true",
        "data5 commit5,       498999, false",
        "data5 commit5,       499000, true",
        "data5 commit6,       498999, true"
    })
    void searchesOnlyPartitionsWhoseProducerStateAllowsAMarker(
            String batches, long timestampMs, boolean isSearched) {
        other.write(batches, timestampMs).fill(1, WRITTEN_MS);

        search(false);

        assertThat(other.lowestFetched >= 0).isEqualTo(isSearched);
    }

    @ParameterizedTest
    @CsvSource({
        "data5 commit5,               false, commit5",
        "data5 abort6,                false, abort6",
        "data5 commit5 data5 abort5,  false, commit5 abort5",
        "data5 commit5 commit5,       false, commit5",
        "data4 commit5,               true,  ''",
        "commit6,                     false, ''",
        "commit6,                     true,  commit6",
        "commit5 commit6,             true,  commit6",
        "abort6,                      true,  ''",
        "data6 commit6,               true,  ''",
        "commit7,                     true,  ''"
    })
    void findsTheMarkersThatEndRecordsOfItsEpoch(
            String batches, boolean bumpsEpochs, String endings) {
        other.write(batches, WRITTEN_MS);

        assertThat(describe(search(bumpsEpochs))).isEqualTo(endings);
    }

    @Test
    void findsAMarkerBeforeManyRecentRecords() {
        other.write("data5 commit5", WRITTEN_MS).fill(SEVERAL_WINDOWS, WRITTEN_MS);

        assertThat(describe(search(false))).isEqualTo("commit5");
    }

    @ParameterizedTest
    @CsvSource({"commit5, commit5", "commit6, commit6", "commit7, ''", "data6, ''"})
    void readsOldRecordsOnlyToSeeWhatAMarkerEnds(String recent, String endings) {
        other.write("data5", OLD_MS).fill(SEVERAL_WINDOWS, OLD_MS).write(recent, WRITTEN_MS);
        if (recent.startsWith("data")) {
            other.write("commit6", WRITTEN_MS);
        }

        assertThat(describe(search(false))).isEqualTo(endings);
        assertThat(other.lowestFetched == 0).isEqualTo(!endings.isEmpty());
    }

    @Test
    void stopsAtTheFirstRecentOffset() {
        other.fill(100, OLD_MS).write("data5 commit5", WRITTEN_MS).fill(62, WRITTEN_MS);

        search(false);

        assertThat(other.lowestFetched).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({
        "data4,   900000, true",
        "data5,   498999, false",
        "commit5, 498999, true",
        "commit5, 499000, false",
        "commit6, 498999, false"
    })
    void stopsAtABatchOfAnEarlierTransaction(String batch, long timestampMs, boolean stops) {
        other.fill(SEVERAL_WINDOWS, WRITTEN_MS)
                .write(batch, timestampMs)
                .write("abort7", WRITTEN_MS);

        search(false);

        assertThat(other.lowestFetched > 0).isEqualTo(stops);
    }

    /// The log had `data5 commit5`, and then the remaining batches.
    @ParameterizedTest
    @CsvSource({
        "2, '',            900000, true",
        "2, '',            899999, false",
        "2, abort6,        900000, true",
        "2, data6 commit6, 900000, false",
        "1, '',            900000, false",
        "0, '',            900000, false"
    })
    void markerMayBeDeletedIfNothingOfItsEpochRemains(
            long logStartOffset, String remaining, long timestampMs, boolean mayBeDeleted) {
        other.write("data5 commit5 " + remaining, timestampMs)
                .fill(1, WRITTEN_MS)
                .deleteBefore(logStartOffset);

        assertThat(search(false).mayBeDeleted).isEqualTo(mayBeDeleted);
    }

    @Test
    void reportsAPartitionThatCannotBeRead() {
        other.write("data5 commit5", WRITTEN_MS);
        cluster.metadata.fence(2);

        assertThat(search(false).failures).containsOnlyKeys(other.id());
    }

    private Subject subject() {
        var limits = new Resolution.Limits(60_000, false, 86_400_000, START_MS, START_MS);
        return cluster.await(evidence.subjectOf(orders.open(), limits));
    }

    private Markers search(boolean bumpsEpochs) {
        orders.write("data5", WRITTEN_MS);
        var changes =
                List.of(
                        new CoordinatorHistory.Change(
                                4, ONGOING, Set.of(), bumpsEpochs, 400_000, 0),
                        new CoordinatorHistory.Change(5, EMPTY, Set.of(), bumpsEpochs, 500_000, 0));
        var rules = new HangingRules(subject(), new CoordinatorHistory(changes, 3), false);
        var states = Map.of(orders.id(), orders.producer(), other.id(), other.producer());
        return cluster.await(evidence.markersOf(orders.open(), rules, states, START_MS));
    }

    private static String describe(Markers found) {
        return found.endings.stream()
                .map(each -> (each.committed() ? "commit" : "abort") + each.epoch())
                .collect(Collectors.joining(" "));
    }
}
