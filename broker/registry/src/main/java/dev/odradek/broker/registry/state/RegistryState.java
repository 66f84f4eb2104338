package dev.odradek.broker.registry.state;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.json.JsonWeight;
import dev.odradek.broker.registry.state.RecordKey.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The result of replaying the topic. Immutable.
///
/// No record's effect depends on one that compaction may have removed, so every compaction of the
/// log replays to the same state. Writers keep it that way by taking their tombstones from
/// [#tombstones] and [#tombstonesOfDropped].
public final class RegistryState {
    public static final RegistryState EMPTY =
            new RegistryState(
                    Versions.EMPTY,
                    TreePMap.empty(),
                    new Index<>(),
                    TreePSet.empty(),
                    HeapUsage.NONE,
                    0);

    /// The subject of the record that ends each of this registry's batches. It has no settings.
    public static final Subject MARKER = Subject.parse("__odradek");

    /// The heap that a key takes in an index, besides its text.
    private static final int KEY_BYTES = 200;

    /// Every mode and level weighs this much, so that changing one never needs room.
    private static final int VALUE_BYTES_MIN = 400;

    private final Versions versions;

    /// The values of all other records.
    private final TreePMap<RecordKey, Map<String, Object>> values;

    /// The keys in the log that the state does not imply: other spellings, and dropped versions.
    private final Index<RecordKey, String> leftovers;

    private final TreePSet<String> unreadable;

    /// The heap of all but the versions.
    private final HeapUsage usage;

    private final int highestId;

    private RegistryState(
            Versions versions,
            TreePMap<RecordKey, Map<String, Object>> values,
            Index<RecordKey, String> leftovers,
            TreePSet<String> unreadable,
            HeapUsage usage,
            int highestId) {
        this.versions = versions;
        this.values = values;
        this.leftovers = leftovers;
        this.unreadable = unreadable;
        this.usage = usage;
        this.highestId = highestId;
    }

    public Versions versions() {
        return versions;
    }

    /// Returns the value of a record other than `SCHEMA`, or null if there is none.
    public @Nullable Map<String, Object> value(Type type, Subject subject) {
        return values.get(RecordKey.of(type, subject));
    }

    /// Returns the values of the records of a type other than `SCHEMA`, by subject.
    public Map<String, Map<String, Object>> values(Type type) {
        var found = new TreeMap<String, Map<String, Object>>();
        values.forEach((key, value) -> {
            if (key.type() == type) {
                found.put(key.subject(), value);
            }
        });
        return found;
    }

    /// Returns the names of the contexts that exist, the default one first.
    public SortedSet<String> contexts() {
        var contexts = new TreeSet<>(Set.of(Subject.DEFAULT_CONTEXT));
        values.tailMap(new RecordKey(Type.CONTEXT, "", 0))
                .keySet()
                .forEach(key -> contexts.add(key.subject()));
        String next = versions.subjects().ceiling(":.");
        while (next != null && next.startsWith(":.")) {
            contexts.add(Subject.parse(next).context());
            // Skip the other subjects of this context.
            int end = next.indexOf(':', 1);
            next =
                    end < 0
                            ? versions.subjects().higher(next)
                            : versions.subjects().ceiling(next.substring(0, end) + ";");
        }
        return contexts;
    }

    /// Returns the highest ID that any schema has had, in any context.
    public int highestId() {
        return highestId;
    }

    /// Returns an estimate of the heap that the state takes.
    public long sizeBytes() {
        return versions.sizeBytes() + usage.sizeBytes();
    }

