package dev.odradek.compat.hostile;

import dev.odradek.compat.harness.Node;
import org.junit.jupiter.api.Tag;

/// Validates the expectations of the hostile input cases against Apache Kafka.
@Tag("long")
class KafkaHostileInputIT extends HostileInputReplay {
    KafkaHostileInputIT() {
        super(Node.Kind.KAFKA);
    }
}
