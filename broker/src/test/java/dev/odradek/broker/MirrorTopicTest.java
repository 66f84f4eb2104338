package dev.odradek.broker;

import static dev.odradek.broker.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.OffsetsCopy;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a mirror on a whole node. The test takes the place of the copier.
class MirrorTopicTest {
    private static final int EPOCH = 1_000;
    private static final TopicMirror MIRROR = TopicMirror.copying("old", Uuid.ZERO, -1, 7, EPOCH);
    private static final long PRODUCER = MIRROR.shift(0);
    private static final byte DELETE = 1;

    @TempDir Path root;

    private static void create(RunningNode node, String topic, String policy) throws Exception {
        node.createTopic(
                topic,
                1,
                Map.of(
                        TopicMirror.CONFIG,
                        MIRROR.toString(),
                        TopicMirror.SIZE_LIMIT,
                        "0",
                        "cleanup.policy",
                        policy));
        node.awaitImage(image -> TopicMirror.of(image, topic) != null);
    }

    private static void advance(RunningNode node, String topic, TopicMirror next) throws Exception {
        node.alterConfig(ConfigResource.Type.TOPIC, topic, TopicMirror.CONFIG, next.toString());
        node.awaitImage(image -> next.equals(TopicMirror.of(image, topic)));
    }

    private static void makeWritable(RunningNode node, String topic) throws Exception {
        var change =
                new IncrementalAlterConfigsRequest.AlterConfigsResource()
                        .resourceType(ConfigResource.Type.TOPIC.code())
                        .resourceName(topic);
        for (String name : List.of(TopicMirror.CONFIG, TopicMirror.SIZE_LIMIT)) {
            change.configs()
                    .add(
                            new IncrementalAlterConfigsRequest.AlterableConfig()
                                    .name(name)
                                    .configOperation(DELETE));
        }
        node.call(
                Apis.INCREMENTAL_ALTER_CONFIGS,
                1,
                new IncrementalAlterConfigsRequest().resources(List.of(change)));
        node.awaitImage(image -> TopicMirror.of(image, topic) == null);
    }

