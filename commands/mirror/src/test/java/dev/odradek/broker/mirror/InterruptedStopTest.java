package dev.odradek.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.MirrorNote;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Repeats a planned stop that was interrupted after it had aborted a waived transaction. The
/// target's `orders` has the abort marker at offset 10, where the source ends.
class InterruptedStopTest extends TwoClusters {
    @BeforeEach
    void interrupt() {
        orders.start = 2;
        source.group("shop").put("orders", consumed(3));
        run().close();
        orders.openFrom = 3;
        target.topic("orders").openFrom = 3;
        unblock();
        target.accepts = _ -> target.topic("orders").end == 10;
        assertThatThrownBy(this::stopAsPlanned).hasMessageContaining("repeat the stop");
        target.accepts = _ -> true;
        assertThat(target.topic("orders").end).isEqualTo(11);
    }

    @Test
    void succeedsAndNamesTheAbortedTransaction() {
        assertThat(messages(stopAsPlanned()))
                .singleElement()
                .asString()
                .contains("orders-0", "an interrupted stop has aborted");

        assertThat(target.topic("orders").mirror()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void doesNotCountTheMarkerAsCopied(boolean isPlanned) {
        target.notes.remove(MirrorNote.STOP.groupId());
        var _ = isPlanned ? stopAsPlanned() : stopNow();
        orders.end = 11;
        source.group("shop").put("orders", consumed(11));

        assertThat(messages(stopAsPlanned()))
                .anyMatch(line -> line.endsWith("orders-0 from offset 10"));
        assertThat(target.group("shop")).containsEntry("orders", copied(3));
    }

    @Test
    void succeedsIfTheSourceHasAbortedTheTransactionToo() {
        orders.endTransaction(false);

        assertThat(stopAsPlanned().warnings()).isEmpty();
    }

    @Test
    void failsIfTheSourceHasCommittedTheTransaction() {
        orders.endTransaction(true);

        assertFails("another outcome on the target, at offset 10");
    }

    @Test
    void failsIfTheSourceHasARecordAtTheOffsetOfTheMarker() {
        orders.end = 11;

        assertFails("lacks 1 record on the target, at offset 10");
    }

    @Test
    void failsIfTheSourceHasLostARecord() {
        orders.end = 9;

        assertFails("closed at offset 10, but ends at 9");
    }

    @Test
    void canBeUnblockedAgainIfTheWaiverHasExpired() {
        target.notes.clear();
        assertFails("unblock-groups --topics orders");

        unblock();

        assertThat(stopAsPlanned().topics()).containsExactly("orders");
    }

    private void assertFails(String reason) {
        assertThatThrownBy(this::stopAsPlanned).hasMessageContaining(reason);
        assertThat(state("orders").stage()).isEqualTo(Stage.CLOSING);
    }
}
