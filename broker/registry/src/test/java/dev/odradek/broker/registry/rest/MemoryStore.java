package dev.odradek.broker.registry.rest;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.registry.rules.Change;
import dev.odradek.broker.registry.rules.Change.Decision;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.StoredRecord;
import dev.odradek.broker.registry.topic.SchemaStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A store on a list of records, for one broker.
public final class MemoryStore implements SchemaStore {
    /// Runs each task on the caller's thread.
    public static final WorkerPool INLINE =
            new WorkerPool() {
                @Override
                public String name() {
                    return "inline";
                }

                @Override
                public void execute(Runnable task) {
                    task.run();
                }

                @Override
                public void close() {}
            };

    final List<StoredRecord> log = new ArrayList<>();
    boolean isAvailable = true;
    private RegistryState state = RegistryState.EMPTY;
    private int applied;

    /// Appends a record of another broker, which only a sync reveals. Single quotes stand for
    /// double ones.
    public void append(String key, @Nullable String value) {
        log.add(
                new StoredRecord(
                        key.replace('\'', '"'), value == null ? null : value.replace('\'', '"')));
    }

    /// Compacts the log completely, and replays it.
    void compactAndRestart() {
        var latest = new LinkedHashMap<String, StoredRecord>();
        log.forEach(each -> latest.putLast(each.key(), each));
        log.clear();
        latest.values().stream().filter(each -> each.value() != null).forEach(log::add);
        state = RegistryState.EMPTY;
        applied = 0;
    }

    @Override
    public RegistryState current() {
        return state;
    }

    @Override
    public CompletableFuture<RegistryState> synced() {
        if (!isAvailable) {
            return CompletableFuture.failedFuture(Code.UNAVAILABLE.because("no leader"));
        }
        while (applied < log.size()) {
            state = state.apply(log.get(applied++));
        }
        return CompletableFuture.completedFuture(state);
    }

    @Override
    public <T> CompletableFuture<T> write(Change<T> change) {
        return synced().thenCompose(synced -> {
            Decision<T> decision = change.decide(synced);
            // Runs the assertions that guard the real store's writes.
            RegistryState next = synced;
            for (StoredRecord each : decision.records()) {
                next = next.applyOwn(each);
            }
            log.addAll(decision.records());
            return (decision.isPartial() ? write(change) : synced())
                    .thenApply(_ -> decision.result());
        });
    }
}
