package dev.odradek.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.TopicRecord;
import org.junit.jupiter.api.Test;

class UnchangedTopicsTest {
    @Test
    void emptyDeltaReusesTopicsImage() {
        var creation = new ImageDelta(ClusterImage.EMPTY);
        var topic = new TopicRecord().name("orders").topicId(new Uuid(1, 2));
        creation.replay(new VersionedRecord(topic, (short) 0));
        ClusterImage image = creation.apply(Provenance.NONE);

        assertThat(new ImageDelta(image).apply(image.provenance()).topics())
                .isSameAs(image.topics());
    }
}
