package dev.odradek.broker.config.setting;

/// Signals an invalid configuration. The message is a single line for the operator that names the
/// setting, its value and the valid values.
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param message a single line that is complete without the stack trace
    public InvalidSettingException(String message) {
        super(message, null, false, false);
    }

    /// Creates the exception for an invalid value.
    ///
    /// @param problem the valid values, or the reason for the error
    public static InvalidSettingException of(String setting, String value, String problem) {
        return new InvalidSettingException(
                "Invalid value " + value + " for configuration " + setting + ": " + problem);
    }

    /// Returns the message, which is never null.
    public String line() {
        return String.valueOf(getMessage());
    }
}
