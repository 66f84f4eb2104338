package dev.odradek.sim.planted;

/// Thrown if a [CodeEdit] no longer matches the code, usually after a rename or a move.
final class InvalidEditException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidEditException(CodeEdit edit, String problem) {
        super(
                "the edit of %s#%s must be updated: %s"
                        .formatted(edit.type(), edit.method(), problem));
    }
}
