package dev.odradek.broker.restore;

/// The exit statuses of the commands in this package.
enum ExitStatus {
    SUCCEEDED(0),
    FAILED(1),
    USAGE_ERROR(2),
    /// All topics are restored, but an [UndecidedTransaction] is still open.
    UNDECIDED(3);

    final int code;

    ExitStatus(int code) {
        this.code = code;
    }
}
