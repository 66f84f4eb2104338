package dev.odradek.broker.share.deadletter;

import static dev.odradek.broker.share.deadletter.DeadLetterHeader.EARLIER_TOPICS;
import static dev.odradek.broker.share.deadletter.DeadLetterHeader.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.wire.TopicNames;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The topics that a record has passed through before the dead-letter topic in which it fails
/// again. Each record carries its trail, because no broker knows the subscriptions of all groups.
///
/// @param topics most recent first
record DeadLetterTrail(List<String> topics) {
    /// The trail of a record that is not a dead-letter record.
    static final DeadLetterTrail NONE = new DeadLetterTrail(List.of());

    /// Bounds what a producer's own headers can add to a dead-letter record.
    private static final int TOPICS_MAX = 100;

    /// Reads the headers of a record in a dead-letter topic.
    static DeadLetterTrail of(RecordCursor record) {
        var topics = new ArrayList<String>();
        while (record.nextHeader()) {
            String key = record.headerKey();
            ByteBuf value = record.headerValue();
            if (value != null && (key.equals(TOPIC.key()) || key.equals(EARLIER_TOPICS.key()))) {
                Arrays.stream(value.toString(UTF_8).split(",", TOPICS_MAX))
                        .filter(TopicNames::isLegal)
                        .limit(TOPICS_MAX - topics.size())
                        .forEach(topics::add);
            }
        }
        return new DeadLetterTrail(topics);
    }

    boolean includes(String topic) {
        return topics.contains(topic);
    }

    /// Adds the header that passes the trail on, unless the trail is empty.
    void addTo(EncodedHeaders headers) {
        if (!topics.isEmpty()) {
            headers.add(EARLIER_TOPICS.key(), String.join(",", topics));
        }
    }
}
