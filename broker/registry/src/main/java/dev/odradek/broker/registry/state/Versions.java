package dev.odradek.broker.registry.state;

import static java.util.Objects.requireNonNull;

import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// All versions, by subject, ID, GUID and reference. Immutable; a change costs O(log n).
public final class Versions {
    static final Versions EMPTY =
            new Versions(
                    TreePMap.empty(),
                    TreePMap.empty(),
                    new Index<>(),
                    new Index<>(),
                    TreePSet.empty(),
                    HeapUsage.NONE);

    private final TreePMap<String, TreePMap<Integer, Version>> subjects;
    private final TreePMap<SchemaId, IdentifiedSchema> ids;
    private final Index<UUID, SchemaId> guids;
    private final Index<VersionKey, VersionKey> referrers;
    private final TreePSet<VersionKey> conflicts;
    private final HeapUsage usage;

    private Versions(
            TreePMap<String, TreePMap<Integer, Version>> subjects,
            TreePMap<SchemaId, IdentifiedSchema> ids,
            Index<UUID, SchemaId> guids,
            Index<VersionKey, VersionKey> referrers,
            TreePSet<VersionKey> conflicts,
            HeapUsage usage) {
        this.subjects = subjects;
        this.ids = ids;
        this.guids = guids;
        this.referrers = referrers;
        this.conflicts = conflicts;
        this.usage = usage;
    }

    /// Returns the qualified names of the subjects that have any version.
    public NavigableSet<String> subjects() {
        return subjects.navigableKeySet();
    }

    /// Returns the versions of a subject by number, including soft-deleted ones.
    public NavigableMap<Integer, Version> of(String subject) {
        return numbered(subject);
    }

    private TreePMap<Integer, Version> numbered(String subject) {
        return subjects.getOrDefault(subject, TreePMap.empty());
    }

    /// Returns the versions that are not soft-deleted, the latest first.
    public Stream<Version> live(String subject) {
        return of(subject).descendingMap().values().stream().filter(each -> !each.isDeleted());
    }

    public boolean isLive(String subject) {
        return live(subject).findFirst().isPresent();
    }

    public @Nullable Version get(VersionKey key) {
        return of(key.subject()).get(key.number());
    }

    /// Returns a version that is known to exist, such as a holder or a referrer.
    public Version existing(VersionKey key) {
        return requireNonNull(get(key));
    }

    public @Nullable IdentifiedSchema byId(SchemaId id) {
        return ids.get(id);
    }

    /// Returns the schemas that have this number in any context.
    public Stream<IdentifiedSchema> byNumber(int number) {
        return ids.tailMap(new SchemaId(number, "")).values().stream()
                .takeWhile(each -> each.id().number() == number);
    }

    public Stream<IdentifiedSchema> byGuid(UUID guid) {
        return guids.get(guid).stream().map(id -> requireNonNull(ids.get(id)));
    }

    /// Returns the versions that refer to one directly, including soft-deleted ones.
    public Stream<Version> referrers(VersionKey target) {
        return referrers.get(target).stream().map(this::existing);
    }

    /// Returns the versions whose ID already named another schema. Only another registry can cause
    /// this. The ID keeps its first schema.
    public Set<VersionKey> conflicts() {
        return conflicts;
    }

    public int schemaCount() {
        return ids.size();
    }

    /// Returns an estimate of the heap that the versions take.
    public long sizeBytes() {
        return usage.sizeBytes();
    }

    HeapUsage usage() {
        return usage;
    }

    /// Adds or replaces a version.
    Versions with(Version version) {
        return without(version.key()).plus(version);
    }

    private Versions plus(Version added) {
        VersionKey key = added.key();
        SchemaId id = added.schemaId();
        IdentifiedSchema known = ids.get(id);
        IdentifiedSchema schema =
                known != null
                        ? known
                        : new IdentifiedSchema(id, added.guid(), added.schema(), TreePSet.empty());
        boolean isConflict = !schema.schema().equals(added.schema());
        // The holders of an ID share one copy of the text.
        Version version = isConflict ? added : added.withSchema(schema.schema());
        Index<VersionKey, VersionKey> referring = referrers;
        for (VersionKey target : version.targets()) {
            referring = referring.plus(target, key);
        }
        return new Versions(
                subjects.plus(key.subject(), numbered(key.subject()).plus(key.number(), version)),
                isConflict ? ids : ids.plus(id, schema.withHolders(schema.holders().plus(key))),
                known == null ? guids.plus(schema.guid(), id) : guids,
                referring,
                isConflict ? conflicts.plus(key) : conflicts,
                usage.plus(version.subject().topic(), version.sizeBytes()));
    }

    Versions without(VersionKey key) {
        Version version = get(key);
        if (version == null) {
            return this;
        }
        TreePMap<Integer, Version> others = numbered(key.subject()).minus(key.number());
        TreePMap<SchemaId, IdentifiedSchema> restOfIds = ids;
        Index<UUID, SchemaId> restOfGuids = guids;
        if (ids.get(version.schemaId()) instanceof IdentifiedSchema schema) {
            TreePSet<VersionKey> holders = schema.holders().minus(key);
            restOfIds =
                    holders.isEmpty()
                            ? ids.minus(schema.id())
                            : ids.plus(schema.id(), schema.withHolders(holders));
            restOfGuids = holders.isEmpty() ? guids.minus(schema.guid(), schema.id()) : guids;
        }
        Index<VersionKey, VersionKey> referring = referrers;
        for (VersionKey target : version.targets()) {
            referring = referring.minus(target, key);
        }
        return new Versions(
                others.isEmpty()
                        ? subjects.minus(key.subject())
                        : subjects.plus(key.subject(), others),
                restOfIds,
                restOfGuids,
                referring,
                conflicts.minus(key),
                usage.plus(version.subject().topic(), -version.sizeBytes()));
    }
}
