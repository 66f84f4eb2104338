package dev.odradek.broker.registry.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.registry.state.RecordKey;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Schema;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.broker.registry.topic.SchemaReplay.Outcome;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SchemaReplayTest {
    private final SchemaReplay replay = new SchemaReplay();

    private static ByteBuf batch(long offset, int sequence, long nonce, int id) {
        var schema = new Schema("AVRO", "schema " + id, List.of(), Map.of(), Map.of());
        ByteBuf batch =
                OwnBatches.encode(
                        List.of(new Version(new VersionKey("s", id), id, schema).toRecord()),
                        sequence,
                        nonce,
                        id,
                        0);
        new RecordBatchView().wrap(batch, 0).baseOffset(offset);
        return batch;
    }

    @Test
    void onlyTheNonceTellsTheWinnerFromALoserOfEqualSize() {
        assertThat(replay.claim(7)).isZero();
        replay.apply(batch(0, 0, 8, 1));
        assertThat(replay.outcome()).isEqualTo(Outcome.LOST);

        assertThat(replay.claim(9)).isEqualTo(2);
        assertThat(replay.outcome()).isEqualTo(Outcome.OPEN);
        replay.apply(batch(2, 2, 9, 2));
        replay.apply(batch(4, 4, 1, 3));
        assertThat(replay.outcome()).isEqualTo(Outcome.WON);
    }

    @Test
    void timedOutBatchThatArrivesLateTakesItsId() {
        var _ = replay.claim(1);
        var _ = replay.claim(2);

        replay.apply(batch(0, 0, 1, 1));

        assertThat(replay.outcome()).isEqualTo(Outcome.LOST);
        assertThat(replay.state().highestId()).isOne();
    }

    @Test
    void highestIdAndSequenceSurviveInTheMarkerAlone() {
        replay.apply(OwnBatches.encode(List.of(), Integer.MAX_VALUE, 1, 41, 0));

        assertThat(replay.state().highestId()).isEqualTo(41);
        assertThat(replay.state().value(RecordKey.Type.CONFIG, RegistryState.MARKER)).isNull();
        assertThat(replay.claim(2)).isZero();
    }

    @Test
    void reloadsAfterTheCleanerHasOvertakenIt() {
        replay.apply(batch(0, 0, 1, 1));
        replay.onCaughtUp();
        var _ = replay.claim(2);

        replay.apply(batch(6, 6, 3, 4));

        assertThat(replay.isLoaded()).isFalse();
        assertThat(replay.position()).isZero();
        assertThat(replay.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(replay.state().versions().subjects()).isEmpty();
        assertThat(replay.state().highestId()).isOne();
    }

    @Test
    void neverLoadsFromTwoReplicas() {
        replay.apply(batch(0, 0, 1, 1));
        replay.onOtherReplica();
        assertThat(replay.position()).isZero();

        replay.apply(batch(0, 0, 1, 1));
        replay.onCaughtUp();
        replay.onOtherReplica();
        assertThat(replay.position()).isPositive();
    }

    @Test
    void stopsBeforeACorruptBatch() {
        ByteBuf batch = batch(0, 0, 1, 1);
        batch.setByte(100, ~batch.getByte(100));

        assertThatThrownBy(() -> replay.apply(batch)).isInstanceOf(MalformedBatchException.class);
        assertThat(replay.position()).isZero();
    }
}
