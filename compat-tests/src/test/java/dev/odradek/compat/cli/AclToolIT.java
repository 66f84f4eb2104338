package dev.odradek.compat.cli;

import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Transcript;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// `kafka-acls.sh` prints the same output against a node with an authorizer as against Apache
/// Kafka.
class AclToolIT {
    private static final Node.Kind KIND = Node.Kind.underTest();

    @Test
    void outputMatchesKafka() throws IOException {
        var settings =
                Map.of(
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:ANONYMOUS");
        try (Node node = Node.create("acl-tool", settings)) {
            node.format(KIND).start(KIND);
            // The tool prints entries in any order, with a space before all but the first.
            new Transcript(node, node.bootstrap(), "", (_, line) -> line.replace(" \t", "\t"))
                    .replay(Transcript.folder("acl-transcripts").resolve("acls.txt"));
        }
    }
}
