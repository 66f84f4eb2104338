package dev.odradek.compat.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.store.S3Proxy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the check against an S3 server that holds the segments of the node.
@Tag("long")
class RemoteStoreCheckIT {
    @Test
    void testsTheBucketWithoutModifyingItsSegments() throws Exception {
        try (S3Proxy store = S3Proxy.start("store-check-s3");
                Node node = Node.create("store-check", store.settings())) {
            tierRecords(node, store);
            List<String> objects = describeObjects(store);

            // A real start with this retention would delete the objects.
            CheckResult healthy = check(node, "log.retention.ms=1");
            assertThat(healthy.messages("warnings")).noneMatch(each -> each.contains("remote"));
            assertThat(healthy.messages("notChecked"))
                    .anyMatch(each -> each.endsWith("writing, reading and deleting succeeded"));
            assertThat(describeObjects(store)).isEqualTo(objects);

            assertWarns(check(node, "rsm.config.storage.s3.bucket.name=absent"), "absent");
            assertWarns(
                    check(node, "rsm.config.storage.aws.secret.access.key=hush-hush"),
                    "SignatureDoesNotMatch");
            store.process().pause();
            assertWarns(check(node, "log.retention.ms=1"), "no response within");
        }
    }

    /// Omits directories, whose modification time the test object changes.
    private static List<String> describeObjects(S3Proxy store) {
        return store.keys().stream()
                .map(key -> store.bucket().resolve(key).toFile())
                .map(file -> file + " " + file.lastModified() + " " + file.length())
                .toList();
    }

    private static void tierRecords(Node node, S3Proxy store) throws Exception {
        S3Proxy.withoutInstanceMetadata(node).format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            var configs = Map.of("remote.storage.enable", "true", "segment.ms", "1");
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
        var records = new NumberedTopic(node.bootstrap(), "orders", 1, 2);
        records.write(0, 1);
        records.write(1, 1);
        var _ =
                Await.until(
                        "a copied segment",
                        store::keys,
                        keys -> keys.stream().anyMatch(key -> key.endsWith(".rsm-manifest")));
        node.stop();
    }

    private static CheckResult check(Node node, String override) {
        CheckResult result =
                CheckResult.run(
                        List.of(),
                        Map.of("AWS_EC2_METADATA_DISABLED", "true"),
                        List.of(node.propertiesFile().toString(), "--override", override));
        assertThat(result.problems()).isEmpty();
        assertThat(result.report().toString()).doesNotContain(S3Proxy.SECRET_KEY, "hush-hush");
        return result;
    }

    private static void assertWarns(CheckResult check, String cause) {
        assertThat(check.messages("warnings"))
                .filteredOn(each -> each.contains("remote storage"))
                .singleElement()
                .asString()
                .contains(cause);
    }
}
