package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.file.QuickStart;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetcherCountTest {
    @ParameterizedTest
    @CsvSource({
        "7, 4096, 2, '', 1",
        "8, 1024, 3, '', 2",
        "64, 512, 3, '', 4",
        "64, 2048, 3, '', 16",
        "64, 4096, 60, '', 1",
        "1024, 65536, 6, '', 25",
        "64, 4096, 3, max.incremental.fetch.session.cache.slots=0, 1",
        "64, 4096, 3, replica.fetch.response.max.bytes=104857600, 2",
        "64, 4096, 3, num.replica.fetchers=1, 1",
        "2, 512, 60, num.replica.fetchers=6, 6"
    })
    void followsTheScarcestResourceUnlessSet(
            int processors, long directMb, int brokers, String setting, int perLeader) {
        List<String> overrides = setting.isEmpty() ? List.of() : List.of(setting);
        var config = BrokerConfig.of(QuickStart.properties(Path.of("data"), overrides));

        var count = FetcherCount.of(new ThreadCounts(config, processors), directMb << 20);

        assertThat(count.perLeader(brokers)).isEqualTo(perLeader);
    }
}
