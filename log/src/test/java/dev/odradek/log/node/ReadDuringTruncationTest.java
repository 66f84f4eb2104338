package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.Batches;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReadBound;
import dev.odradek.sim.DiskCall;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Tests readers whose segment is truncated and written again before they have read its bytes.
final class ReadDuringTruncationTest {
    private final MovingNode node = new MovingNode(1);

    private LogSlice readAll() {
        return (LogSlice) node.log().read(0, 10_000, ReadBound.LOG_END, true);
    }

    private void rewriteFrom(int offset) {
        node.log().truncateTo(offset);
        MovingNode.append(node.log(), 4, 1);
    }

    @Test
    void sliceYieldsNothingOnceItsRecordsAreReplaced() throws IOException {
        node.start();
        node.append(2);
        LogSlice kept = readAll();
        node.append(2);
        LogSlice replaced = readAll();
        node.append(1);
        node.log().truncateTo(4);

        rewriteFrom(2);

        assertThat(values(replaced)).isEmpty();
        assertThat(values(kept)).containsExactly("value 0 of epoch 0", "value 1 of epoch 0");
        assertThat(values(readAll())).hasSize(6).endsWith("value 5 of epoch 1");
    }

    private static List<String> values(LogSlice slice) throws IOException {
        ByteBuf bytes = Unpooled.buffer();
        slice.readInto(bytes);
        slice.release();
        return Batches.values(bytes);
    }

    @Test
    void futureLogTakesNoRecordsThatWereWrittenAfterAnUnnoticedTruncation() throws IOException {
        node.start();
        node.append(4);
        var isRewritten = new AtomicBoolean();
        node.move(MovingNode.B);
        assertThat(node.tasks.runUntil(() -> !node.reportedAssignments.isEmpty(), 1_000)).isTrue();
        node.append(2);
        node.disk.onCall((call, path) -> {
            if (call == DiskCall.READ
                    && path.startsWith(MovingNode.A)
                    && !isRewritten.getAndSet(true)) {
                rewriteFrom(2);
            }
        });

        node.tasks.runForMs(5_000);

        assertThat(node.logDirectory()).isEqualTo(MovingNode.B);
        assertThat(TestNode.values(node.log()))
                .hasSize(6)
                .contains("value 2 of epoch 1", "value 3 of epoch 1");
    }
}
