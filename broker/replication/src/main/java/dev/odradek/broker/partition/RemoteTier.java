package dev.odradek.broker.partition;

/// The services of tiered storage that partitions and their readers use.
public record RemoteTier(
        RemoteStatus status, RemoteLookups lookups, RemoteReader reader, RemoteRestorer restorer) {
    /// The services of a broker without tiered storage.
    public static final RemoteTier NONE =
            new RemoteTier(RemoteStatus.NONE, RemoteLookups.NONE, RemoteReader.NONE);

    /// Creates services that restore no topic.
    public RemoteTier(RemoteStatus status, RemoteLookups lookups, RemoteReader reader) {
        this(status, lookups, reader, RemoteRestorer.NONE);
    }
}
