package dev.odradek.broker.tier.read;

import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreHealth;

/// The services that all reads from remote storage share.
///
/// @param timers runs short tasks
/// @param downloadTimes measures the downloads of records
record ReadContext(
        SegmentStore store,
        StoreHealth health,
        ReaderPool pool,
        RemoteIndexes indexes,
        GapChecks gaps,
        TaskQueue timers,
        Clock clock,
        Timer downloadTimes) {}
