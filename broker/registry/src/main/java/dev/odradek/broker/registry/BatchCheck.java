package dev.odradek.broker.registry;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.PayloadBudget;
import dev.odradek.broker.format.SchemaTag;
import dev.odradek.broker.registry.rules.BatchSchemas;
import dev.odradek.broker.registry.rules.SchemaParser;
import dev.odradek.broker.registry.rules.Scopes;
import dev.odradek.broker.registry.state.IdentifiedSchema;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.Versions;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks one produced batch against one state of the registry. Not thread-safe.
final class BatchCheck {
    /// The parts of a topic's records that are validated.
    record Policy(boolean keys, boolean values, boolean payloads) {}

    /// @param mayBeStale whether a more recent state could accept the record
    record Defect(String message, boolean mayBeStale) {}

    private final String topic;
    private final Policy policy;
    private final RegistryState state;
    private final Versions versions;
    private final @Nullable BatchSchemas schemas;
    private final PayloadBudget budget = new PayloadBudget();
    private final Part key = new Part("key", SchemaTag.KEY_HEADER);
    private final Part value = new Part("value", SchemaTag.VALUE_HEADER);

    /// @param parser null on an event loop. A batch that needs a parsed schema then has a defect
    BatchCheck(String topic, Policy policy, RegistryState state, @Nullable SchemaParser parser) {
        this.topic = topic;
        this.policy = policy;
        this.state = state;
        this.versions = state.versions();
        this.schemas = parser == null ? null : new BatchSchemas(parser, versions);
    }

    /// Returns the first defect, or null.
    @Nullable Defect check(RecordCursor records) {
        for (int index = 0; records.next(); index++) {
            key.headerSizeBytes = -1;
            value.headerSizeBytes = -1;
            while (records.nextHeader()) {
                key.onHeader(records);
                value.onHeader(records);
            }
            Defect defect =
                    policy.keys()
                            ? key.check(
                                    records.buffer(),
                                    records.keyAt(),
                                    records.keySizeBytes(),
                                    index)
                            : null;
            if (defect == null && policy.values()) {
                defect =
                        value.check(
                                records.buffer(),
                                records.valueAt(),
                                records.valueSizeBytes(),
                                index);
            }
            if (defect != null) {
                return defect;
            }
        }
        return null;
    }

    /// The keys or the values of the batch.
    private final class Part {
        private final String name;
        private final String header;
        private final Map<SchemaTag, IdentifiedSchema> accepted = new HashMap<>();

        /// The latest ID that needs no further check. Most batches have only one.
        private @Nullable SchemaTag usual;

        private int headerAt;
        private int headerSizeBytes;

        Part(String name, String header) {
            this.name = name;
            this.header = header;
        }

        void onHeader(RecordCursor record) {
            if (record.headerKeySizeBytes() == header.length()
                    && record.headerKey().equals(header)) {
                headerAt = record.headerValueAt();
                headerSizeBytes = record.headerValueSizeBytes();
            }
        }

        /// @param sizeBytes negative for a null, which is always valid
        @Nullable Defect check(ByteBuf bytes, int at, int sizeBytes, int index) {
            if (sizeBytes < 0) {
                return null;
            }
            boolean hasHeader = headerSizeBytes >= 0;
            if (!hasHeader && usual != null && usual.isIdAt(bytes, at, sizeBytes)) {
                return null;
            }
            SchemaTag tag =
                    hasHeader
                            ? SchemaTag.read(bytes, headerAt, headerSizeBytes)
                            : SchemaTag.read(bytes, at, sizeBytes);
            if (tag == null) {
                return defect(
                        index, "has no schema ID. Use a serializer of the schema registry", false);
            }
            IdentifiedSchema schema = accepted.computeIfAbsent(tag, this::find);
            if (schema == null) {
                return defect(
                        index,
                        "has %s, which is not registered under %s-%s or %2$s-<record name>%4$s"
                                .formatted(
                                        tag,
                                        topic,
                                        name,
                                        hasRules()
                                                ? ". In other contexts, only subjects with a config or mode count"
                                                : ""),
                        true);
            }
            if (policy.payloads()) {
                // Protobuf's message indexes follow the tag, also in a header.
                ByteBuf tagged =
                        hasHeader
                                ? Unpooled.wrappedBuffer(
                                        ByteBufUtil.getBytes(bytes, headerAt, headerSizeBytes),
                                        ByteBufUtil.getBytes(bytes, at, sizeBytes))
                                : bytes.slice(at, sizeBytes);
                budget.add(sizeBytes);
                try {
                    parse(schema)
                            .validate(
                                    ByteBufUtil.getBytes(tagged), tag.sizeBytes(), budget.steps());
                } catch (DecodingException e) {
                    return defect(index, "does not match %s: %s".formatted(tag, e.reason()), false);
                }
            } else {
                usual = tag;
            }
            return null;
        }

        private Defect defect(int index, String problem, boolean mayBeStale) {
            return new Defect(
                    "The %s of record %d in the batch %s".formatted(name, index, problem),
                    mayBeStale);
        }

        private @Nullable IdentifiedSchema find(SchemaTag tag) {
            UUID guid = tag.guid();
            return (guid == null ? versions.byNumber(tag.id()) : versions.byGuid(guid))
                    .filter(each -> belongsToTopic(each) || isHeldByAliasTarget(each))
                    .findFirst()
                    .orElse(null);
        }

        private Subject subjectIn(String context) {
            return new Subject(context, topic + "-" + name);
        }

        private boolean isHeldByAliasTarget(IdentifiedSchema schema) {
            return Stream.of(Subject.DEFAULT_CONTEXT, schema.id().context())
                    .map(this::subjectIn)
                    .flatMap(alias ->
                            Stream.of(Scopes.resolveAlias(state, alias))
                                    .filter(target -> !target.equals(alias)))
                    .map(Subject::toString)
                    .anyMatch(target ->
                            schema.holdersFrom(target)
                                    .anyMatch(each ->
                                            each.subject().equals(target)
                                                    && !versions.existing(each).isDeleted()));
        }

        private boolean belongsToTopic(IdentifiedSchema schema) {
            String context = schema.id().context();
            return schema.holdersFrom(new Subject(context, topic + "-").toString())
                    .filter(each -> !versions.existing(each).isDeleted())
                    .map(each -> Subject.parse(each.subject()))
                    .anyMatch(holder ->
                            !bypassesRules(holder)
                                    && (holder.namesTopic()
                                            ? holder.equals(subjectIn(context))
                                            : definesRecord(
                                                    schema,
                                                    holder.name().substring(topic.length() + 1))));
        }

        /// A producer can have created a subject in another context before the topic's own got its
        /// rules. It cannot have given that subject or its context any settings.
        private boolean bypassesRules(Subject holder) {
            return !holder.context().equals(Subject.DEFAULT_CONTEXT)
                    && hasRules()
                    && !Scopes.isConfigured(state, holder)
                    && !Scopes.isConfigured(state, holder.ofContext());
        }

        private boolean hasRules() {
            return Scopes.isConfigured(state, subjectIn(Subject.DEFAULT_CONTEXT));
        }

        private boolean definesRecord(IdentifiedSchema schema, String recordName) {
            try {
                return schemas != null && parse(schema).definesRecord(recordName);
            } catch (DecodingException _) {
                return false;
            }
        }
    }

    private ParsedSchema parse(IdentifiedSchema schema) {
        return requireNonNull(schemas).get(schema, budget.steps());
    }
}
