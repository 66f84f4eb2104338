package dev.odradek.broker.tier.read;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;

/// The base of tests that each use one [TieredBroker].
abstract class TieredBrokerFixture {
    static final int MIB = TieredBroker.MIB;
    static final String BUFFER_BYTES = "odradek.remote.read.buffer.bytes";

    TieredBroker broker = new TieredBroker(7, Map.of());

    /// Replaces the broker with one that has a static setting.
    void restartWith(String setting, Object value) {
        broker.close();
        broker = new TieredBroker(7, Map.of(setting, value.toString()));
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    static TestSegment segment(long startOffset, int batches, int valueBytes) {
        return new TestSegment(startOffset).batches(batches, valueBytes);
    }

    static List<Long> range(long from, long until) {
        return LongStream.range(from, until).boxed().toList();
    }
}
