package dev.odradek.broker.simulation.workload.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.odradek.base.json.Json;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.SchemaId;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The committed batches of the schema registry's topic, as if it were never compacted. It replays
/// them with its own model, and judges the responses of the brokers by it.
public final class RegistryHistory {
    /// Within a context, an ID never names another schema, even after a permanent deletion.
    public static final NamedInvariant ONE_SCHEMA_PER_ID = NamedInvariant.of("OneSchemaPerId");

    /// Each batch was decided on all batches before it.
    public static final NamedInvariant SERIAL_HISTORY = NamedInvariant.of("SerialHistory");

    /// An acknowledged change is committed, and every broker that is synced serves it.
    public static final NamedInvariant READ_YOUR_WRITES = NamedInvariant.of("ReadYourWrites");

    /// Every compaction of the log replays to the same state.
    public static final NamedInvariant COMPACTION_IS_INVISIBLE =
            NamedInvariant.of("CompactionIsInvisible");

    /// A live version loses none of its references.
    public static final NamedInvariant REFERENCES_RESOLVE = NamedInvariant.of("ReferencesResolve");

    /// A version, with the fields that records and responses have in common.
    record Entry(long id, String schema, List<VersionKey> references, boolean isDeleted) {
        static Entry of(Map<?, ?> fields) {
            String context =
                    Subject.parse((String) requireNonNull(fields.get("subject"))).context();
            List<VersionKey> references =
                    fields.get("references") instanceof List<?> list
                            ? list.stream().map(each -> keyOf((Map<?, ?>) each, context)).toList()
                            : List.of();
            return new Entry(
                    (Long) requireNonNull(fields.get("id")),
                    (String) requireNonNull(fields.get("schema")),
                    references,
                    Boolean.TRUE.equals(fields.get("deleted")));
        }

        Entry deleted() {
            return new Entry(id, schema, references, true);
        }
    }

    /// The versions after each batch.
    private final List<Map<VersionKey, Entry>> states = new ArrayList<>(List.of(Map.of()));

    private final Map<SchemaId, String> schemas = new HashMap<>();
    private final Set<String> registrations = new HashSet<>();
    private long endOffset;
    private int nextSequence;
    private long highestId;

    static VersionKey keyOf(Map<?, ?> fields, String context) {
        return new VersionKey(
                Subject.parse((String) requireNonNull(fields.get("subject")), context).toString(),
                ((Long) requireNonNull(fields.get("version"))).intValue());
    }

    long endOffset() {
        return endOffset;
    }

    /// Returns a position in the history, for the checks of a request that begins now.
    int now() {
        return states.size() - 1;
    }

    Map<VersionKey, Entry> latest() {
        return states.getLast();
    }

    void append(RecordBatchView batch) {
        ViolationException.check(
                batch.baseSequence() == nextSequence,
                SERIAL_HISTORY,
                "the batch at offset %d has the sequence number %d instead of %d",
                batch.baseOffset(),
                batch.baseSequence(),
                nextSequence);
        nextSequence = batch.lastSequence() + 1;
        endOffset = batch.nextOffset();
        var versions = new TreeMap<>(latest());
        try (var records = new RecordCursor(Long.MAX_VALUE).open(batch)) {
            while (records.next()) {
                ByteBuf value = records.value();
                apply(
                        Json.object(requireNonNull(records.key()).toString(UTF_8)),
                        value == null ? null : Json.object(value.toString(UTF_8)),
                        versions);
            }
        }
        versions.forEach((key, entry) ->
                entry.references()
                        .forEach(target ->
                                ViolationException.check(
                                        entry.isDeleted()
                                                || (versions.get(target) instanceof Entry found
                                                        && !found.isDeleted()),
                                        REFERENCES_RESOLVE,
                                        "%s has lost %s",
                                        key,
                                        target)));
        states.add(versions);
    }

    private void apply(
            Map<String, Object> key,
            @Nullable Map<String, Object> value,
            NavigableMap<VersionKey, Entry> versions) {
        Object type = key.get("keytype");
        if ("DELETE_SUBJECT".equals(type) && value != null) {
            VersionKey last = keyOf(value, Subject.DEFAULT_CONTEXT);
            versions.subMap(new VersionKey(last.subject(), 0), true, last, true)
                    .replaceAll((_, entry) -> entry.deleted());
        } else if ("SCHEMA".equals(type) && value == null) {
            versions.remove(keyOf(key, Subject.DEFAULT_CONTEXT));
        } else if ("SCHEMA".equals(type) && value != null) {
            VersionKey version = keyOf(key, Subject.DEFAULT_CONTEXT);
            Entry entry = Entry.of(value);
            Entry before = versions.put(version, entry);
            ViolationException.check(
                    entry.isDeleted()
                            ? before != null && before.deleted().equals(entry)
                            : before == null,
                    SERIAL_HISTORY,
                    "%s changes from %s to %s",
                    version,
                    before,
                    entry);
            String schema = entry.schema() + entry.references();
            String first =
                    schemas.computeIfAbsent(
                            new SchemaId(
                                    (int) entry.id(), Subject.parse(version.subject()).context()),
                            _ -> schema);
            ViolationException.check(
                    first.equals(schema),
                    ONE_SCHEMA_PER_ID,
                    "ID %d names %s and %s",
                    entry.id(),
                    first,
                    schema);
            registrations.add(version.subject() + " " + entry.id() + " " + entry.schema());
            highestId = Math.max(highestId, entry.id());
        }
    }

    boolean hasRegistered(String subject, long id, String schema) {
        return registrations.contains(subject + " " + id + " " + schema);
    }

    /// Checks that a response describes the registry at some time since its request began.
    void checkResponse(int since, Predicate<Map<VersionKey, Entry>> describes, String exchange) {
        ViolationException.check(
                states.subList(since, states.size()).stream().anyMatch(describes),
                READ_YOUR_WRITES,
                "%s, but the registry went from %s to %s",
                exchange,
                states.get(since),
                latest());
    }

    /// Checks the state that a compacted log replays to.
    void checkReplay(RegistryState replayed, String replica) {
        var versions = new TreeMap<VersionKey, Entry>();
        replayed.versions()
                .subjects()
                .forEach(subject ->
                        replayed.versions()
                                .of(subject)
                                .values()
                                .forEach(each ->
                                        versions.put(
                                                each.key(),
                                                new Entry(
                                                        each.id(),
                                                        each.schema().text(),
                                                        each.targets(),
                                                        each.isDeleted()))));
        ViolationException.check(
                versions.equals(latest()) && replayed.highestId() >= highestId,
                COMPACTION_IS_INVISIBLE,
                "%s replays to %s and the highest ID %d, instead of %s and %d",
                replica,
                versions,
                replayed.highestId(),
                latest(),
                highestId);
    }
}
