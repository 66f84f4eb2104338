package dev.odradek.broker.security.quota;

/// The current usage of a quota by the clients that share it.
///
/// @param user the user name; empty if all users share the quota
/// @param clientId the client ID; empty if all client IDs share the quota
/// @param perSecond bytes per second, or the percentage of one thread's time
/// @param throttleTimeMs the throttle time that the next request would get
public record QuotaUsageSnapshot(
        String user, String clientId, double perSecond, long throttleTimeMs) {}
