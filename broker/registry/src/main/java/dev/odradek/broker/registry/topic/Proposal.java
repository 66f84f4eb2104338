package dev.odradek.broker.registry.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The changes that one batch would make. Each is decided on the result of those before it.
///
/// @param decided the calls that end with this batch, including rejected ones
/// @param deferred the calls for which the batch has no room
record Proposal(
        List<WriteCall<?>> decided,
        List<WriteCall<?>> deferred,
        List<StoredRecord> records,
        int highestId) {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(Proposal.class));

    /// The records of one change, and the state after them.
    private record Effect(List<StoredRecord> records, RegistryState next) {}

    /// Parses and compares schemas, so it must not run on the registry's queue.
    ///
    /// @param obstacle rejects every change that needs records; null if there is none
    static Proposal of(
            List<WriteCall<?>> calls,
            RegistryState synced,
            int batchBytesMax,
            @Nullable RegistryException obstacle) {
        RegistryState state = synced;
        var records = new ArrayList<StoredRecord>();
        long batchBytes = OwnBatches.EMPTY_BYTES;
        int count = 0;
        for (WriteCall<?> call : calls) {
            Effect effect = decide(call, state);
            List<StoredRecord> own = effect.records();
            RegistryState next = effect.next();
            long sizeBytes = OwnBatches.sizeBytes(own);
            RegistryException rejection =
                    own.isEmpty()
                            ? null
                            : obstacle != null
                                    ? obstacle
                                    : defect(own, next, sizeBytes, batchBytesMax);
            if (rejection != null) {
                call.reject(rejection);
            } else if (!own.isEmpty() && batchBytes + sizeBytes > batchBytesMax) {
                break;
            } else {
                batchBytes += sizeBytes;
                records.addAll(own);
                state = next;
            }
            count++;
        }
        return new Proposal(
                calls.subList(0, count),
                calls.subList(count, calls.size()),
                records,
                state.highestId());
    }

    /// A bug rejects only this change. The state is immutable, so the other changes are unaffected.
    private static Effect decide(WriteCall<?> call, RegistryState state) {
        try {
            List<StoredRecord> records = call.decide(state);
            RegistryState next = state;
            for (StoredRecord each : records) {
                next = next.applyOwn(each);
            }
            return new Effect(records, next);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report(
                    "deciding a change of the schema registry",
                    ". The change is rejected, and not stored",
                    bug);
            call.reject(Code.INTERNAL.because("The request failed; see the broker's log"));
            return new Effect(List.of(), state);
        }
    }

    /// @param next the state after the records
    private static @Nullable RegistryException defect(
            List<StoredRecord> records, RegistryState next, long sizeBytes, int batchBytesMax) {
        if (OwnBatches.EMPTY_BYTES + sizeBytes > batchBytesMax) {
            return Code.TOO_LARGE.because(
                    "The change takes %d bytes, but max.message.bytes of the registry's topic is %d",
                    OwnBatches.EMPTY_BYTES + sizeBytes, batchBytesMax);
        }
        if (records.stream().anyMatch(each -> next.unreadableKeys().contains(each.key()))) {
            return Code.INVALID_SCHEMA.because(
                    "The request has an infinite number, or too many JSON values to be stored");
        }
        // UTF-8 would replace it, so the stored text would not be the one that was decided on.
        boolean hasLoneSurrogate =
                records.stream()
                        .anyMatch(each -> !UTF_8.newEncoder().canEncode(each.key() + each.value()));
        return hasLoneSurrogate
                ? Code.INVALID_SCHEMA.because("The request has an unpaired UTF-16 surrogate")
                : null;
    }
}
