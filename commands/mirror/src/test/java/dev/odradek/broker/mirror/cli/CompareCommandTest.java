package dev.odradek.broker.mirror.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.compare.ComparisonProgress;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class CompareCommandTest {
    @Test
    void printsProgress() {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        var progress = new ComparisonProgress(1, 0, 8, 2, 400, 100, 90, 50_000_000);

        CompareCommand.printProgress(progress, 10_000, new Output(out, out, true));

        assertThat(bytes.toString(UTF_8))
                .startsWith(
                        """
                        {"type":"progress","partitions":8,"finishedPartitions":2,"offsets":400,\
                        "finishedOffsets":100,"readBytes":50000000,"bytesPerSecond":5000000,\
                        "message":"Compared 2 of 8 partitions and 25% of the offsets, read: 50\
                        """);
    }
}
