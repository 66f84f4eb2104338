package dev.odradek.sim.planted;

/// A [CodeEdit] does not fit the code any more, usually after a rename or a move.
final class InvalidEditException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidEditException(CodeEdit edit, String problem) {
        super(
                "the edit of %s#%s must be updated: %s"
                        .formatted(edit.type(), edit.method(), problem));
    }
}
