package dev.odradek.sim;

/// Thrown by every disk call of a node that has crashed. It is an `Error` so that failure handling
/// code does not treat it as recoverable.
public final class NodeCrashed extends Error {
    private static final long serialVersionUID = 1;

    NodeCrashed(String where) {
        super(where, null, false, false);
    }
}
