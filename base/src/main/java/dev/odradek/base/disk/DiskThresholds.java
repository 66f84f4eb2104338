package dev.odradek.base.disk;

/// The thresholds at which a node reacts to a slow directory, in ascending order. They differ on
/// purpose: the more a false alarm costs, the longer the node waits. A fetch may therefore skip a
/// directory that does not count as stalled yet.
public final class DiskThresholds {
    /// Writes leave the event loops for workers if several in a row take this long, plus the time
    /// for their bytes. The page cache is much faster, and a false alarm costs a thread switch.
    static final long LATE_WRITE_MS = 1;

    /// A follower fetches without the directory's partitions. Its other partitions wait until then,
    /// and a false alarm only changes the fetch session.
    public static final long FOLLOWER_WAIT_MS = 10;

    /// A fetch continues with its partitions in other directories. Half of the clients' default
    /// `fetch.max.wait.ms`.
    public static final long FETCH_WAIT_MS = 250;

    /// The caller of a [TimedWorker] continues without the result, so that one directory does not
    /// hold up the metadata updates or the metrics of all.
    public static final long CALLER_WAIT_MS = 500;

    /// A queue that makes no progress for this long is avoided: fetches skip its [ColdReads], and a
    /// full [WriteLane] rejects writes. A disk that is merely busy completes some call in this
    /// time.
    static final long NO_PROGRESS_MS = 1_000;

    /// The [StallWatchdog] declares the directory stalled. Operators are warned, coordinators
    /// reject requests, and after `log.dir.failure.timeout.ms` other replicas take over.
    public static final long STALL_MS = 3_000;

    /// A full [WriteLane] rejects writes despite progress once its oldest write has waited this
    /// long, because the queue holds request memory that other directories need.
    static final long BACKLOG_MS = 5_000;

    /// A shutdown continues without a stalled directory, which the next startup must then recover.
    public static final long SHUTDOWN_WAIT_MS = 10_000;

    /// A flush, deletion or close counts as stalled although the directory responds to probes.
    /// Until then, it may merely be large.
    static final long LARGE_CALL_MS_MAX = 10 * 60_000;

    private DiskThresholds() {}
}
