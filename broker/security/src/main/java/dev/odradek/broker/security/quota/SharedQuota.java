package dev.odradek.broker.security.quota;

/// A quota and the group of clients that share it.
///
/// @param user the user name; empty if all users share the quota
/// @param clientId the client ID; empty if all client IDs share the quota
record SharedQuota(QuotaKind kind, String user, String clientId, double perSecond) {
    SharedQuota {
        user = ShortName.of(user);
        clientId = ShortName.of(clientId);
    }

    /// Identifies the usage of a quota, which outlasts changes of its limit.
    record Key(QuotaKind kind, String user, String clientId) {}

    Key key() {
        return new Key(kind, user, clientId);
    }
}
