package dev.odradek.broker.mirror.groups;

/// A committed offset.
///
/// @param leaderEpoch -1 if the commit had none, like those of a copier
public record Committed(long offset, String metadata, int leaderEpoch) {
    /// Whether a consumer has certainly committed this offset. On the target, that shows that the
    /// group has moved there.
    public boolean isByConsumer() {
        return leaderEpoch >= 0;
    }
}
