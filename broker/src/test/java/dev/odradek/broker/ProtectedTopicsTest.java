package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtectedTopicsTest {
    private static final String LIST = "odradek.protected.topics";
    private static final ConfigResource BROKERS =
            new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final ConfigResource ORDERS =
            new ConfigResource(ConfigResource.Type.TOPIC, "shop.orders");

    @AutoClose private RunningNode node;
    @AutoClose private Admin admin;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = new RunningNode(directory).format().start();
        admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port("PLAINTEXT")));
        admin.createTopics(
                        List.of(
                                new NewTopic(ORDERS.name(), 1, (short) 1)
                                        .configs(Map.of("retention.ms", "5000000")),
                                new NewTopic("shopping", 1, (short) 1)))
                .all()
                .get();
        protect("payments, shop.*");
    }

    private void protect(String list) throws Exception {
        set(BROKERS, LIST, list).get();
        node.awaitImage(image ->
                list.equals(
                        image.configs()
                                .value(dev.odradek.metadata.ConfigResource.ALL_BROKERS, LIST)));
    }

    private KafkaFuture<Void> set(ConfigResource resource, String name, @Nullable String value) {
        var change =
                new AlterConfigOp(
                        new ConfigEntry(name, value),
                        value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        return admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all();
    }

    private KafkaFuture<Void> empty(String topic) {
        return admin.deleteRecords(
                        Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1)))
                .all();
    }

    private static void assertRejected(KafkaFuture<Void> change) {
        assertThatThrownBy(change::get).hasCauseInstanceOf(PolicyViolationException.class);
    }

    @Test
    void topicIsNeitherDeletedNorEmptiedUntilTheListChanges() throws Exception {
        var id =
                admin.describeTopics(List.of(ORDERS.name()))
                        .allTopicNames()
                        .get()
                        .values()
                        .iterator()
                        .next()
                        .topicId();
        assertThatThrownBy(admin.deleteTopics(List.of(ORDERS.name())).all()::get)
                .hasMessageContainingAll("shop.orders, because it is protected", LIST);
        assertRejected(admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all());
        assertRejected(empty(ORDERS.name()));
        empty("shopping").get();
        admin.deleteTopics(List.of("shopping")).all().get();

        protect("payments");

        set(ORDERS, "retention.ms", "1").get();
        empty(ORDERS.name()).get();
        admin.deleteTopics(List.of(ORDERS.name())).all().get();
    }

    @Test
    void retentionCanOnlyGrow() throws Exception {
        assertRejected(set(ORDERS, "retention.ms", "4999999"));
        assertRejected(set(ORDERS, "retention.ms", null));
        assertRejected(set(ORDERS, "retention.bytes", "1000000000"));
        assertThatThrownBy(set(ORDERS, "retention.bytes", "1000000000")::get)
                .hasMessageContaining("retention.bytes is inherited");
        assertRejected(set(ORDERS, "cleanup.policy", "compact"));
        assertRejected(set(BROKERS, "log.retention.bytes", "1"));
        assertRejected(
                set(
                        new ConfigResource(ConfigResource.Type.BROKER, "1"),
                        "log.cleanup.policy",
                        "compact"));

        set(BROKERS, "log.retention.ms", "1000000").get();
        set(ORDERS, "retention.ms", "6000000").get();
        set(ORDERS, "retention.bytes", "-1").get();
        set(ORDERS, "retention.ms", "-1").get();
        set(ORDERS, "max.message.bytes", "1000").get();
        assertRejected(set(ORDERS, "retention.ms", "7000000"));
    }

    @Test
    void regularExpressionIsRejectedInsteadOfProtectingNothing() {
        assertThatThrownBy(set(BROKERS, LIST, "(a|b).+")::get)
                .hasMessageContaining("prefixes that end with *");
    }
}
