package dev.odradek.broker.config.setting;

/// Signals an invalid configuration. The message is a single line for the operator that names the
/// setting, its value and the valid values. URLs in it are reduced to their [UrlText].
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean mayPass;

    /// @param message a single line that is complete without the stack trace
    public InvalidSettingException(String message) {
        this(message, false);
    }

    private InvalidSettingException(String message, boolean mayPass) {
        super(UrlText.shownIn(message), null, false, false);
        this.mayPass = mayPass;
    }

    /// Creates the exception for a failure of a plug-in or of another service, which a later
    /// attempt may not have.
    public static InvalidSettingException external(String message) {
        return new InvalidSettingException(message, true);
    }

    /// Whether it is [#external].
    public boolean mayPass() {
        return mayPass;
    }

    /// Creates the exception for an invalid value.
    ///
    /// @param problem the valid values, or the reason for the error
    public static InvalidSettingException of(String setting, String value, String problem) {
        String message =
                "Invalid value " + value + " for configuration " + setting + ": " + problem;
        // A malformed URL could not be found in the finished message.
        return new InvalidSettingException(
                message.replace(value, UrlText.ofSetting(setting, value)));
    }

    /// Returns the message, which is never null.
    public String line() {
        return String.valueOf(getMessage());
    }
}
