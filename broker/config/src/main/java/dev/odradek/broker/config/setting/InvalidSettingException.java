package dev.odradek.broker.config.setting;

/// A configuration that cannot be used. The message is one line for people: the setting, its value,
/// what is allowed.
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param message one line, complete without the stack trace
    public InvalidSettingException(String message) {
        super(message, null, false, false);
    }

    /// A value that a setting cannot have.
    ///
    /// @param problem what is allowed, or what is wrong
    public static InvalidSettingException of(String setting, String value, String problem) {
        return new InvalidSettingException(
                "Invalid value " + value + " for configuration " + setting + ": " + problem);
    }

    /// The message itself, which is never absent.
    public String line() {
        return String.valueOf(getMessage());
    }
}
