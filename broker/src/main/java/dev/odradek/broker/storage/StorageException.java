package dev.odradek.broker.storage;

/// A problem with the directories that the operator must fix. The message is one line that names
/// the file, the values and the fix.
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param message one line that is complete without the stack trace
    public StorageException(String message) {
        super(message, null, false, false);
    }

    /// Returns the message, which is never null.
    public String line() {
        return String.valueOf(getMessage());
    }
}
