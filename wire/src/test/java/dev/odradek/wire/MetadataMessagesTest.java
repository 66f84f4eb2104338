package dev.odradek.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataMessagesTest {
    @Test
    void keepsTheFirstOccurrenceOfEachTopicInOrder() {
        var b = new MetadataRequestTopic().name("BB");
        var a = new MetadataRequestTopic().name("Aa");
        var byId = new MetadataRequestTopic().name(null).topicId(new Uuid(1, 1));
        var neither = new MetadataRequestTopic().name(null);

        assertThat(MetadataMessages.distinct(List.of(b, byId, a, neither, b, neither, byId)))
                .containsExactly(b, byId, a, neither);
    }
}
