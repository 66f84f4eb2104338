package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.config.setting.InvalidSettingException;
import java.util.List;

/// The credentials with which this node authenticates to other nodes.
///
/// @param isToken for SCRAM, whether the user is a delegation token ID and the password is its HMAC
public record UserPassword(String user, String password, boolean isToken) {
    public UserPassword(String user, String password) {
        this(user, password, false);
    }

    /// Returns the `username` and `password` options of a JAAS configuration.
    ///
    /// @param purpose what the credentials are used for, for the error message
    /// @throws InvalidSettingException if either option is missing
    public static UserPassword of(List<JaasEntry> entries, String purpose) {
        String user = JaasEntry.option(entries, "username");
        String password = JaasEntry.option(entries, "password");
        if (user == null || password == null) {
            throw new InvalidSettingException(
                    "The JAAS configuration has no username and password for "
                            + purpose
                            + ": add both to the login module");
        }
        return new UserPassword(
                user, password, "true".equalsIgnoreCase(JaasEntry.option(entries, "tokenauth")));
    }

    /// Omits the password.
    @Override
    public String toString() {
        return user;
    }
}
