package dev.odradek.metadata;

import dev.odradek.wire.Principal;
import dev.odradek.wire.metadata.DelegationTokenRecord;
import java.util.ArrayList;
import java.util.List;

/// A delegation token, with times in milliseconds since the Unix epoch. Its HMAC is derived from
/// the ID by the [TokenSecret] and is never stored.
///
/// @param owner the principal that the token authenticates as, such as `User:alice`
/// @param requester the principal that requested the token
/// @param renewers the principals other than the owner that may renew the token
/// @param maxTimestampMs the latest time to which the token can be renewed
/// @param expirationTimestampMs the time at which the token expires
public record DelegationToken(
        String tokenId,
        String owner,
        String requester,
        List<String> renewers,
        long issueTimestampMs,
        long maxTimestampMs,
        long expirationTimestampMs) {

    public DelegationToken {
        renewers = List.copyOf(renewers);
    }

    /// Whether the token can no longer be used or renewed.
    public boolean isExpired(long nowMs) {
        return maxTimestampMs < nowMs || expirationTimestampMs < nowMs;
    }

    /// Whether the principal may renew or expire the token.
    public boolean isOwnerOrRenewer(Principal principal) {
        String name = principal.toString();
        return owner.equals(name) || renewers.contains(name);
    }

    /// Whether the principal may describe the token without any other permission.
    public boolean isVisibleTo(Principal principal) {
        return isOwnerOrRenewer(principal) || requester.equals(principal.toString());
    }

    /// Returns the same token with a different expiration time.
    public DelegationToken withExpiration(long timestampMs) {
        return new DelegationToken(
                tokenId, owner, requester, renewers, issueTimestampMs, maxTimestampMs, timestampMs);
    }

    static DelegationToken of(DelegationTokenRecord record) {
        return new DelegationToken(
                record.tokenId(),
                record.owner(),
                record.requester(),
                record.renewers(),
                record.issueTimestamp(),
                record.maxTimestamp(),
                record.expirationTimestamp());
    }

    /// Returns the token's metadata record.
    public DelegationTokenRecord toRecord() {
        return new DelegationTokenRecord()
                .tokenId(tokenId)
                .owner(owner)
                .requester(requester)
                .renewers(new ArrayList<>(renewers))
                .issueTimestamp(issueTimestampMs)
                .maxTimestamp(maxTimestampMs)
                .expirationTimestamp(expirationTimestampMs);
    }
}
