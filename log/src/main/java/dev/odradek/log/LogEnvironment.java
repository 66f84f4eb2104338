package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.time.Clock;
import dev.odradek.log.producer.ProducerSettings;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// The external dependencies of a log.
///
/// @param random the source of jitter and unique names; may be used by several threads
/// @param flushes records flush latency
/// @param loadsAsTiered whether the next startup loads the logs of a topic as tiered, whatever
///   their current config
public record LogEnvironment(
        Clock clock,
        HandleCache handles,
        LogScheduler scheduler,
        RandomGenerator random,
        ProducerSettings producers,
        Timer flushes,
        Predicate<String> loadsAsTiered) {

    /// Returns a copy that uses the given scheduler.
    public LogEnvironment with(LogScheduler workers) {
        return new LogEnvironment(
                clock, handles, workers, random, producers, flushes, loadsAsTiered);
    }

    public Disk disk() {
        return handles.disk();
    }
}
