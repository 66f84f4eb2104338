/// `odradek-recover.sh`, which lets the one surviving controller continue after the majority of the
/// quorum is lost for good. It only appends to the stopped node's metadata log.
@NullMarked
package dev.odradek.broker.recover;

import org.jspecify.annotations.NullMarked;
