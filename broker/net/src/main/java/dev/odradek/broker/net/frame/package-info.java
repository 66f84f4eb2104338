/// Assembles incoming bytes into frames within a shared memory budget, and pauses reading when the
/// budget is exhausted. Start with `FrameAssembler`.
@NullMarked
package dev.odradek.broker.net.frame;

import org.jspecify.annotations.NullMarked;
