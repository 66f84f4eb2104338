/// `odradek-restore.sh`, which rebuilds tiered topics in a new cluster from their bucket, and
/// `odradek-orphans.sh`, which deletes the remote segments that no log refers to.
@NullMarked
package dev.odradek.broker.restore;

import org.jspecify.annotations.NullMarked;
