package dev.odradek.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/// Compares the generator's `implemented-versions.txt` with the versions in Kafka's jar.
class ImplementedVersionsTest {

    /// The reason for each API version that Kafka's jar has and the table lacks.
    private static final Map<String, String> NOT_IMPLEMENTED =
            Map.ofEntries(
                    Map.entry(
                            "INIT_PRODUCER_ID 6",
                            "Unstable in Kafka. Keeping a prepared transaction (KIP-939) is not"
                                    + " implemented."));

    @Test
    void everyVersionThatIsNotImplementedHasReason() {
        List<String> missing = new ArrayList<>();
        for (ApiKeys theirs : ApiKeys.values()) {
            ApiKey key = ApiKey.of(theirs.id);
            int first = key == null ? theirs.oldestVersion() : Apis.of(key).highestVersion() + 1;
            for (int version = first; version <= theirs.latestVersion(true); version++) {
                missing.add(theirs.name() + " " + version);
            }
        }

        assertThat(missing)
                .as("Implement each version and raise its row, or state why not")
                .containsExactlyInAnyOrderElementsOf(NOT_IMPLEMENTED.keySet());
        assertThat(NOT_IMPLEMENTED.values()).noneMatch(String::isBlank);
    }

    @Test
    void noRowExceedsTheHighestStableVersionOfKafka() {
        for (Api<?, ?> api : Apis.all()) {
            assertThat(api.highestVersion())
                    .as("%s", api)
                    .isLessThanOrEqualTo(ApiKeys.forId(api.key().id()).latestVersion(false));
        }
    }
}
