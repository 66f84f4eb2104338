package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.MirrorException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The groups that did not get the intended offsets on the target.
///
/// @param skipped the reason for each group that is left alone on purpose, like one that has moved
/// @param failed the reason for each group for which a request failed
/// @param overtaken the groups whose offsets changed meanwhile, which is usual with two copiers
public record OffsetsOutcome(
        SortedMap<String, String> skipped,
        SortedMap<String, String> failed,
        SortedSet<String> overtaken) {
    /// Completes the advice in a reason.
    static final String OR_EXCLUDE = ", or exclude it with --exclude-groups";

    OffsetsOutcome() {
        this(new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    }

    static String unreadable(Object cluster, Object error) {
        return "Cannot read its offsets on the %s: %s. Correct that%s"
                .formatted(cluster, error, OR_EXCLUDE);
    }

    public List<String> lines() {
        return Stream.concat(failed.entrySet().stream(), skipped.entrySet().stream())
                .map(each -> "Group " + each.getKey() + ": " + each.getValue())
                .toList();
    }

    /// Throws a [MirrorException] that names the first group, if there is one.
    public void requireComplete() {
        if (!failed.isEmpty() || !skipped.isEmpty()) {
            throw new MirrorException(lines().getFirst());
        }
        if (!overtaken.isEmpty()) {
            throw new MirrorException(
                    "The offsets of group %s changed while they were copied"
                            .formatted(overtaken.first()));
        }
    }
}
