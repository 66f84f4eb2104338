package dev.odradek.controller.partition;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.Handovers;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.ElectLeadersRequest;
import dev.odradek.wire.message.ElectLeadersResponse;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Handles ElectLeaders. The current leaders first get a short time to hand their partitions over.
/// After that the elections take place anyway, because the operator may be replacing a leader that
/// no longer works.
public final class RequestedElections {
    static final long HANDOVER_MS_MAX = Handovers.URGENT_WAIT_MS_MAX;

    private final PartitionControl partitions;
    private final HandoverControl handovers;
    private final Consumer<List<VersionedRecord>> observer;

    /// @param observer receives the records of the elections that the operator has requested
    public RequestedElections(
            PartitionControl partitions,
            HandoverControl handovers,
            Consumer<List<VersionedRecord>> observer) {
        this.partitions = partitions;
        this.handovers = handovers;
        this.observer = observer;
    }

    public Decision<ElectLeadersResponse> elect(ClusterView view, ElectLeadersRequest request) {
        return elect(view, request, Set.of(), Math.min(HANDOVER_MS_MAX, request.timeoutMs() / 2));
    }

    /// Runs again after each wait, in which other elections may have become possible.
    ///
    /// @param awaited the partitions whose handover this request has waited for
    private Decision<ElectLeadersResponse> elect(
            ClusterView view,
            ElectLeadersRequest request,
            Set<PartitionId> awaited,
            long timeoutMs) {
        var immediate = partitions.elect(view, request, awaited);
        observer.accept(immediate.records());
        if (timeoutMs <= 0) {
            return immediate;
        }
        var deferred = new HashSet<PartitionId>();
        for (var record : immediate.records()) {
            if (record.message() instanceof PartitionChangeRecord change) {
                var id = new PartitionId(change.topicId(), change.partitionId());
                var partition = view.image().topics().partition(id);
                if (partition != null
                        && handovers.mayCooperate(partition.leader())
                        && handovers.deferRequestedElection(id, partition)) {
                    deferred.add(id);
                }
            }
        }
        if (deferred.isEmpty()) {
            return immediate;
        }
        deferred.addAll(awaited);
        return Decision.after(handover(request, deferred, timeoutMs), immediate.response());
    }

    private Decision.Prerequisite<ElectLeadersResponse> handover(
            ElectLeadersRequest request, Set<PartitionId> deferred, long timeoutMs) {
        return new Decision.Prerequisite<>() {
            private long remainingMs;

            @Override
            public void run(int epoch, Consumer<Optional<ElectLeadersResponse>> done) {
                handovers.whenElected(
                        deferred,
                        timeoutMs,
                        leftMs -> {
                            remainingMs = leftMs;
                            done.accept(Optional.empty());
                        });
            }

            @Override
            public Function<ClusterView, Decision<ElectLeadersResponse>> next(
                    Function<ClusterView, Decision<ElectLeadersResponse>> before) {
                return view -> elect(view, request, deferred, remainingMs);
            }
        };
    }
}
