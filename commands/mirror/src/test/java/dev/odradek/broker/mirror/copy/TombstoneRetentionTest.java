package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A copy that is behind must not miss tombstones, whatever happens to the configs.
class TombstoneRetentionTest extends CopierFixture {
    @Test
    void haltsAfterALongPauseOnlyIfTombstonesMayBeMissing() {
        compactWith(TOMBSTONE_MS);
        original.append("a");
        pause(start());
        original.append("b");
        RecordCopier second = start();
        assertComplete(second);
        pause(second);
        original.append("tombstone").append("d").batches.remove(2);
        start();
        assertHalts("tombstones may be missing", "0=a", "1=b");
    }

    @Test
    void haltsAfterALongPauseDuringTheFirstCopy() {
        compactWith(TOMBSTONE_MS);
        original.append("a");
        start().close();
        tasks.runForMs(2 * TOMBSTONE_MS);
        original.append("tombstone").append("c").batches.remove(1);
        start();
        assertHalts("tombstones may be missing", "0=a");
    }

    @Test
    void haltsIfAnotherCopierBeginsWithRecordsThatWereSinceDeleted() {
        compactWith(TOMBSTONE_MS);
        ByteBuf stale = original.append("a").read(0, MIB, true);
        tasks.runForMs(2 * TOMBSTONE_MS);
        original.append("tombstone").append("c").batches.subList(0, 2).clear();
        target.beforeWrite =
                () -> {
                    if (copy.end == 0) {
                        copy.add(stale);
                    }
                };
        start();
        assertHalts("tombstones may be missing", "0=a");
    }

    @Test
    void firstCopyOfCompactedTopicMayOutlastTombstoneRetention() {
        compactWith(TOMBSTONE_MS);
        addLongPartitions(8);
        source.logs.forEach(log -> log.batches.remove(35));
        assertAllComplete(start());
    }

    @Test
    void haltsIfTheRetentionWasRaisedBeforeARestart() {
        compactWith(TOMBSTONE_MS);
        original.append("a");
        pause(start());
        removeATombstone();
        source.configs.put("delete.retention.ms", "86400000");
        start();
        assertHalts("delete.retention.ms (20000)", "0=a");
    }

    @Test
    void haltsIfCompactionWasSwitchedOffInBothClustersBeforeARestart() {
        compactWith(TOMBSTONE_MS);
        original.append("a");
        pause(start());
        removeATombstone();
        source.configs.put("cleanup.policy", "delete");
        target.configs.put("cleanup.policy", "delete");
        start();
        assertHalts("tombstones may be missing", "0=a");
    }

    @ParameterizedTest
    @CsvSource({"20000, 86400000", "86400000, 20000"})
    void haltsIfTheRetentionChangesWhileTheCopyIsBlocked(long beforeMs, long afterMs) {
        compactWith(beforeMs);
        original.append("a");
        start();
        source.readError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        tasks.runForMs(2 * TOMBSTONE_MS);
        removeATombstone();
        source.configs.put("delete.retention.ms", Long.toString(afterMs));
        source.readError = ErrorCode.NONE;
        assertHalts("delete.retention.ms (20000)", "0=a");
    }

    @Test
    void forgetsAShortRetentionOnceTheCopyHasPassedItsEnd() {
        compactWith(TOMBSTONE_MS);
        source.configs.put("delete.retention.ms", "86400000");
        original.append("a");
        RecordCopier copier = start();
        source.readError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        tasks.runForMs(2 * TOMBSTONE_MS);
        original.append("b").append("c").batches.remove(1);
        source.readError = ErrorCode.NONE;
        assertComplete(copier);
    }

    @Test
    void longFirstCopyOfAFormerlyCompactedTopicFinishes() {
        source.configs.putAll(Map.of("cleanup.policy", "delete", "delete.retention.ms", "100"));
        addLongPartitions(1);
        original.batches.remove(35);
        assertAllComplete(start());
    }

    @Test
    void longPauseIsHarmlessWithoutGaps() {
        source.configs.putAll(Map.of("cleanup.policy", "delete", "delete.retention.ms", "100"));
        original.append("a");
        pause(start());
        original.append("b");
        assertComplete(start());
    }

    private void removeATombstone() {
        original.append("tombstone").append("c").batches.remove(1);
    }
}
