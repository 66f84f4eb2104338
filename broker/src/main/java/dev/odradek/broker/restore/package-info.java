/// `odradek-restore.sh`, which rebuilds tiered topics in a new cluster from their bucket.
@NullMarked
package dev.odradek.broker.restore;

import org.jspecify.annotations.NullMarked;
