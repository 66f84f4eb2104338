package dev.odradek.broker.restore;

import dev.odradek.broker.plugin.ClusterClient.RequestFailedException;
import dev.odradek.broker.tier.restore.BucketSurvey;
import dev.odradek.broker.tier.restore.PartitionPlan;
import dev.odradek.broker.tier.restore.TopicPlan;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One run of the tool: chooses an incarnation of each selected topic, and restores it. A topic
/// that cannot be restored does not affect the others.
final class Restore {
    private final RestoreOptions options;
    private final BucketSurvey survey;
    private final @Nullable TargetCluster cluster;
    private final RestoreReport report;
    private final Set<TransactionName> found = new HashSet<>();

    /// @param cluster null in a dry run that inspects only the bucket
    Restore(
            RestoreOptions options,
            BucketSurvey survey,
            @Nullable TargetCluster cluster,
            RestoreReport report) {
        this.options = options;
        this.survey = survey;
        this.cluster = cluster;
        this.report = report;
    }

    /// A dry run returns the status that the restore would have.
    ///
    /// @throws StoreException if the bucket is unavailable, in which case nothing was changed
    ExitStatus run() throws StoreException {
        if (!findsSelection()) {
            return ExitStatus.FAILED;
        }
        Map<String, Uuid> existing = cluster == null ? Map.of() : cluster.topicIds();
        var plans = new ArrayList<TopicPlan>();
        for (String topic : survey.topics()) {
            TopicPlan plan = plan(topic, existing.get(topic));
            if (plan != null) {
                plans.add(plan);
            }
        }
        if (cluster != null && !plans.isEmpty()) {
            restore(cluster, plans, existing.keySet());
        } else {
            plans.forEach(plan -> decide(UndecidedTransaction.in(plan)));
        }
        options.decisions().named().keySet().stream()
                .filter(name -> !found.contains(name))
                .forEach(report::notUndecided);
        if (cluster != null && options.ownership() == Ownership.OWNED) {
            takeOwnership(cluster, existing);
        }
        return report.finish(options.isDryRun(), survey.topics().size(), options.ownership());
    }

    private void takeOwnership(TargetCluster target, Map<String, Uuid> existing) {
        var restoredEarlier = new HashSet<Uuid>();
        existing.forEach((topic, id) -> {
            if (candidates(topic).contains(id)) {
                restoredEarlier.add(id);
            }
        });
        if (!restoredEarlier.isEmpty()) {
            report.transferred(target.takeOwnership(restoredEarlier));
        }
    }

    /// A mistyped selection must not restore something else, or pass for a success.
    private boolean findsSelection() {
        List<String> missing = new ArrayList<>();
        for (Pattern pattern : options.topics()) {
            if (survey.topics().stream().noneMatch(pattern.asMatchPredicate())) {
                missing.add("topic that matches " + pattern);
            }
        }
        for (Uuid id : options.topicIds()) {
            if (survey.topics().stream()
                    .noneMatch(topic -> survey.incarnations(topic).contains(id))) {
                missing.add("selected topic with the ID " + id);
            }
        }
        if (missing.isEmpty() && survey.topics().isEmpty()) {
            missing.add("segments");
        }
        missing.forEach(report::notInBucket);
        return missing.isEmpty();
    }

    /// Returns the incarnations of a topic that the options permit.
    private Set<Uuid> candidates(String topic) {
        var candidates = new TreeSet<>(survey.incarnations(topic));
        if (!Collections.disjoint(candidates, options.topicIds())) {
            candidates.retainAll(options.topicIds());
        }
        return candidates;
    }

    /// Returns the plan of a topic, or null if there is nothing to do for it.
    private @Nullable TopicPlan plan(String topic, @Nullable Uuid existingId)
            throws StoreException {
        Set<Uuid> all = survey.incarnations(topic);
        Set<Uuid> candidates = candidates(topic);
        if (cluster != null && existingId != null) {
            if (!candidates.contains(existingId)) {
                report.failed(
                        topic,
                        "the cluster has another topic of this name, with the ID "
                                + existingId
                                + ". Delete that topic, or use another cluster");
                return null;
            }
            if (cluster.restoreOf(topic) == null) {
                report.present(topic, existingId, all);
                decideOpen(cluster, topic);
                return null;
            }
            candidates.retainAll(Set.of(existingId));
        }
        var plans = new ArrayList<TopicPlan>();
        for (Uuid id : candidates) {
            plans.add(survey.plan(topic, id));
        }
        TopicPlan plan = Collections.max(plans, Comparator.comparingLong(TopicPlan::lastCopiedMs));
        report.plan(plan, all);
        // An incarnation whose manifests are all unreadable may be the most recent one.
        int unreadable =
                plans.stream()
                        .filter(each -> each.equals(plan) || each.lastCopiedMs() < 0)
                        .mapToInt(TopicPlan::unreadableSegments)
                        .sum();
        if (plan.segments().findAny().isEmpty()
                && plan.partitions().values().stream().allMatch(each -> each.deletedUntil() == 0)) {
            report.failed(topic, "it has no complete, readable segment");
            return null;
        }
        if (options.maxLeaderEpoch() == null
                && plan.partitions().values().stream().anyMatch(PartitionPlan::isForked)) {
            report.failed(
                    topic,
                    "superseded segments were copied after those that replace them, so two clusters have written to this prefix. Choose a history with --max-leader-epoch");
            return null;
        }
        if (unreadable > 0 && !options.skipsUnreadable()) {
            report.failed(
                    topic,
                    unreadable
                            + " of its segments cannot be read, and cannot be added later. Configure any missing key pair, or use --skip-unreadable");
            return null;
        }
        return plan;
    }

    /// Starts all topics before it waits for any, so that their replicas load in parallel.
    private void restore(TargetCluster target, List<TopicPlan> plans, Set<String> existing) {
        RecordedSegments recorded =
                target.recordedSegments(
                        plans.stream().map(TopicPlan::id).collect(Collectors.toSet()));
        var started = new ArrayList<TopicPlan>();
        for (TopicPlan plan : plans) {
            if (attempt(
                    plan.name(),
                    () -> target.start(plan, existing.contains(plan.name()), recorded))) {
                started.add(plan);
            }
        }
        for (TopicPlan plan : started) {
            if (options.isDryRun()) {
                decide(UndecidedTransaction.in(plan));
            } else if (attempt(plan.name(), () -> target.finish(plan))) {
                report.restored(plan);
                decideOpen(target, plan.name());
            }
        }
    }

    private void decideOpen(TargetCluster target, String topic) {
        var _ = attempt(topic, () -> decide(target.undecided(topic)));
    }

    /// Ends only the transactions whose outcome the operator has given.
    private void decide(List<UndecidedTransaction> transactions) {
        transactions.forEach(each -> found.add(each.name()));
        for (UndecidedTransaction each : transactions) {
            Decisions.Outcome outcome = options.decisions().of(each);
            if (outcome == null) {
                report.undecided(each);
                continue;
            }
            if (cluster != null && !options.isDryRun()) {
                cluster.end(each, outcome);
            }
            report.decided(each, outcome, options.isDryRun());
        }
    }

    private boolean attempt(String topic, Runnable step) {
        try {
            step.run();
            return true;
        } catch (RequestFailedException e) {
            report.failed(topic, String.valueOf(e.getMessage()));
            return false;
        }
    }
}
