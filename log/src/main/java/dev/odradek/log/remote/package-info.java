/// The segments of a partition that are in remote storage (KIP-405): their metadata, which of them
/// belong to the log, and which to expire. Nothing here accesses a store.
@NullMarked
package dev.odradek.log.remote;

import org.jspecify.annotations.NullMarked;
