/// The check before a replacement, `bin/odradek-check.sh`. It has no validation rules of its own
/// for settings, security, plug-ins or storage. It rehearses a real start, on a disk that keeps
/// writes in memory and a network that binds nothing.
///
/// ```
///   odradek-check.sh    asks kafka-run-class.sh for the command of a real start
///     CheckTool         removes the JVM options with side effects, and prints the report
///       NodeCheck       runs in a JVM with the remaining options, and lists the checks
/// ```
///
/// Only what cannot be rehearsed is predicted: agents (`AgentCheck`), ports and locks
/// (`HostProcesses`), and the cluster's response (`QuorumCheck`, `RegistrationCheck`,
/// `ClusterCheck`).
@NullMarked
package dev.odradek.broker.check;

import org.jspecify.annotations.NullMarked;
