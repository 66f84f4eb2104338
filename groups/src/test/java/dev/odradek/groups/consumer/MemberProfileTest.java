package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MemberProfileTest {
    /// The timeout only turns quadratic time into a failure.
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void holdsTopicsWhoseNamesAllHaveOneHashCode() {
        List<String> names = List.of("");
        for (int i = 0; i < 19; i++) {
            names = names.stream().flatMap(name -> Stream.of(name + "Aa", name + "BB")).toList();
        }

        Set<String> topics =
                ConsumerRecords.profile(
                                new ConsumerGroupMemberMetadataValue().subscribedTopicNames(names))
                        .topics();

        assertThat(topics.size()).isEqualTo(names.size());
        assertThat(topics.contains(names.getLast())).isTrue();
        assertThatThrownBy(topics::clear).isInstanceOf(UnsupportedOperationException.class);
    }
}
