package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.wire.Principal;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What Kafka's StandardAuthorizer finds in the properties file. Kafka has no setting of these
/// names either: it hands the whole file to the authorizer.
///
/// @param superUsers who may do everything, whatever the access control list says
/// @param allowsWithoutAcl whether everybody may do everything to a resource that the list does not
///   mention
public record AuthorizerSettings(Set<Principal> superUsers, boolean allowsWithoutAcl) {
    private static final String STANDARD =
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String SUPER_USERS = "super.users";
    private static final String ALLOWS_WITHOUT_ACL = "allow.everyone.if.no.acl.found";

    /// @return null when the node has no authorizer, or another one
    /// @throws InvalidSettingException when a super user is none
    public static @Nullable AuthorizerSettings of(BrokerConfig config) {
        String name = config.get(SecuritySettings.AUTHORIZER_CLASS_NAME);
        if (!name.equals(STANDARD)) {
            return null;
        }
        return new AuthorizerSettings(
                superUsers(config.fileValues().getOrDefault(SUPER_USERS, "")),
                Boolean.parseBoolean(
                        config.fileValues().getOrDefault(ALLOWS_WITHOUT_ACL, "").strip()));
    }

    /// Whether a class of the user's decides.
    static boolean isOwnClass(BrokerConfig config) {
        String name = config.get(SecuritySettings.AUTHORIZER_CLASS_NAME);
        return !name.isEmpty() && !name.equals(STANDARD);
    }

    private static Set<Principal> superUsers(String text) {
        Set<Principal> users = new HashSet<>();
        for (String user : text.split(";")) {
            if (user.isBlank()) {
                continue;
            }
            if (user.indexOf(':') < 0) {
                throw new InvalidSettingException(
                        "Invalid value "
                                + text
                                + " for configuration "
                                + SUPER_USERS
                                + ": must be principals with their type, as in User:alice;User:bob");
            }
            users.add(Principal.parse(user.strip()));
        }
        return Set.copyOf(users);
    }

    /// Whether a name that is no setting has a meaning all the same.
    static boolean reads(BrokerConfig config, String name) {
        return !config.get(SecuritySettings.AUTHORIZER_CLASS_NAME).isEmpty()
                && (name.equals(SUPER_USERS) || name.equals(ALLOWS_WITHOUT_ACL));
    }
}
