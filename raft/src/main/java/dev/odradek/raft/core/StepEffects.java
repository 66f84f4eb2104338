package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/// Collects the effects of the current step, in order.
final class StepEffects {
    private final List<Effect> effects = new ArrayList<>();
    private boolean changesLog;

    void begin() {
        effects.clear();
        changesLog = false;
    }

    List<Effect> all() {
        return List.copyOf(effects);
    }

    void add(Effect effect) {
        effects.add(effect);
    }

    /// Adds an effect that changes the log end offset.
    void changeLog(Effect effect) {
        changesLog = true;
        effects.add(effect);
    }

    /// Whether the log end offset is about to change. Work that depends on it must wait for the
    /// next step.
    boolean changesLog() {
        return changesLog;
    }

    void answer(long replyTo, Effect.Reply reply) {
        effects.add(new Effect.Answer(replyTo, reply));
    }

    void refuse(long replyTo, ErrorCode error) {
        answer(replyTo, new Effect.Reply.Refused(error));
    }

    /// Rejects a voter change with an error message.
    void decline(long replyTo, ErrorCode error, String why) {
        answer(replyTo, new Effect.Reply.Declined(error, why));
    }
}
