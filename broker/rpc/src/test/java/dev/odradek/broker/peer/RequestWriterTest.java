package dev.odradek.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestWriterTest {
    @Test
    void frameSharesRecordsUntilItIsReleased() {
        short version = 9;
        ByteBuf records = Unpooled.buffer().writeLong(42);
        var partition =
                new ProduceRequest.PartitionProduceData().records(new BufferedRecords(records));
        var topic =
                new ProduceRequest.TopicProduceData().name("t").partitionData(List.of(partition));
        var request = new ProduceRequest().topicData(List.of(topic));
        ByteBuf body = Unpooled.buffer();
        request.write(new MessageWriter(body), version);

        ByteBuf frame = new RequestWriter("client").write(Apis.PRODUCE, version, 0, request);

        assertThat(ByteBufUtil.getBytes(frame)).endsWith(ByteBufUtil.getBytes(body));
        assertThat(records.refCnt()).isEqualTo(2);
        frame.release();
        assertThat(records.refCnt()).isEqualTo(1);
    }
}
