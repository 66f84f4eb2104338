package dev.odradek.broker.simulation.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The responses of one run as text, without the values that differ between two correct runs.
final class Transcript {
    /// Fields with clock readings, and the broker that Metadata names as the controller, which it
    /// picks at random.
    private static final Pattern ARBITRARY =
            Pattern.compile("\\b(transactionStartTimeMs|lastTimestamp|controllerId)=\\d+");

    /// The controller draws the ID of a new topic. Its rank among all IDs so far still tells a
    /// recreated topic from its predecessor.
    private static final Pattern TOPIC_ID = Pattern.compile("(?<=topicId=)[\\w-]{22}");

    private final List<Step<?, ?>> steps = new ArrayList<>();
    private final List<String> responses = new ArrayList<>();
    private final Map<String, String> topicIds = new HashMap<>();

    void add(Step<?, ?> step, Message response) {
        String text = ARBITRARY.matcher(response + batchesOf(response)).replaceAll("$1=*");
        steps.add(step);
        responses.add(TOPIC_ID.matcher(text).replaceAll(id -> rankOf(id.group())));
    }

    private String rankOf(String topicId) {
        return topicIds.computeIfAbsent(topicId, _ -> "#" + topicIds.size());
    }

    int size() {
        return responses.size();
    }

    /// Fails at the first response that differs.
    void assertSameAs(Transcript expected) {
        var earlier = new StringBuilder();
        for (int i = 0; i < size(); i++) {
            assertThat(responses.get(i))
                    .as("%s%nThe response to %s", earlier, steps.get(i))
                    .isEqualTo(expected.responses.get(i));
            earlier.append("%n%s%n    %s".formatted(steps.get(i), responses.get(i)));
        }
    }

    /// Describes the records of a response, of which `toString` shows only the size.
    private static String batchesOf(Message response) {
        Stream<@Nullable RecordBytes> records =
                switch (response) {
                    case FetchResponse fetched ->
                            fetched.responses().stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .map(FetchResponse.PartitionData::records);
                    case ShareFetchResponse fetched ->
                            fetched.responses().stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .map(ShareFetchResponse.PartitionData::records);
                    default -> Stream.empty();
                };
        var text = new StringBuilder();
        records.forEach(bytes -> {
            var scanner = new BatchScanner().over(BufferedRecords.bufferOf(bytes));
            while (scanner.next()) {
                text.append(describe(scanner.batch()));
            }
        });
        return text.toString();
    }

    /// The checksum of a marker covers a clock reading.
    private static String describe(RecordBatchView batch) {
        return " [%d: producer %d, epoch %d, %s]"
                .formatted(
                        batch.baseOffset(),
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.isControl() ? "marker" : "checksum " + batch.computeCrc());
    }
}
