package dev.odradek.broker.security.quota;

/// A quota and the clients that use it together.
///
/// @param user whose clients these are; empty for those of all users
/// @param clientId which of them; empty for all
record SharedQuota(QuotaKind kind, String user, String clientId, double perSecond) {
    SharedQuota {
        user = ShortName.of(user);
        clientId = ShortName.of(clientId);
    }
}
