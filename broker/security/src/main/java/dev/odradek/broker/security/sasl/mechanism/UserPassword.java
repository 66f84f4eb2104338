package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.config.setting.InvalidSettingException;
import java.util.List;

/// The user as whom this node logs in at others.
///
/// @param isToken for SCRAM: the user is the id of a delegation token, the password its HMAC
public record UserPassword(String user, String password, boolean isToken) {
    public UserPassword(String user, String password) {
        this(user, password, false);
    }

    /// The options `username` and `password` of a JAAS configuration.
    ///
    /// @param purpose what the login is for, for people
    /// @throws InvalidSettingException when there are none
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

    /// Without the secret.
    @Override
    public String toString() {
        return user;
    }
}
