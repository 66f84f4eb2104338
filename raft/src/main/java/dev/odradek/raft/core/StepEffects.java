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

    void respond(long replyTo, Effect.Response response) {
        effects.add(new Effect.SendResponse(replyTo, response));
    }

    void reject(long replyTo, ErrorCode error) {
        respond(replyTo, new Effect.Response.Rejected(error));
    }

    /// Rejects a voter change with an error message.
    void rejectVoterChange(long replyTo, ErrorCode error, String reason) {
        respond(replyTo, new Effect.Response.VoterChangeRejected(error, reason));
    }
}