    private static ByteBuf batch(long offset, boolean isTransactional, String key, String value) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.baseOffset(offset)
                    .producer(PRODUCER, (short) 0, 0)
                    .transactional(isTransactional);
            builder.append(
                    1,
                    key.replace('\'', '"').getBytes(UTF_8),
                    value.replace('\'', '"').getBytes(UTF_8));
            builder.finish();
        }
        return batch;
    }

    private static void copy(RunningNode node, String topic, ByteBuf... batches)
            throws IOException {
        var data =
                new ProduceRequest.PartitionProduceData()
                        .records(new BufferedRecords(Unpooled.copiedBuffer(batches)))
                        .unknownTaggedFields(new CopyWrite(EPOCH, 0).fields());
        var request = new ProduceRequest().acks(CopyWrite.ACKS).timeoutMs(60_000);
        request.topicData()
                .add(
                        new ProduceRequest.TopicProduceData()
                                .name(topic)
                                .partitionData(List.of(data)));
        assertThat(
                        node.call(Apis.PRODUCE, 12, request)
                                .responses()
                                .getFirst()
                                .partitionResponses()
                                .getFirst()
                                .errorCode())
                .isZero();
    }

    private static ErrorCode abort(RunningNode node, long producerId) throws IOException {
        var marker = new WriteTxnMarkersRequest.WritableTxnMarker().producerId(producerId);
        marker.topics()
                .add(
                        new WriteTxnMarkersRequest.WritableTxnMarkerTopic()
                                .name("t")
                                .partitionIndexes(List.of(0)));
        var response =
                node.call(
                        Apis.WRITE_TXN_MARKERS,
                        1,
                        new WriteTxnMarkersRequest().markers(List.of(marker)));
        return ErrorCode.of(
                response.markers()
                        .getFirst()
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode());
    }

    @Test
    void isReadOnlyUntilTheStopEvenAfterRestart() throws Exception {
        long far = 1L << 33;
        RunningNode node = new RunningNode(root);
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node) {
            create(node.format().start(), "t", "delete");
            copy(node, "t", batch(5, true, "k", "a"), batch(far, true, "k", "b"));
            node.restart();

            var afterGap =
                    (BufferedRecords) Objects.requireNonNull(node.fetch("t", 0, 6).records());
            assertThat(afterGap.buffer().readLong()).isEqualTo(far);
            assertThat(browser.awaitOpen().post("records/produce", "{'topic':'t'}").toString())
                    .contains("POLICY_VIOLATION", "read-only mirror of cluster old");
            assertThat(abort(node, PRODUCER)).isEqualTo(ErrorCode.POLICY_VIOLATION);
            assertThat(abort(node, 0)).as("a producer of this cluster").isEqualTo(ErrorCode.NONE);
            assertThat(node.fetch("t", 0, 0).highWatermark()).isEqualTo(far + 1);

            advance(node, "t", MIRROR.caughtUp(9).halted("a gap"));
            assertThat(browser.get("topic?name=t").at("mirror"))
                    .isEqualTo(
                            Map.of(
                                    "stage",
                                    "halted",
                                    "source",
                                    "old",
                                    "caughtUp",
                                    9L,
                                    "haltReason",
                                    "a gap"));
            assertThat(scrape(browser))
                    .contains(
                            "odradek_server_mirror_halted{topic=\"t\"} 1",
                            "odradek_server_mirror_copieridlems{",
                            "odradek_server_mirror_sincecaughtupms{",
                            "partitionswithlatetransactionscount 0");

            advance(node, "t", MIRROR.halted("a gap").closing());
            assertThat(abort(node, PRODUCER)).isEqualTo(ErrorCode.NONE);
            assertThat(node.produce("t", 0, 1, null, new byte[1]).errorCode())
                    .isEqualTo(ErrorCode.POLICY_VIOLATION.code());
            makeWritable(node, "t");
            assertThat(node.produce("t", 0, 1, null, new byte[1]).baseOffset()).isEqualTo(far + 2);
        }
    }

    @Test
    void exportsWhenTheGroupOffsetsOfAMirrorWereCopied() throws Exception {
        RunningNode node = new RunningNode(root);
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node) {
            create(node.format().start(), "t", "delete");
            browser.awaitOpen();
            String group = MirrorNote.OFFSETS_COPY.groupId();
            var note =
                    new OffsetCommitRequestPartition()
                            .committedOffset(MirrorNote.NO_OFFSET)
                            .committedMetadata(new OffsetsCopy(42_000, "a:b").toString());
            var topic = new OffsetCommitRequestTopic().name("t").partitions(List.of(note));
            var commit = new OffsetCommitRequest().groupId(group).topics(List.of(topic));
            // Creates the offsets topic.
            node.call(Apis.FIND_COORDINATOR, 3, new FindCoordinatorRequest().key(group));
            await(
                    "the commit",
                    () ->
                            node.call(Apis.OFFSET_COMMIT, 8, commit)
                                            .topics()
                                            .getFirst()
                                            .partitions()
                                            .getFirst()
                                            .errorCode()
                                    == 0);

            assertThat(scrape(browser))
                    .contains("odradek_mirror_offsets_copied_timestamp_seconds{topic=\"t\"} 42\n")
                    .doesNotContain(group);

            advance(node, "t", MIRROR.closing());
            makeWritable(node, "t");
            assertThat(scrape(browser)).doesNotContain("odradek_mirror_offsets_copied");
        }
    }

    private static String scrape(ConsoleBrowser browser) throws IOException {
        try (var body = browser.request("/metrics").build().uri().toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    @Test
    void registryServesMirrorAndContinuesItsIdsAfterTheStop() throws Exception {
        RunningNode node = new RunningNode(root).withRegistry();
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            assertThat(browser.awaitOpen().get("subjects").items("name")).isEmpty();
            create(node, "_schemas", "compact");
            copy(
                    node,
                    "_schemas",
                    batch(
                            5,
                            false,
                            "{'keytype':'SCHEMA','subject':'s','version':1,'magic':1}",
                            "{'subject':'s','version':1,'id':41,'schema':'one','deleted':false}"));
            String change = "{'name':'s','schema':'two'}";

            assertThat(browser.get("subjects").items("name")).containsExactly("s");
            var rejected = browser.post("subjects/register", change);
            assertThat(rejected.toString()).contains("503", "read-only mirror");

            var start = new DeleteRecordsRequest.DeleteRecordsTopic().name("_schemas");
            start.partitions().add(new DeleteRecordsRequest.DeleteRecordsPartition().offset(5));
            var deleted =
                    node.call(
                            Apis.DELETE_RECORDS,
                            2,
                            new DeleteRecordsRequest().timeoutMs(60_000).topics(List.of(start)));
            assertThat(deleted.topics().getFirst().partitions().getFirst().lowWatermark())
                    .isEqualTo(5);

            advance(node, "_schemas", MIRROR.closing());
            makeWritable(node, "_schemas");
            assertThat(browser.post("subjects/register", change).at("id")).isEqualTo(42L);
        }
    }
}
