package dev.odradek.groups.share;

/// The content of an InitializeShareGroupState request for one partition. A retry repeats it
/// unchanged, which lets the share coordinator recognize a duplicate.
///
/// @param stateEpoch the group epoch of the first attempt
/// @param startOffset [#BY_AUTO_OFFSET_RESET], or an offset
record Initialization(int stateEpoch, long startOffset) {
    /// The partition's leader chooses the start offset by `share.auto.offset.reset`.
    static final long BY_AUTO_OFFSET_RESET = -1;
}
