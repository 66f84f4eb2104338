/// Abusive clients against a node, beside a stock client whose latency they must not affect.
///
/// Threads: [PacedClient] and [SlowSender] have their own; everything else runs on the test thread.
@NullMarked
package dev.odradek.compat.abuse;

import org.jspecify.annotations.NullMarked;
