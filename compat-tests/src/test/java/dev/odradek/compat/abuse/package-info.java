/// Abusive clients against a node, beside a stock client whose latency they must not affect.
///
/// Threads: [SlowSender] has its own; everything else runs on the test thread.
@NullMarked
package dev.odradek.compat.abuse;

import org.jspecify.annotations.NullMarked;
