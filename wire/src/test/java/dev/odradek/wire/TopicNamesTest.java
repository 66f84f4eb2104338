package dev.odradek.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;

class TopicNamesTest {
    @Test
    void acceptsAndRejectsTheSameNamesAsKafkaWithTheSameMessages() {
        var names =
                new ArrayList<>(List.of("", ".", "..", "...", "x".repeat(249), "x".repeat(250)));
        for (char c = 0; c < 0x180; c++) {
            names.add("a" + c);
        }

        for (String name : names) {
            Optional<String> expected =
                    Optional.ofNullable(catchThrowable(() -> Topic.validate(name)))
                            .map(Throwable::getMessage);
            assertThat(TopicNames.validationError(name)).as(name).isEqualTo(expected);
            assertThat(TopicNames.isLegal(name)).as(name).isEqualTo(expected.isEmpty());
        }
    }
}
