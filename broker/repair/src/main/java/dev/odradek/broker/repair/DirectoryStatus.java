package dev.odradek.broker.repair;

import java.nio.file.Path;

/// The integrity of a log directory.
///
/// @param damagedLogs the number of its logs with known damage
/// @param lastScrubAgeMs the time since its last complete scrub ended, or -1 if none is known
public record DirectoryStatus(Path path, int damagedLogs, long lastScrubAgeMs) {}
