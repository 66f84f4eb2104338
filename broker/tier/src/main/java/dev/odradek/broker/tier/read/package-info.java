/// Reads from remote storage: the reader threads, the cache of indexes, and the downloads that
/// serve fetches.
@NullMarked
package dev.odradek.broker.tier.read;

import org.jspecify.annotations.NullMarked;
