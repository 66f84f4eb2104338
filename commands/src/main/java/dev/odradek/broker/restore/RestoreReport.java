package dev.odradek.broker.restore;

import dev.odradek.broker.tier.restore.Lineage;
import dev.odradek.broker.tier.restore.PartitionPlan;
import dev.odradek.broker.tier.restore.TopicPlan;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.wire.codec.Uuid;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Prints the plan and the outcome of a restore, including everything that is left out.
final class RestoreReport {
    /// The number of messages of one kind that are printed for a partition.
    private static final int EXAMPLES_MAX = 5;

    private final PrintStream out;
    private final List<UndecidedTransaction> undecided = new ArrayList<>();
    private int failures;

    RestoreReport(PrintStream out) {
        this.out = out;
    }

    void notInBucket(String description) {
        out.println(
                "The bucket has no "
                        + description
                        + ". Check the selection, and rsm.config.key.prefix");
    }

    /// @param incarnations the IDs of all topics of this name in the bucket
    void plan(TopicPlan plan, Set<Uuid> incarnations) {
        out.println(
                "Topic %s, ID %s, %s"
                        .formatted(
                                plan.name(), plan.id(), count(plan.partitionCount(), "partition")));
        otherIncarnations(plan.id(), incarnations);
        int next = 0;
        for (PartitionPlan partition : plan.partitions().values()) {
            int index = partition.partition().partition();
            if (index > next) {
                out.println(
                        index == next + 1
                                ? "  Partition %d: no objects, starts empty".formatted(next)
                                : "  Partitions %d to %d: no objects, start empty"
                                        .formatted(next, index - 1));
            }
            partition(partition);
            next = index + 1;
        }
    }

    private void otherIncarnations(Uuid chosen, Set<Uuid> incarnations) {
        for (Uuid id : incarnations) {
            if (!id.equals(chosen)) {
                out.println(
                        "  Not restored: another topic of this name, with the ID "
                                + id
                                + ". --topic-id selects it");
            }
        }
    }

    private void partition(PartitionPlan plan) {
        Lineage lineage = plan.lineage();
        int index = plan.partition().partition();
        if (lineage == null) {
            out.println("  Partition %d: no usable segment, starts empty".formatted(index));
        } else {
            out.println(
                    "  Partition %d: offsets %d to %d in %s, last copied at %s"
                            .formatted(
                                    index,
                                    lineage.startOffset(),
                                    lineage.endOffset() - 1,
                                    count(plan.segments().size(), "segment"),
                                    Instant.ofEpochMilli(plan.lastCopiedMs())));
            if (lineage.logStartOffset() < lineage.startOffset()) {
                out.println(
                        "    Missing: offsets %d to %d. Unless they were deleted after the last copy, name their prefix with --key-prefix"
                                .formatted(lineage.logStartOffset(), lineage.startOffset() - 1));
            }
            examples(
                    lineage.gaps(),
                    gap ->
                            "Missing: offsets %d to %d"
                                    .formatted(gap.firstOffset(), gap.lastOffset()));
        }
        if (plan.deletedUntil() > 0) {
            out.println("    Deleted: the records before offset " + plan.deletedUntil());
        }
        examples(
                plan.superseded(),
                copy ->
                        "Superseded by leader epoch %d: records up to offset %d of epoch %d, copied at %s"
                                .formatted(
                                        plan.lastEpoch(),
                                        copy.endOffset(),
                                        Lineage.lastEpoch(copy),
                                        Instant.ofEpochMilli(copy.eventTimestampMs())));
        examples(plan.unreadable(), problem -> "Unreadable: " + problem);
        if (plan.incomplete() > 0) {
            out.println(
                    "    Left in the bucket: " + count(plan.incomplete(), "incomplete segment"));
        }
        if (plan.unused() > 0) {
            out.println(
                    "    Left in the bucket: "
                            + count(plan.unused(), "duplicate, truncated or expired segment"));
        }
    }

    private <T> void examples(List<T> all, Function<T, String> describe) {
        all.stream()
                .limit(EXAMPLES_MAX)
                .forEach(each -> out.println("    " + describe.apply(each)));
        if (all.size() > EXAMPLES_MAX) {
            out.println("    and " + (all.size() - EXAMPLES_MAX) + " more");
        }
    }

    void present(String topic, Uuid id, Set<Uuid> incarnations) {
        out.println("Topic %s, ID %s, is already in the cluster".formatted(topic, id));
        otherIncarnations(id, incarnations);
    }

    void restored(TopicPlan plan) {
        out.println("Restored topic " + plan.name());
    }

    void undecided(UndecidedTransaction transaction) {
        undecided.add(transaction);
    }

    void decided(UndecidedTransaction transaction, Decisions.Outcome outcome, boolean isDryRun) {
        String verb =
                switch (outcome) {
                    case COMMIT -> isDryRun ? "Would commit" : "Committed";
                    case ABORT -> isDryRun ? "Would abort" : "Aborted";
                };
        out.println(verb + " transaction " + transaction);
    }

    void notUndecided(TransactionName name) {
        out.println(
                "Ignored " + name + ": no such transaction is undecided in the restored topics");
    }

    void transferred(int segments) {
        out.println("Taking ownership of " + count(segments, "segment") + " restored earlier");
    }

    void failed(String topic, String reason) {
        failures++;
        out.println("Cannot restore topic " + topic + ": " + reason);
    }

    /// Prints the summary.
    ExitStatus finish(boolean isDryRun, int topics, Ownership ownership) {
        out.println();
        out.println(
                (isDryRun
                                ? "Dry run: %d of %s can be restored. Nothing was changed."
                                : "%d of %s restored.")
                        .formatted(topics - failures, count(topics, "topic")));
        out.print(
                """
                Not in the bucket, and therefore not restored:
                  - records after the last offsets above, which had not been copied yet
                  - topics without any copied segment, and such partitions after the last one above
                  - segments under other key prefixes than rsm.config.key.prefix and --key-prefix
                  - schemas, topic configs, group offsets, transactional IDs, ACLs, users and quotas
                Restart any producer that connected to the cluster before the restore.
                """);
        out.print(
                switch (ownership) {
                    case OWNED ->
                            """
                            Warning: the cluster deletes these segments when they expire or their topic is deleted.
                            Two clusters must never share a bucket prefix, so do not start the old cluster again.
                            """;
                    case BORROWED ->
                            """
                            The objects that this run restores stay in the bucket when they expire or their topic is deleted.
                            Once the old cluster is stopped for good, run this command again with --take-ownership.
                            Two clusters must never share a bucket prefix for new segments: give a rehearsal its own.
                            """;
                });
        if (!undecided.isEmpty()) {
            printUndecided();
        }
        if (failures > 0) {
            return ExitStatus.FAILED;
        }
        return undecided.isEmpty() ? ExitStatus.SUCCEEDED : ExitStatus.UNDECIDED;
    }

    /// Lists all of them, because each needs a decision.
    private void printUndecided() {
        out.println();
        out.println(
                "The outcome of %s is unknown, because the bucket has no commit or abort marker:"
                        .formatted(count(undecided.size(), "transaction")));
        undecided.forEach(each -> out.println("  Undecided: " + each));
        out.printf(
                """
                The records are kept. Consumers with read_committed wait at each of these offsets until you decide.
                Run this command again with --commit %1$s or --abort %1$s for each, or with --commit all or --abort all.
                See docs/reference/restore.md#undecided-transactions
                """,
                undecided.getFirst().name());
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
