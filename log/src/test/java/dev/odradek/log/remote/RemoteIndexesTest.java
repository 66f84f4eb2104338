package dev.odradek.log.remote;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.index.TimeIndex;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Scanner;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The segment has the offsets 100 to 199 in 100 bytes.
class RemoteIndexesTest {
    private static final RemoteSegment SEGMENT = TestSegments.segment(100, 199);

    /// @param entries `relativeOffset:position`, separated by spaces
    private static byte[] offsetIndex(String entries) {
        return index(entries, ByteBuf::writeInt);
    }

    /// @param entries `timestamp:relativeOffset`, separated by spaces
    private static byte[] timeIndex(String entries) {
        return index(entries, ByteBuf::writeLong);
    }

    private static byte[] index(String entries, ObjIntConsumer<ByteBuf> keyWriter) {
        ByteBuf content = Unpooled.buffer();
        var numbers = new Scanner(entries).useDelimiter("[ :]");
        while (numbers.hasNext()) {
            keyWriter.accept(content, numbers.nextInt());
            content.writeInt(numbers.nextInt());
        }
        return ByteBufUtil.getBytes(content);
    }

    @ParameterizedTest
    @CsvSource({
        "'', true",
        "0:0 0:0, true",
        "9:10 19:20 0:0 0:0, true",
        "9:10 19:10, true",
        "99:99, true",
        "100:99, false",
        "99:100, false",
        "9:10 9:20, false",
        "9:10 19:9, false",
        "9:10 0:0 19:20, false"
    })
    void offsetIndexMustAscendWithinItsSegment(String entries, boolean isValid) {
        assertThat(RemoteOffsetIndex.parse(SEGMENT, offsetIndex(entries)) != null)
                .isEqualTo(isValid);
    }

    @ParameterizedTest
    @CsvSource({
        "'', true",
        "0:0 0:0, true",
        "500:9 600:19 0:0 0:0, true",
        "500:9 600:9, true",
        "500:99, true",
        "500:100, false",
        "500:-1, false",
        "500:9 500:19, false",
        "500:9 600:8, false"
    })
    void timeIndexMustAscendWithinItsSegment(String entries, boolean isValid) {
        assertThat(RemoteTimeIndex.parse(SEGMENT, timeIndex(entries)) != null).isEqualTo(isValid);
    }

    @Test
    void rejectsAnIncompleteEntry() {
        assertThat(RemoteOffsetIndex.parse(SEGMENT, new byte[9])).isNull();
        assertThat(RemoteTimeIndex.parse(SEGMENT, new byte[13])).isNull();
    }

    @ParameterizedTest
    @CsvSource({"100, 0", "108, 0", "109, 10", "118, 10", "119, 20", "129, 30", "199, 30"})
    void scanStartsAtTheLastEntryAtOrBelowTheOffset(long offset, int position) {
        var index = RemoteOffsetIndex.parse(SEGMENT, offsetIndex("9:10 19:20 29:30 0:0"));

        assertThat(requireNonNull(index).position(offset)).isEqualTo(position);
    }

    @ParameterizedTest
    @CsvSource({"499, -1, 100", "500, 500, 109", "599, 500, 109", "600, 600, 119", "999, 700, 129"})
    void findsTheLastEntryAtOrBelowTheTimestamp(long targetMs, long timestampMs, long offset) {
        var index = RemoteTimeIndex.parse(SEGMENT, timeIndex("500:9 600:19 700:29 0:0"));

        assertThat(requireNonNull(index).floor(targetMs))
                .isEqualTo(new TimeIndex.Entry(timestampMs, offset));
    }
}
