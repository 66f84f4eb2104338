package dev.odradek.compat.hostile;

import dev.odradek.compat.harness.Node;
import org.junit.jupiter.api.Tag;

/// Checks the tables of hostile input themselves, against Apache Kafka.
@Tag("long")
class KafkaHostileInputIT extends HostileInputReplay {
    KafkaHostileInputIT() {
        super(Node.Kind.KAFKA);
    }
}
