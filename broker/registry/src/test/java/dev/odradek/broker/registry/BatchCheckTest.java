package dev.odradek.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.format.SchemaTag;
import dev.odradek.broker.registry.rest.MemoryStore;
import dev.odradek.broker.registry.rules.SchemaParser;
import dev.odradek.broker.schema.AvroFormat;
import dev.odradek.broker.schema.JsonSchemaFormat;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.json.JsonText;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The subjects whose schemas count for the values of the topic `orders`.
class BatchCheckTest {
    private final MemoryStore store = new MemoryStore();
    private int highestId;

    /// Stores a schema with a record name, and returns its ID.
    private int register(String subject, String title) {
        return store(subject, "JSON", "{'title':'" + title + "'}");
    }

    private int store(String subject, String type, String schema) {
        store.append(
                "{'keytype':'SCHEMA','subject':'%s','version':1,'magic':1}".formatted(subject),
                "{'id':%d,'schemaType':'%s','schema':%s}"
                        .formatted(++highestId, type, JsonText.of(schema.replace('\'', '"'))));
        return highestId;
    }

    private void set(String type, String scope, String value) {
        store.append("{'keytype':'%s','subject':'%s','magic':0}".formatted(type, scope), value);
    }

    private boolean accepts(int id) {
        return check(
                        false,
                        new SchemaParser(_ -> new JsonSchemaFormat()),
                        List.of(SchemaTag.prepend(id, new byte[1])))
                == null;
    }

    private BatchCheck.@Nullable Defect check(
            boolean payloads, SchemaParser parser, List<byte[]> values) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE);
                var cursor = new RecordCursor(Long.MAX_VALUE)) {
            values.forEach(each -> builder.append(0, null, each));
            builder.finish();
            var check =
                    new BatchCheck(
                            "orders",
                            new BatchCheck.Policy(false, true, payloads),
                            store.synced().join(),
                            parser);
            return check.check(cursor.open(new RecordBatchView().wrap(batch, 0)));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "orders-value, A, true",
        ":.team:orders-value, A, true",
        "orders-A, A, true",
        "orders-an-order, an-order, true",
        "orders-A, B, false",
        "orders-key, key, false",
        "orders-eu-value, eu-value, false",
        "orders-value-value, value-value, false"
    })
    void acceptsOnlyTheTopicsOwnSubjects(String subject, String title, boolean isAccepted) {
        assertThat(accepts(register(subject, title))).isEqualTo(isAccepted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONFIG", "MODE"})
    void settingsOfTheDefaultSubjectExcludeOtherContexts(String type) {
        int earlier = register(":.mine:orders-value", "A");
        int byName = register(":.mine:orders-B", "B");
        int own = register("orders-value", "C");
        assertThat(accepts(earlier)).isTrue();

        set(type, "orders-value", "{'compatibilityLevel':'FULL','mode':'READONLY'}");

        assertThat(accepts(earlier)).isFalse();
        assertThat(accepts(byName)).isFalse();
        assertThat(accepts(own)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {":.copy:", ":.copy:orders-value"})
    void settingsAdmitAnotherContext(String scope) {
        set("CONFIG", "orders-value", "{'compatibilityLevel':'FULL'}");
        set("MODE", scope, "{'mode':'IMPORT'}");

        assertThat(accepts(register(":.copy:orders-value", "A"))).isTrue();
    }

    @Test
    void recordsOfABatchShareOneLimitOnTheirWork() {
        int id = store("orders-value", "AVRO", "{'type':'array','items':'null'}");
        byte[] millionNulls = SchemaTag.prepend(id, HexFormat.of().parseHex("80897a00"));
        var parser = new SchemaParser(_ -> new AvroFormat());

        assertThat(check(true, parser, Collections.nCopies(2, millionNulls))).isNull();
        assertThat(String.valueOf(check(true, parser, Collections.nCopies(10, millionNulls))))
                .contains("send smaller records and batches");
    }

    @Test
    void batchPaysForSchemasThatEvictEachOther() {
        // Each weighs more than half of what the parser keeps.
        String schema = "{'title':'%s','description':'" + "{".repeat(60_000) + "'}";
        byte[] first =
                SchemaTag.prepend(
                        store("orders-A", "JSON", schema.formatted("A")), new byte[] {'1'});
        byte[] second =
                SchemaTag.prepend(
                        store("orders-B", "JSON", schema.formatted("B")), new byte[] {'1'});
        var parser = new SchemaParser(_ -> new JsonSchemaFormat(), 1L << 30);
        List<byte[]> sorted =
                IntStream.range(0, 20).mapToObj(i -> i < 10 ? first : second).toList();

        assertThat(check(true, parser, sorted)).isNull();
        assertThat(
                        String.valueOf(
                                check(
                                        true,
                                        parser,
                                        IntStream.range(0, 20)
                                                .mapToObj(i -> i % 2 == 0 ? first : second)
                                                .toList())))
                .contains("steps");
    }

    @Test
    void aliasSelectsOneContext() {
        set("CONFIG", "orders-value", "{'alias':':.prod:orders-value'}");

        assertThat(accepts(register(":.prod:orders-value", "A"))).isTrue();
        assertThat(accepts(register(":.mine:orders-value", "B"))).isFalse();
    }
}
