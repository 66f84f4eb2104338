package dev.odradek.broker.console.records;

import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.json.JsonObject;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A record that a scan has selected, or a damaged batch in place of its records.
///
/// @param offsets one offset for a record, and all of its offsets for a damaged batch
/// @param content for a damaged batch, its bytes as the value, unless the leader withholds them
/// @param damage why the batch cannot be read; null for a record
record ScannedRecord(
        int partition,
        OffsetRange offsets,
        long timestampMs,
        Batch batch,
        RecordContent content,
        @Nullable String damage) {
    /// The properties that a record has from its batch.
    record Batch(long producerId, TransactionOutcome outcome, Compression compression) {
        static final Batch DAMAGED = new Batch(-1, TransactionOutcome.VISIBLE, Compression.NONE);
    }

    long offset() {
        return offsets.from();
    }

    boolean isUndatedDamage() {
        return damage != null && timestampMs < 0;
    }

    ScannedRecord with(TransactionOutcome outcome) {
        var resolved = new Batch(batch.producerId(), outcome, batch.compression());
        return new ScannedRecord(partition, offsets, timestampMs, resolved, content, damage);
    }

    JsonObject toJson() {
        var json =
                new JsonObject()
                        .with("partition", partition)
                        .with("offset", offset())
                        .with("timestamp", timestampMs);
        content.addTo(json);
        if (batch.outcome() != TransactionOutcome.VISIBLE) {
            json.with("transaction", batch.outcome().name().toLowerCase(Locale.ROOT));
        }
        if (damage != null) {
            json.with(
                    "damaged",
                    new JsonObject()
                            .with("reason", damage)
                            .with("lastOffset", offsets.until() - 1));
        }
        return json;
    }
}
