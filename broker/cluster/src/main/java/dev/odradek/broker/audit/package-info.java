/// Logs who changed what. Start with `RequestAuditLog`. `AuditedApis` classifies every API, and the
/// `*Audit` classes list the changes that a request contains. `Actor` has the format of a line,
/// which the logs of the console and of the schema registry share.
///
/// Threads: a request's changes are listed on its event loop, and get their outcomes on the thread
/// that responds. Only the `audit-log` thread writes.
@NullMarked
package dev.odradek.broker.audit;

import org.jspecify.annotations.NullMarked;
