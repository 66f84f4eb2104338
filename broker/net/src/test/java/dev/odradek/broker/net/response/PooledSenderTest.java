package dev.odradek.broker.net.response;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PooledRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class PooledSenderTest {
    @Test
    void smallChunksDoNotHoldTheirBuffer() {
        ByteBuf page = Unpooled.copiedBuffer("-records", UTF_8).skipBytes(1);
        var records = new OnePage(page);
        var sender = new PooledSender(records);

        ByteBuf first = sender.next(ByteBufAllocator.DEFAULT, 3);
        ByteBuf second = sender.next(ByteBufAllocator.DEFAULT, 100);
        records.release();

        assertThat(page.refCnt()).isZero();
        assertThat(first.toString(UTF_8)).isEqualTo("rec");
        assertThat(second.toString(UTF_8)).isEqualTo("ords");
        first.release();
        second.release();
    }

    private record OnePage(ByteBuf page) implements PooledRecords {
        @Override
        public List<ByteBuf> buffers() {
            return List.of(page);
        }

        @Override
        public int sizeBytes() {
            return page.readableBytes();
        }

        @Override
        public boolean isScarce() {
            return false;
        }

        @Override
        public void release() {
            page.release();
        }
    }
}
