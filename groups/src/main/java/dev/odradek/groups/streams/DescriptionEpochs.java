package dev.odradek.groups.streams;

/// What a group's records state about its description in the [TopologyDescriptionStore] (KIP-1331).
///
/// @param stored the topology epoch of the stored description, [#NONE] or [#UNCERTAIN]
/// @param failed the latest topology epoch whose description the plug-in rejected permanently, or
///   [#NONE]
record DescriptionEpochs(int stored, int failed) {
    static final int NONE = -1;

    /// Written before each call that changes the store, so that after a failure or a failover the
    /// description is neither trusted nor left behind.
    static final int UNCERTAIN = -2;

    static final DescriptionEpochs INITIAL = new DescriptionEpochs(NONE, NONE);

    DescriptionEpochs withStored(int epoch) {
        return new DescriptionEpochs(epoch, failed);
    }

    DescriptionEpochs withFailed(int epoch) {
        return new DescriptionEpochs(stored, Math.max(failed, epoch));
    }
}
