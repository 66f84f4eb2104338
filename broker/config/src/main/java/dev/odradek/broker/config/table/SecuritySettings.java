package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import org.jspecify.annotations.Nullable;

/// Settings for authorization, principals and delegation tokens.
public final class SecuritySettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<String> AUTHORIZER_CLASS_NAME =
            TABLE.stringOf("authorizer.class.name", "")
                    .low()
                    .doc(
                            "The Authorizer class that authorizes requests. If empty, all"
                                    + " requests are allowed.");

    public static final Setting<String> PRINCIPAL_BUILDER_CLASS =
            TABLE.classOf(
                            "principal.builder.class",
                            "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder")
                    .perBroker()
                    .forNewListeners()
                    .doc(
                            "The KafkaPrincipalBuilder class that determines the principal of"
                                    + " each connection.");

    public static final Setting<@Nullable String> SECURITY_PROVIDERS =
            TABLE.stringOrNull("security.providers")
                    .low()
                    .doc(
                            "The SecurityProviderCreator classes that register additional Java"
                                    + " security providers.");

    public static final Setting<@Nullable Password> DELEGATION_TOKEN_SECRET_KEY =
            TABLE.passwordOrNull("delegation.token.secret.key")
                    .doc(
                            "The secret key that signs delegation tokens. It must be the same"
                                    + " on all nodes; without it, delegation tokens are"
                                    + " disabled.");

    public static final Setting<Long> DELEGATION_TOKEN_MAX_LIFETIME_MS =
            TABLE.longOf("delegation.token.max.lifetime.ms", 604_800_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .forControllers()
                    .doc("The maximum lifetime of a delegation token, including renewals.");

    public static final Setting<Long> DELEGATION_TOKEN_EXPIRY_TIME_MS =
            TABLE.longOf("delegation.token.expiry.time.ms", 86_400_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .forControllers()
                    .doc("How long a delegation token is valid before it must be renewed.");

    public static final Setting<Long> DELEGATION_TOKEN_EXPIRY_CHECK_INTERVAL_MS =
            TABLE.longOf("delegation.token.expiry.check.interval.ms", 3_600_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forControllers()
                    .doc("How often expired delegation tokens are removed.");

    private SecuritySettings() {}
}
