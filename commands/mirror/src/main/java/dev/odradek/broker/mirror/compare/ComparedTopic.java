package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;

/// The result of a [TopicSurvey] for one topic.
final class ComparedTopic {
    final Subject subject;
    final List<ComparisonFinding> findings = new ArrayList<>();

    /// The partitions that both clusters have. Empty if the topics cannot be compared.
    final List<TopicPartition> partitions = new ArrayList<>();

    /// The offsets of the partitions whose bounds could be read.
    final List<ComparedRange> ranges = new ArrayList<>();

    TargetState state = TargetState.WRITABLE;

    ComparedTopic(String name) {
        this.subject = Subject.topic(name);
    }

    boolean isLagging() {
        return findings.stream()
                .anyMatch(each -> each.verdict() == Verdict.LAG && each.kind() == Kind.LOG_END);
    }

    void addCounted(Verdict verdict, Kind kind, String detail, long count) {
        findings.add(subject.finding(verdict, kind, detail).affecting(count, List.of()));
    }

    void add(Verdict verdict, Kind kind, String detail, boolean isRetriable) {
        findings.add(subject.finding(verdict, kind, detail).retriable(isRetriable));
    }
}
