package dev.odradek.compat.directory;

import static dev.odradek.compat.directory.ClusterView.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Starts Apache Kafka on a directory that Odradek has only formatted. Every release that supports
/// the level must find the features and users, although they moved to another file in 4.4
/// (KIP-1170).
@Tag("long")
class FormattedDirectoryIT {
    @ParameterizedTest
    @CsvSource({"3.9, 3.9, 21", "4.3, 4.3, 30", "4.4, 4.3, 30", "4.4, 4.4, 33"})
    void kafkaFindsFeaturesAndUsers(String kafka, String releaseVersion, short level) {
        KafkaRelease release =
                KafkaRelease.ALL.stream()
                        .filter(each -> each.minorVersion().equals(kafka))
                        .findFirst()
                        .orElseThrow();
        try (Node node = release.installOn(Node.create("formatted-directory", Map.of()))) {
            String user = "SCRAM-SHA-256=[name=admin,password=secret]";
            node.format(
                    Kind.ODRADEK,
                    List.of("--standalone", "-r", releaseVersion, "--add-scram", user));

            node.start(Kind.KAFKA);

            try (Admin admin = Clients.of(node.bootstrap()).admin()) {
                var features = get(admin.describeFeatures().featureMetadata()).finalizedFeatures();
                assertThat(features)
                        .extractingByKey("metadata.version")
                        .extracting(range -> range.maxVersionLevel())
                        .isEqualTo(level);
                assertThat(get(admin.describeUserScramCredentials().users()))
                        .containsExactly("admin");
            }
        }
    }
}
