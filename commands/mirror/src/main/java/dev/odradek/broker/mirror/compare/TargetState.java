package dev.odradek.broker.mirror.compare;

import dev.odradek.metadata.TopicMirror;
import org.jspecify.annotations.Nullable;

/// The state of a target topic, which decides what may differ from the source.
enum TargetState {
    /// A mirror that can catch up, so it may be behind.
    FOLLOWING,
    /// A halted or closing mirror, which nothing writes to.
    FROZEN,
    /// An ordinary topic, which may have records and group offsets of its own.
    WRITABLE;

    static TargetState of(@Nullable TopicMirror mirror) {
        if (mirror == null) {
            return WRITABLE;
        }
        return mirror.stage() == TopicMirror.Stage.COPYING ? FOLLOWING : FROZEN;
    }
}
