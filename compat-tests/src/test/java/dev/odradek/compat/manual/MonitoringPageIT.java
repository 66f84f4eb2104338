package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/monitoring.md`.
class MonitoringPageIT {
    private static final String SCRAPE = "Scrape metrics";
    private static final String HEALTH = "Check health";
    private static final String LAG = "Check consumer lag";
    private static final String SLOW = "Find slow requests";
    private static final Pattern METRIC = Pattern.compile("\\b(kafka|odradek|process)_\\w+_\\w+");
    private static final String DEFAULTS =
            "kafka-configs.sh --bootstrap-server kafka-1:9092 --describe --broker-defaults";

    @Test
    void servesEveryMetricThatThePageNames() throws IOException {
        Page page =
                Page.read("operating/monitoring.md")
                        .expecting("underreplicated", "prints \"partitions 0\"")
                        .expecting("--group billing", "prints \"LAG\"");
        assertThat(page.headings()).containsExactly(SCRAPE, HEALTH, LAG, SLOW);
        try (var host = PackagedMachine.standalone("monitoring-page")) {
            host.configure(page.blocks("Enable the HTTP port", "properties").getFirst());
            host.restart();
            host.awaitHttp();
            host.run(
                    """
                    orders="--bootstrap-server kafka-1:9092 --topic orders"
                    kafka-topics.sh $orders --create
                    seq 3 | kafka-console-producer.sh $orders
                    kafka-console-consumer.sh $orders --group billing --from-beginning --max-messages 1
                    """);

            List.of(SCRAPE, HEALTH, LAG).forEach(heading -> host.follow(page.blocks(heading)));

            String scrape = host.output("curl -fsS http://kafka-1:9404/metrics");
            assertThat(scrape).containsPattern("\nkafka_consumergroup_lag\\{.*billing.*} 2\n");
            String text = Files.readString(Home.checkout().resolve("docs/operating/monitoring.md"));
            assertThat(METRIC.matcher(text).results().map(MatchResult::group))
                    .isNotEmpty()
                    .allMatch(name -> scrape.contains("\n" + name));

            host.run(page.blocks(SLOW).getFirst());
            host.await(DEFAULTS, "odradek.slow.request.ms=200");
            host.run(page.blocks(SLOW).getLast());
            assertThat(host.output(DEFAULTS)).doesNotContain("odradek.slow.request.ms");
        }
    }
}
