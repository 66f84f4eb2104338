package dev.odradek.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.share.Acknowledgements.Result;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import dev.odradek.wire.message.ShareFetchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShareResponsesTest {
    /// A client can list any number of topics.
    private static final int TOPICS = 200_000;

    private static List<Result> errorResults() {
        var results = new ArrayList<Result>();
        for (int partition = 0; partition < 2; partition++) {
            for (int topic = 1; topic <= TOPICS; topic++) {
                results.add(
                        new Result(
                                new PartitionId(new Uuid(0, topic), partition),
                                ErrorCode.UNKNOWN_TOPIC_ID,
                                null));
            }
        }
        return results;
    }

    @Test
    void fetchResponseListsEachTopicAndPartitionOnce() {
        ShareFetchResponse response = ShareResponses.of(new LinkedHashMap<>(), errorResults());

        assertThat(response.responses()).hasSize(TOPICS);
        assertThat(response.responses()).allMatch(topic -> topic.partitions().size() == 2);
    }

    @Test
    void acknowledgeResponseListsEachTopicOnce() {
        ShareAcknowledgeResponse response = ShareResponses.of(errorResults());

        assertThat(response.responses()).hasSize(TOPICS);
        assertThat(response.responses()).allMatch(topic -> topic.partitions().size() == 2);
    }
}
