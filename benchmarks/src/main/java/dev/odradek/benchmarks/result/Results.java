package dev.odradek.benchmarks.result;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The results of a whole run.
///
/// @param command the command line, without machine-specific paths
/// @param revision Odradek's abbreviated commit hash, with `+` if the checkout had uncommitted
///   changes
/// @param rounds the number of completed rounds
/// @param peers the peers, in column order
public record Results(
        String command,
        String revision,
        Instant started,
        Duration took,
        int rounds,
        HostFacts host,
        List<PeerFacts> peers,
        Findings findings,
        List<Goal> goals) {}
