package dev.odradek.groups.shard;

/// The kinds of operations that only read. They differ after a failover, if the new coordinator
/// cannot commit the records that it has loaded from above the high watermark. Its predecessor may
/// have acknowledged them, so neither state is certain.
public enum ReadKind {
    /// A read on which clients act, such as that of an offset. It fails with a retriable error if
    /// those records affect it.
    EXACT,
    /// A listing or a description for operators. It shows the state at the high watermark.
    OVERVIEW
}
