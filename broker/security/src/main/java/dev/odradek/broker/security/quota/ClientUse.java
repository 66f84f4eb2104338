package dev.odradek.broker.security.quota;

/// What the clients that share a quota use of it now.
///
/// @param user whose clients these are; empty for those of all users
/// @param clientId which of them; empty for all
/// @param perSecond bytes, or percent of a thread's time
/// @param waitMs how long the answer to the next request would have to wait
public record ClientUse(String user, String clientId, double perSecond, long waitMs) {}
