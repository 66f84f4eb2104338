/// The common parts of the three heartbeat protocols: consumer (KIP-848), share (KIP-932) and
/// streams (KIP-1071). Each protocol's package depends on this package, but not on the packages of
/// the other two protocols.
///
/// - Groups and members: [HeartbeatGroup], [HeartbeatMember], [GroupEpochs], [MemberEpochs].
/// - Topic metadata, and detecting that it changed: [TopicsView], [TopicsHash].
/// - Timeouts: [HeartbeatTimes], [MemberTimers].
/// - Validation: [HeartbeatError] for heartbeats, [OffsetChecks] for offset commits and fetches.
///
/// Threads: not thread-safe; used only on the coordinator's task queue.
@NullMarked
package dev.odradek.groups.heartbeat;

import org.jspecify.annotations.NullMarked;