    /// Returns the part of [#sizeBytes()] for the subjects of some topics.
    public long sizeBytes(Predicate<String> topics) {
        return Stream.of(versions.usage(), usage)
                .flatMap(each -> each.byTopic().entrySet().stream())
                .filter(each -> !each.getKey().isEmpty() && topics.test(each.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /// Returns the part of [#sizeBytes()] that belongs to no subject, such as contexts.
    public long sharedBytes() {
        return usage.byTopic().getOrDefault("", 0L);
    }

    /// Returns the keys whose latest record this registry does not understand.
    public Set<String> unreadableKeys() {
        return unreadable;
    }

    /// Whether writing this key would let compaction delete a record that was not understood.
    public boolean isUnreadable(VersionKey key) {
        return !unreadable.isEmpty() && unreadable.contains(RecordKey.of(key).toJson());
    }

    /// Returns the tombstones that delete a key in all its spellings.
    public List<StoredRecord> tombstones(RecordKey key) {
        return leftovers.get(key).plus(key.toJson()).stream()
                .map(spelling -> new StoredRecord(spelling, null))
                .toList();
    }

    /// Returns the tombstones for the versions of a subject that no longer exist, but still have
    /// records. Those would come back once the records that hide them are compacted.
    public List<StoredRecord> tombstonesOfDropped(String subject) {
        return leftovers
                .sets()
                .subMap(
                        new RecordKey(Type.SCHEMA, subject, 0),
                        true,
                        new RecordKey(Type.SCHEMA, subject, Integer.MAX_VALUE),
                        true)
                .keySet()
                .stream()
                .filter(key -> versions.get(key.versionKey()) == null)
                .flatMap(key -> tombstones(key).stream())
                .toList();
    }

    /// Returns this state with a [#highestId] of at least `id`.
    public RegistryState withHighestId(int id) {
        return id <= highestId
                ? this
                : new RegistryState(versions, values, leftovers, unreadable, usage, id);
    }

    /// Returns the state after one more record.
    public RegistryState apply(StoredRecord record) {
        try {
            RecordKey key = RecordKey.parse(record.key());
            if (key.type() == Type.NOOP || key.equals(RecordKey.of(Type.CONFIG, MARKER))) {
                return this;
            }
            // Karapace writes an empty value instead of a tombstone.
            String value = record.value();
            return value == null || value.isEmpty()
                    ? delete(key, record.key())
                    : put(key, record.key(), Fields.parse(value));
        } catch (IllegalArgumentException _) {
            TreePSet<String> keys =
                    record.value() == null
                            ? unreadable.minus(record.key())
                            : unreadable.plus(record.key());
            return new RegistryState(
                    versions, values, leftovers, keys, usageWith(keys, record.key()), highestId);
        }
    }

    /// Like [#apply], for a record that this broker is about to write. Asserts that no version and
    /// no ID changes its meaning, which only the records of other registries may cause.
    public RegistryState applyOwn(StoredRecord record) {
        RegistryState next = apply(record);
        if (record.value() != null && !next.unreadable.contains(record.key())) {
            RecordKey key = RecordKey.parse(record.key());
            if (key.type() == Type.SCHEMA) {
                checkNotReused(next.versions.existing(key.versionKey()));
            }
        }
        return next;
    }

    private void checkNotReused(Version written) {
        if (versions.get(written.key()) instanceof Version before) {
            // Its schema is not compared, because another registry may have left it in conflict.
            Invariant.check(
                    before.id() == written.id(),
                    "%s would change from ID %d to %d",
                    written.key(),
                    before.id(),
                    written.id());
        } else if (versions.byId(written.schemaId()) instanceof IdentifiedSchema known) {
            Invariant.check(
                    known.schema().text().equals(written.schema().text()),
                    "%s would get ID %d, which names another schema",
                    written.key(),
                    written.id());
        }
    }

    private RegistryState delete(RecordKey key, String spelling) {
        TreePSet<String> stillUnreadable = unreadable.minus(spelling);
        return new RegistryState(
                        key.type() == Type.SCHEMA ? versions.without(key.versionKey()) : versions,
                        values.minus(key),
                        leftovers.minus(key, spelling),
                        stillUnreadable,
                        usageWith(stillUnreadable, spelling),
                        highestId)
                .reweighed(this, List.of(key));
    }

    private RegistryState put(RecordKey key, String spelling, Fields value) {
        Versions changed = versions;
        Index<RecordKey, String> keys =
                spelling.equals(key.toJson())
                        ? leftovers.minus(key, spelling)
                        : leftovers.plus(key, spelling);
        int highest = highestId;
        var touched = new ArrayList<>(List.of(key));
        switch (key.type()) {
            case SCHEMA -> {
                Version version = Version.read(key.versionKey(), value);
                changed = versions.with(version);
                highest = Math.max(highest, version.id());
            }
            case DELETE_SUBJECT -> {
                for (Version each :
                        versions.of(key.subject())
                                .headMap(value.integer("version"), true)
                                .values()) {
                    changed = each.isDeleted() ? changed : changed.with(each.softDeleted());
                }
            }
            case CLEAR_SUBJECT -> {
                for (VersionKey each : softDeletedIn(Subject.parse(key.subject()))) {
                    changed = changed.without(each);
                    touched.add(RecordKey.of(each));
                    keys = keys.plus(RecordKey.of(each), RecordKey.of(each).toJson());
                }
            }
            default -> {}
        }
        TreePSet<String> stillUnreadable = unreadable.minus(spelling);
        return new RegistryState(
                        changed,
                        key.type() == Type.SCHEMA ? values : values.plus(key, value.values()),
                        keys,
                        stillUnreadable,
                        usageWith(stillUnreadable, spelling),
                        highest)
                .reweighed(this, touched);
    }

    /// Returns the usage for unreadable keys that differ from the present ones at most in `key`.
    private HeapUsage usageWith(Set<String> unreadableKeys, String key) {
        int added = unreadableKeys.size() - unreadable.size();
        return added == 0 ? usage : usage.plus("", added * (KEY_BYTES + JsonWeight.of(key)));
    }

    /// Returns this state with the usage of the keys whose values or leftovers have changed.
    private RegistryState reweighed(RegistryState before, List<RecordKey> keys) {
        HeapUsage changed = usage;
        for (RecordKey key : keys) {
            long addedBytes = sizeBytes(key) - before.sizeBytes(key);
            changed = addedBytes == 0 ? changed : changed.plus(key.topic(), addedBytes);
        }
        return new RegistryState(versions, values, leftovers, unreadable, changed, highestId);
    }

    private long sizeBytes(RecordKey key) {
        Map<String, Object> value = values.get(key);
        // The usage has a copy of the topic's name.
        long keyBytes = KEY_BYTES + 2 * JsonWeight.of(key.subject());
        long bytes = value == null ? 0 : keyBytes + Math.max(VALUE_BYTES_MIN, JsonWeight.of(value));
        for (String spelling : leftovers.get(key)) {
            bytes += keyBytes + JsonWeight.of(spelling);
        }
        return bytes;
    }

    private List<VersionKey> softDeletedIn(Subject scope) {
        return subjectsIn(scope)
                .flatMap(subject -> versions.of(subject).values().stream())
                .filter(Version::isDeleted)
                .map(Version::key)
                .toList();
    }

    /// Returns the subjects to which the settings of a scope can apply.
    public Stream<String> subjectsIn(Subject scope) {
        if (!scope.isContext()) {
            return Stream.of(scope.toString());
        }
        return versions.subjects().stream()
                .filter(each ->
                        scope.equals(Subject.GLOBAL)
                                || Subject.parse(each).context().equals(scope.context()));
    }
}
