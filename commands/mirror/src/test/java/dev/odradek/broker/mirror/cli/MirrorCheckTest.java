package dev.odradek.broker.mirror.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.ApiVersionsResponse;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `MirrorCommandIT` covers the errors that real nodes can cause.
class MirrorCheckTest {
    @ParameterizedTest(name = "Kafka {0}")
    @CsvSource({"2.0, 8, false", "2.1, 10, true"})
    void recognizesReleasesByTheirFetchVersion(String release, short version, boolean isSupported) {
        var fetch =
                new ApiVersionsResponse.ApiVersion().apiKey(ApiKey.FETCH.id()).maxVersion(version);

        assertThat(MirrorCheck.isSupported(new ApiVersionsResponse().apiKeys(List.of(fetch))))
                .as(release)
                .isEqualTo(isSupported);
    }
}
