package dev.odradek.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

/// Sends all but the first byte of a file with pages of four bytes.
class SharedPagesTest {
    private final SimFile file = new SimFile(1, new SimVolume());
    private final ByteBuf sent = Unpooled.copiedBuffer("bcdefghij", US_ASCII);
    private final SharedPages pages = new SharedPages(file, 1, sent, 4);

    SharedPagesTest() {
        write("abcdefghij", 0);
        file.sharedPages.add(pages);
    }

    @Test
    void truncationZeroesOnlyTheRestOfItsPage() {
        file.truncate(5);

        assertThat(received()).isEqualTo("bcde...ij");
    }

    @Test
    void appendShowsOnlyInTheDividedPage() {
        file.truncate(6);
        write("GHIJ", 6);

        assertThat(received()).isEqualTo("bcdefGHij");
    }

    @Test
    void truncationAtPageBoundaryChangesNothing() {
        file.truncate(4);
        write("EFGH", 4);

        assertThat(received()).isEqualTo("bcdefghij");
    }

    @Test
    void bytesThatWereReadStayUnchanged() {
        pages.onRead();
        file.truncate(2);

        assertThat(received()).isEqualTo("bcdefghij");
    }

    private void write(String text, int position) {
        file.write(text.getBytes(US_ASCII), position);
    }

    private String received() {
        return sent.toString(US_ASCII).replace('\0', '.');
    }
}
