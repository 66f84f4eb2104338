package dev.odradek.broker.tier;

import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AllocateProducerIdsResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Waits until this broker has applied all metadata that was committed before the call.
///
/// KRaft has no linearizable read: a deposed controller may respond with an old high watermark. So
/// this class writes a record and waits to see it. Allocating a block of producer IDs is the one
/// write that has no other effect, that every broker is authorized for, and that every controller
/// release supports.
record MetadataCatchUp(int brokerId, MembershipPart membership, MetadataPublisher publisher)
        implements Supplier<CompletableFuture<Void>> {
    @Override
    public CompletableFuture<Void> get() {
        var response = new CompletableFuture<AllocateProducerIdsResponse>();
        membership
                .controller()
                .allocateProducerIds(brokerId, membership.brokerEpoch(), response::complete);
        return response.thenCompose(this::whenApplied);
    }

    private CompletableFuture<Void> whenApplied(AllocateProducerIdsResponse block) {
        ErrorCode error = ErrorCode.of(block.errorCode());
        if (error != ErrorCode.NONE) {
            return CompletableFuture.failedFuture(
                    new StoreException(
                            StoreException.Kind.UNAVAILABLE,
                            "the request to the controller failed with " + error));
        }
        return publisher.whenImageMatches(
                image -> image.nextProducerId() > block.producerIdStart());
    }
}
