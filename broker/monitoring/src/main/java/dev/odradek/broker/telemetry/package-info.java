/// Metrics that clients push to brokers (KIP-714): who is asked for which, how much and how often
/// they may push, and what they pushed last.
///
/// Files: none.
///
/// Threads: any. Requests come on the event loops of their connections, changed subscriptions on
/// the metadata queue, and what was pushed is read on threads of its own.
@NullMarked
package dev.odradek.broker.telemetry;

import org.jspecify.annotations.NullMarked;
