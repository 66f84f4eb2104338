package dev.odradek.groups.shard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UndoCounterTest {
    @Test
    void revertsOnlyRecordedChanges() {
        var undo = new UndoLog();
        var counter = new UndoCounter(undo);
        counter.add(5);
        undo.startRecording();
        counter.add(7);
        counter.add(-2);
        assertThat(counter.get()).isEqualTo(10);

        undo.revertTo(0);

        assertThat(counter.get()).isEqualTo(5);
    }
}
