package dev.odradek.raft.driver;

import dev.odradek.raft.core.Effect;
import dev.odradek.wire.ErrorCode;

/// The result of a `kraft.version` upgrade.
///
/// @param error NONE if the upgrade, or its validation, succeeded
/// @param message the error message for the operator; empty on success
public record KraftUpgrade(ErrorCode error, String message) {
    static KraftUpgrade of(Effect.Reply reply) {
        return switch (reply) {
            case Effect.Reply.Declined r -> new KraftUpgrade(r.error(), r.why());
            case Effect.Reply.Refused r -> refused(r.error());
            default -> new KraftUpgrade(ErrorCode.NONE, "");
        };
    }

    static KraftUpgrade refused(ErrorCode error) {
        return new KraftUpgrade(error, error.message());
    }
}
