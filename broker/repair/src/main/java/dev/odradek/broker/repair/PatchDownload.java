package dev.odradek.broker.repair;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.repair.OtherReplicas.Fault;
import dev.odradek.broker.repair.OtherReplicas.Read;
import dev.odradek.broker.repair.OtherReplicas.Source;
import dev.odradek.log.Patch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Fills a [Patch] from other copies. It continues with the next source where one fails, so no
/// single source needs the whole range intact. If the result is not accepted, it starts over with
/// another first source.
@OwnedBy("the steps of its repair")
final class PatchDownload {
    sealed interface Outcome {
        record Accepted() implements Outcome {}

        /// The batches are valid, but may not be those that were lost.
        record Different() implements Outcome {}

        /// No source has returned the batch at the patch's next offset.
        ///
        /// @param hasNoCopy whether none of them has it, so that waiting will not help
        record Unavailable(String reason, boolean hasNoCopy) implements Outcome {}
    }

    private final RepairSteps steps;
    private final Patch patch;
    private final List<Source> sources;
    private final List<PartitionRange> givenUp;
    private final RepairSteps.Continuation<Outcome> then;
    // The sources that have failed since the patch last grew, by name.
    private final Map<String, Read.Failed> failed = new TreeMap<>();
    private int firstSource;
    private int source;

    /// @param givenUp offsets that are left out instead of being read
    PatchDownload(
            RepairSteps steps,
            Patch patch,
            List<Source> sources,
            List<PartitionRange> givenUp,
            RepairSteps.Continuation<Outcome> then) {
        this.steps = steps;
        this.patch = patch;
        this.sources = sources;
        this.givenUp = givenUp;
        this.then = then;
    }

    void proceed() throws IOException {
        long offset = patch.nextOffset();
        PartitionRange skipped = nextGivenUp();
        if (!patch.needsMore()) {
            finish();
        } else if (skipped != null && skipped.firstOffset() <= offset) {
            patch.giveUpTo(Math.min(skipped.lastOffset() + 1, patch.range().untilOffset()));
            failed.clear();
            proceed();
        } else if (failed.size() == sources.size() || steps.isCanceled()) {
            end(unavailable());
        } else {
            Source next = sources.get(source % sources.size());
            next.read(offset, read -> steps.run(() -> onRead(next, read)));
        }
    }

    private @Nullable PartitionRange nextGivenUp() {
        return givenUp.stream()
                .filter(each -> each.lastOffset() >= patch.nextOffset())
                .min(Comparator.comparingLong(PartitionRange::firstOffset))
                .orElse(null);
    }

    private void onRead(Source from, Read read) throws IOException {
        Read.Failed failure =
                switch (read) {
                    case Read.Failed reason -> reason;
                    case Read.Records(ByteBuf batches) -> add(batches);
                };
        if (failure != null) {
            failed.put(from.name(), failure);
            source++;
        }
        proceed();
    }

    private Read.@Nullable Failed add(ByteBuf batches) throws IOException {
        long before = patch.nextOffset();
        long untilOffset = patch.range().untilOffset();
        steps.context().fetchedBytes.mark(batches.readableBytes());
        Patch.Misfit misfit =
                patch.add(
                        batches,
                        nextGivenUp() instanceof PartitionRange next
                                ? Math.min(next.firstOffset(), untilOffset)
                                : untilOffset);
        Invariant.check(
                patch.nextOffset() >= before && patch.nextOffset() <= untilOffset,
                "the patch for %s went from offset %d to %d",
                patch.range().offsets(),
                before,
                patch.nextOffset());
        if (patch.nextOffset() > before) {
            failed.clear();
        }
        return misfit == null
                ? null
                : new Read.Failed(
                        misfit.reason(), misfit.isIntact() ? Fault.DISAGREES : Fault.NO_COPY);
    }

    private void finish() throws IOException {
        if (patch.accept()) {
            end(new Outcome.Accepted());
        } else if (++firstSource < sources.size()) {
            patch.clear();
            failed.clear();
            source = firstSource;
            proceed();
        } else {
            end(new Outcome.Different());
        }
    }

    private Outcome unavailable() {
        String reasons =
                failed.entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue().reason())
                        .collect(Collectors.joining("; "));
        if (failed.values().stream().anyMatch(each -> each.fault() == Fault.DISAGREES)) {
            reasons +=
                    ". If this persists, copy this replica again; see \"Replace a damaged replica\" in the disk runbook";
        }
        return new Outcome.Unavailable(
                sources.isEmpty() ? "the partition has no other replica" : reasons,
                failed.values().stream().allMatch(each -> each.fault() == Fault.NO_COPY));
    }

    private void end(Outcome outcome) {
        steps.run(() -> then.accept(outcome));
    }
}
