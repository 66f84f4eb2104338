package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/tiered-storage.md`, with a directory as the store.
@Tag("long")
class TieredStoragePageIT {
    private static final String TIER = "Tier a topic";
    private static final String WATCH = "Watch it";
    private static final String STOP = "Stop tiering";

    private static final String ROLL_SEGMENT =
            """
            broker="--bootstrap-server kafka-1:9092"
            kafka-configs.sh $broker --alter --topic events --add-config segment.ms=1
            echo first | kafka-console-producer.sh $broker --topic events
            echo second | kafka-console-producer.sh $broker --topic events
            """;
    private static final String OBJECTS = "find /data/remote -type f";

    @Test
    void copiesSegmentAndDeletesItWhenDisabled() throws IOException {
        Page page =
                Page.read("operating/tiered-storage.md")
                        .expecting("--time earliest-local", "prints \"events:0:\"");
        assertThat(page.headings()).containsExactly(TIER, WATCH, STOP);
        try (var host = PackagedMachine.standalone("tiered-storage-page")) {
            host.configure(page.blocks("Choose a store", "properties").getLast());
            host.run("mkdir /data/remote");
            host.restart();
            host.follow(page.blocks(TIER));
            host.run(ROLL_SEGMENT);
            host.await(OBJECTS, ".rsm-manifest");
            host.follow(page.blocks(WATCH));

            host.follow(page.blocks(STOP));
            host.run(OBJECTS + "   # repeat until it prints nothing");
        }
    }
}
