package dev.odradek.broker.mirror.groups;

import dev.odradek.wire.CopyCommit;

/// The replacement of one offset on the target. Either side can be [Committed#NONE].
record OffsetChange(Committed from, Committed to) {
    boolean isBackward() {
        return to.offset() < from.offset();
    }

    boolean isRemoval() {
        return to.offset() < 0;
    }

    CopyCommit condition() {
        return new CopyCommit(from.offset(), from.leaderEpoch(), from.isCopy(), to.isCopy());
    }
}
