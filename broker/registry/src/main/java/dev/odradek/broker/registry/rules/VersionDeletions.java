package dev.odradek.broker.registry.rules;

import dev.odradek.broker.registry.rules.Change.Decision;
import dev.odradek.broker.registry.state.RecordKey;
import dev.odradek.broker.registry.state.RecordKey.Type;
import dev.odradek.broker.registry.state.Reference;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.StoredRecord;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Deletes versions and subjects. A soft deletion hides a version from its subject; only a
/// soft-deleted version can be deleted permanently.
public final class VersionDeletions {
    /// Keeps the tombstones of a large subject within the size of a batch.
    private static final int VERSIONS_PER_BATCH = 200;

    public enum Kind {
        SOFT,
        /// Soft, even if live versions refer to it. Otherwise any client that may read a subject
        /// could keep its owner from deleting it.
        FORCED,
        PERMANENT
    }

    private VersionDeletions() {}

    /// The result is the version's number.
    ///
    /// @param number may be [Reference#LATEST]
    public static Change<Integer> ofVersion(Subject subject, int number, Kind kind) {
        boolean isPermanent = kind == Kind.PERMANENT;
        return state -> {
            Version version =
                    Lookups.version(
                            state, subject, number, isPermanent || number != Reference.LATEST);
            if (version.isDeleted() && !isPermanent) {
                throw Code.VERSION_SOFT_DELETED.because(
                        "Subject '%s' Version %d was soft deleted. Set permanent=true to delete it permanently",
                        subject, version.number());
            }
            if (!version.isDeleted() && isPermanent) {
                throw Code.VERSION_NOT_SOFT_DELETED.because(
                        "Subject '%s' Version %d was not deleted first before being permanently deleted",
                        subject, version.number());
            }
            Scopes.requireWritable(state, subject);
            requireUnreferenced(state, version, _ -> kind == Kind.FORCED);
            return new Decision<>(
                    isPermanent
                            ? tombstones(state, subject, List.of(version))
                            : List.of(version.softDeleted().toRecord()),
                    version.number());
        };
    }

    /// The result has the numbers of the deleted versions.
    ///
    /// @param deletesSettings whether a soft deletion also deletes the subject's config and mode
    public static Change<List<Integer>> ofSubject(
            Subject subject, Kind kind, boolean deletesSettings) {
        boolean isPermanent = kind == Kind.PERMANENT;
        return state -> {
            List<Version> all = Lookups.versions(state, subject, true).toList().reversed();
            List<Version> live = all.stream().filter(each -> !each.isDeleted()).toList();
            if (live.isEmpty() && !isPermanent) {
                throw Code.SUBJECT_SOFT_DELETED.because(
                        "Subject '%s' was soft deleted. Set permanent=true to delete it permanently",
                        subject);
            }
            if (!live.isEmpty() && isPermanent) {
                throw Code.SUBJECT_NOT_SOFT_DELETED.because(
                        "Subject '%s' was not deleted first before being permanently deleted",
                        subject);
            }
            Scopes.requireWritable(state, subject);
            List<Version> deleted = isPermanent ? all : live;
            deleted.forEach(each ->
                    requireUnreferenced(
                            state,
                            each,
                            referrer -> kind == Kind.FORCED || referrer.subject().equals(subject)));
            List<Integer> numbers = deleted.stream().map(Version::number).toList();
            if (!isPermanent) {
                return new Decision<>(
                        softDeletion(state, subject, all.getLast().number(), deletesSettings),
                        numbers);
            }
            List<Version> first = all.subList(0, Math.min(all.size(), VERSIONS_PER_BATCH));
            return new Decision<>(
                    tombstones(state, subject, first), numbers, first.size() < all.size());
        };
    }

    private static void requireUnreferenced(
            RegistryState state, Version version, Predicate<Version> isIgnored) {
        state.versions()
                .referrers(version.key())
                .filter(each -> !each.isDeleted() && !isIgnored.test(each))
                .findFirst()
                .ifPresent(referrer -> {
                    throw Code.STILL_REFERENCED.because(
                            "One or more references exist to %s, such as from schema %d. Delete those first, or soft-delete it with force=true",
                            version.key(), referrer.id());
                });
    }

    /// The record replaces any earlier one of its kind, so it must cover all versions.
    private static List<StoredRecord> softDeletion(
            RegistryState state, Subject subject, int highestNumber, boolean deletesSettings) {
        var records = new ArrayList<>(state.tombstonesOfDropped(subject.toString()));
        var value =
                new TreeMap<String, Object>(
                        Map.of("subject", subject.toString(), "version", highestNumber));
        records.add(StoredRecord.of(RecordKey.of(Type.DELETE_SUBJECT, subject), value));
        if (deletesSettings) {
            records.addAll(Scopes.tombstonesIfSet(state, Type.CONFIG, subject));
            records.addAll(Scopes.tombstonesIfSet(state, Type.MODE, subject));
        }
        return records;
    }

    /// The subject's `DELETE_SUBJECT` record must outlive all versions that it hides.
    private static List<StoredRecord> tombstones(
            RegistryState state, Subject subject, List<Version> versions) {
        var records = new ArrayList<StoredRecord>();
        versions.forEach(each -> records.addAll(state.tombstones(RecordKey.of(each.key()))));
        if (versions.size() == state.versions().of(subject.toString()).size()) {
            records.addAll(state.tombstonesOfDropped(subject.toString()));
            records.addAll(Scopes.tombstonesIfSet(state, Type.DELETE_SUBJECT, subject));
        }
        return records;
    }
}
