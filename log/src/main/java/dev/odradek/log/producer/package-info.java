/// The state of idempotent and transactional producers in a log: their last ten batches, epochs and
/// open transactions, and the `.snapshot` files that avoid a full replay of the log.
///
/// The state is guarded by the monitor of [dev.odradek.log.producer.ProducerStates] and by the
/// log's write lock, as that class describes.
@NullMarked
package dev.odradek.log.producer;

import org.jspecify.annotations.NullMarked;
