package dev.odradek.broker.fetch;

import static dev.odradek.broker.fetch.FetchHarness.partitionOf;
import static dev.odradek.broker.fetch.FetchHarness.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.log.LogSlice;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Sends drawn fetches twice: while some of their partitions are not in the page cache, so that the
/// workers of two log directories continue the pass, and again while all are.
class ColdFetchesAgreeWithWarmOnesTest {
    private static final int PARTITIONS = 4;

    @AutoClose private final FetchHarness node = new FetchHarness();
    private final Random random = new Random(1);

    private record Result(int partition, short error, long highWatermark, ByteBuf records) {}

    @Test
    void workersReturnWhatTheEventLoopWould() throws IOException {
        for (int index = 0; index < PARTITIONS; index++) {
            node.add(random.ints(20, 1, 3_000).toArray());
        }
        int coldFetches = 0;
        for (int round = 0; round < 100; round++) {
            FetchRequest request = drawRequest();
            node.partitions.stream()
                    .filter(_ -> random.nextBoolean())
                    .forEach(each -> node.disk.evictAll(each.log().directory()));
            node.fetch(request);
            if (!node.work.isEmpty()) {
                coldFetches++;
                // The last partition has not been read yet.
                node.append(node.partitions.getLast(), random.nextInt(3_000));
                node.runWorkers();
            }
            List<Result> cold = results();

            node.fetch(request);

            assertThat(node.work).isEmpty();
            assertThat(results()).isEqualTo(cold);
        }
        assertThat(coldFetches).isGreaterThan(50);
    }

    /// Some offsets are at the log end, or out of range.
    private FetchRequest drawRequest() {
        FetchRequest request = request(0, 1, 2, 3).maxWaitMs(0).maxBytes(random.nextInt(20_000));
        for (int index = 0; index < PARTITIONS; index++) {
            Partition partition = node.partitions.get(index);
            partitionOf(request, index)
                    .fetchOffset(partition.log().logEndOffset() + random.nextInt(-20, 2))
                    .partitionMaxBytes(random.nextInt(8_000));
        }
        return request;
    }

    private List<Result> results() throws IOException {
        var results = new ArrayList<Result>();
        for (PartitionData data : node.returned()) {
            ByteBuf records = Unpooled.buffer();
            if (data.records() instanceof LogSlice slice) {
                slice.readInto(records);
            }
            results.add(
                    new Result(
                            data.partitionIndex(),
                            data.errorCode(),
                            data.highWatermark(),
                            records));
        }
        return results;
    }
}
