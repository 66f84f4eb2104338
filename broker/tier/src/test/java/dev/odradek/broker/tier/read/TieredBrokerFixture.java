package dev.odradek.broker.tier.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// The base of tests that each use one [TieredBroker].
@SuppressWarnings("NullAway.Init") // initialized in start()
abstract class TieredBrokerFixture {
    static final int MIB = TieredBroker.MIB;
    static final String BUFFER_BYTES = "odradek.remote.read.buffer.bytes";

    @TempDir Path directory;
    TieredBroker broker;

    @BeforeEach
    void start() {
        broker = new TieredBroker(directory.resolve("default"), 7, Map.of());
    }

    /// Replaces the broker, which must not have partitions yet.
    void restartWith(String setting, Object value) {
        broker.local(0);
        broker.close();
        broker =
                new TieredBroker(directory.resolve("custom"), 7, Map.of(setting, value.toString()));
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
