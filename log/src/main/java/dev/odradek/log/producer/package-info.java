/// The state of idempotent and transactional producers in a log: their last ten batches, epochs and
/// open transactions, and the `.snapshot` files that avoid a full replay of the log.
///
/// Threads: guarded by the log's lock.
@NullMarked
package dev.odradek.log.producer;

import org.jspecify.annotations.NullMarked;
