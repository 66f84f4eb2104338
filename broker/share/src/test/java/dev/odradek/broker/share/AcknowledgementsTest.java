package dev.odradek.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareAcknowledgeRequest.AcknowledgePartition;
import dev.odradek.wire.message.ShareAcknowledgeRequest.AcknowledgeTopic;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {
    @Test
    void omitsPartitionWithoutAcknowledgements() {
        var topic = new AcknowledgeTopic().topicId(new Uuid(1, 2));
        topic.partitions().add(new AcknowledgePartition());
        var request = new ShareAcknowledgeRequest();
        request.topics().add(topic);

        assertThat(Acknowledgements.of(request).partitions()).isEmpty();
    }

    @Test
    void readsNoTypesBeyondLimitOfRun() {
        // Reading the missing types would throw.
        var truncated = new Acknowledgement(10, 99, Collections.nCopies(3, Acknowledgement.ACCEPT));

        assertThat(truncated.lastOfRun(10, 12)).isEqualTo(12);
    }
}
