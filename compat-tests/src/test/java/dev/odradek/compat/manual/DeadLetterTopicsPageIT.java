package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/dead-letter-topics.md`.
@Tag("long")
class DeadLetterTopicsPageIT {
    private static final String SET_UP = "Set up a topic";
    private static final String READ = "Read the records";
    private static final String REJECT_ONE =
            """
            broker="--bootstrap-server kafka-1:9092"
            echo poison | kafka-console-producer.sh $broker --topic jobs
            kafka-configs.sh $broker --alter --group workers --add-config share.auto.offset.reset=earliest
            kafka-console-share-consumer.sh $broker --topic jobs --group workers --reject --max-messages 1
            """;

    @Test
    void rejectedRecordReachesDeadLetterTopic() throws IOException {
        Page page =
                Page.read("operating/dead-letter-topics.md")
                        .expecting("print.headers", "prints \"__dlq.errors.group:workers\"");
        assertThat(page.headings()).containsExactly(SET_UP, READ);
        try (var host = PackagedMachine.standalone("dead-letter-topics-page")) {
            host.restart();

            host.follow(page.blocks(SET_UP));
            host.run(REJECT_ONE);
            host.follow(page.blocks(READ));
        }
    }
}
