package dev.odradek.broker.config.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.StartTest;
import dev.odradek.broker.config.admin.ChangeOutcome.Rejected;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupOverridesTest {
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    private final BrokerConfig broker = BrokerConfig.of(StartTest.minimal());

    @ParameterizedTest
    @ValueSource(strings = {"dlq.a b", "dlq.a/b", "dlq.é", ".", ".."})
    void rejectsIllegalNameForDeadLetterTopic(String name) {
        var values = Map.of(DEAD_LETTER_TOPIC, name);

        assertThat(GroupOverrides.check(broker, values, values, Map.of()))
                .isNotNull()
                .matches(rejected -> rejected.errorCode() == Rejected.INVALID_CONFIG)
                .asString()
                .contains(DEAD_LETTER_TOPIC + ": Topic name is invalid", name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "dlq.jobs", " dlq.jobs "})
    void acceptsLegalOrEmptyNameForDeadLetterTopic(String name) {
        var values = Map.of(DEAD_LETTER_TOPIC, name);

        assertThat(GroupOverrides.check(broker, values, values, Map.of())).isNull();
    }

    @Test
    void storedIllegalNameDoesNotBlockOtherChanges() {
        String reset = "share.auto.offset.reset";

        assertThat(
                        GroupOverrides.check(
                                broker,
                                Map.of(DEAD_LETTER_TOPIC, "a b", reset, "earliest"),
                                Map.of(reset, "earliest"),
                                Map.of(DEAD_LETTER_TOPIC, "a b")))
                .isNull();
    }
}
