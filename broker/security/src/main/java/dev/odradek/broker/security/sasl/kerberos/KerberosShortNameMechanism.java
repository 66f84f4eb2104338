package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.security.sasl.mechanism.PrincipalMappingExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.wire.Principal;

/// Wraps GSSAPI to give clients the short names that ACLs refer to, such as `alice` for
/// `alice@REALM`.
///
/// @param mechanism produces full Kerberos principals
public record KerberosShortNameMechanism(ServerMechanism mechanism, KerberosRules rules)
        implements ServerMechanism {
    @Override
    public ServerExchange begin() {
        return new PrincipalMappingExchange(mechanism.begin(), this::shorten);
    }

    @Override
    public boolean blocks() {
        return mechanism.blocks();
    }

    private ServerExchange.Outcome shorten(ServerExchange.Accepted accepted) {
        String client = accepted.principal().name();
        String name = rules.name(client);
        return name == null
                ? new ServerExchange.Rejected(
                        null,
                        "no rule in sasl.kerberos.principal.to.local.rules produces a simple"
                                + " name for "
                                + LogText.quoted(client))
                : new ServerExchange.Accepted(
                        accepted.token(), new Principal("User", name), accepted.expiresMs());
    }
}
