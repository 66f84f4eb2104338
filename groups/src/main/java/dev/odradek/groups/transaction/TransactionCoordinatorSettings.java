package dev.odradek.groups.transaction;

/// The broker settings that apply to transactions.
///
/// @param maxTimeoutMs the maximum transaction timeout that a producer may request
/// @param timeoutCheckMs a transaction that times out is aborted at a multiple of this interval
///   after its start
/// @param isTwoPhaseCommitEnabled whether producers may use two-phase commit, which has no timeout
/// @param idExpirationMs the time after which an idle transactional ID expires
/// @param idExpirationCheckMs the interval between checks for expired transactional IDs
/// @param brokerWaitMs how long an AddPartitionsToTxn request from this broker waits for the
///   previous transaction to complete; requests from other brokers do not wait
public record TransactionCoordinatorSettings(
        int maxTimeoutMs,
        int timeoutCheckMs,
        boolean isTwoPhaseCommitEnabled,
        int idExpirationMs,
        int idExpirationCheckMs,
        int brokerWaitMs) {}
