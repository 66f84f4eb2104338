package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.wire.Principal;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The properties that Kafka's StandardAuthorizer reads from the properties file. They are not
/// broker settings in Kafka either, which passes the whole file to the authorizer.
///
/// @param superUsers the principals that are allowed every operation regardless of ACLs
/// @param allowsWithoutAcl whether every operation is allowed on a resource that has no ACL
public record AuthorizerSettings(Set<Principal> superUsers, boolean allowsWithoutAcl) {
    private static final String STANDARD =
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String SUPER_USERS = "super.users";
    private static final String ALLOWS_WITHOUT_ACL = "allow.everyone.if.no.acl.found";

    /// @return null if the node has no authorizer or a custom one
    /// @throws InvalidSettingException if a super user is not a valid principal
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

    /// Returns whether a custom authorizer is configured.
    static boolean isCustomClass(BrokerConfig config) {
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

    /// Returns whether `name` is an authorizer property that is in use, although it is not a broker
    /// setting.
    static boolean reads(BrokerConfig config, String name) {
        return !config.get(SecuritySettings.AUTHORIZER_CLASS_NAME).isEmpty()
                && (name.equals(SUPER_USERS) || name.equals(ALLOWS_WITHOUT_ACL));
    }
}
