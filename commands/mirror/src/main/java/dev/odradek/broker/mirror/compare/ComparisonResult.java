package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.cluster.MirrorException;
import java.util.Comparator;
import java.util.List;

/// The findings of [ClusterComparison#beforeStop].
public record ComparisonResult(List<ComparisonFinding> findings) {
    /// Returns the differences and what could not be compared. Those that no retry can clear come
    /// first.
    public List<ComparisonFinding> failures() {
        return findings.stream()
                .filter(each -> each.verdict().isFailure())
                .sorted(Comparator.comparing(ComparisonFinding::isRetriable))
                .toList();
    }

    /// Returns the dissimilarities that do not prevent a stop.
    public List<ComparisonFinding> notes() {
        return findings.stream().filter(each -> !each.verdict().isFailure()).toList();
    }

    /// Throws a [MirrorException] that names the first failure, if there is one. The exception is
    /// permanent unless a retry may clear all failures.
    public void requireEqual() {
        List<ComparisonFinding> failures = failures();
        if (!failures.isEmpty()) {
            ComparisonFinding first = failures.getFirst();
            String others =
                    failures.size() == 1
                            ? ""
                            : ". Run 'compare --quick' to list this and %s more"
                                    .formatted(failures.size() - 1);
            throw new MirrorException(first.message() + others, !first.isRetriable());
        }
    }
}
