package dev.odradek.raft.driver;

import dev.odradek.raft.core.Effect;
import dev.odradek.wire.ErrorCode;

/// The result of a `kraft.version` upgrade.
///
/// @param error NONE if the upgrade, or its validation, succeeded
/// @param message the error message for the operator; empty on success
public record KraftUpgradeResult(ErrorCode error, String message) {
    static KraftUpgradeResult of(Effect.Response response) {
        return switch (response) {
            case Effect.Response.VoterChangeRejected r ->
                    new KraftUpgradeResult(r.error(), r.reason());
            case Effect.Response.Rejected r -> failed(r.error());
            default -> new KraftUpgradeResult(ErrorCode.NONE, "");
        };
    }

    static KraftUpgradeResult failed(ErrorCode error) {
        return new KraftUpgradeResult(error, error.message());
    }
}
