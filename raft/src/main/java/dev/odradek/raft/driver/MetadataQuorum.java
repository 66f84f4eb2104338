package dev.odradek.raft.driver;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftCore;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.QuorumStateFile;
import dev.odradek.raft.store.VoterHistoryReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A replica of the metadata quorum: voter or observer, leader or follower. It runs on its own
/// [TaskQueue], the quorum's task queue.
///
/// [#append] assigns offsets and submits a task to that queue. The task writes all accumulated
/// records and flushes them; only then does the leader count its own log toward the majority.
/// Committed records are delivered to the listeners. There is no linger time, but records that
/// arrive during an fsync share the next fsync.
///
/// An I/O error in the metadata directory, or a record that a listener cannot apply, is fatal for
/// the replica. The failure is reported once, and the replica no longer appends, votes or responds.
@OwnedBy("the quorum's queue")
public final class MetadataQuorum implements MetadataAppender, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MetadataQuorum.class);
    private static final int QUEUE_CAPACITY = 10_000;

    private final MetadataQuorumConfig config;
    private final Clock clock;
    private final QueueLoad load;
    private final TaskQueue queue;
    private final MetadataStore store;
    private final QuorumPeers peers;
    private final RaftCore core;
    private final BatchAccumulator accumulator = new BatchAccumulator();
    private final QuorumLoop loop;
    private final SnapshotWrites snapshots;
    private final MetadataScrub scrub;
    private final QuorumRequests requests;

    /// Reads the snapshot, the log and the election state. The replica is inactive until [#start].
    ///
    /// @param store closed with the quorum
    /// @param peers sends requests to other replicas; [QuorumPeers#NONE] for a sole voter
    /// @param random the source of election timeouts
    /// @param onFailure called if the metadata directory can no longer be written or read, or its
    ///   log cannot be replayed; the node must then stop
    /// @throws MetadataFileException if a file is corrupt, with a one-line message for the operator
    public MetadataQuorum(
            MetadataQuorumConfig config,
            Clock clock,
            Tasks tasks,
            MetadataStore store,
            QuorumPeers peers,
            RandomGenerator random,
            Consumer<Throwable> onFailure)
            throws IOException {
        this.config = config;
        this.clock = clock;
        this.store = store;
        this.peers = peers;
        var voters = new VoterHistory(config.staticVoters());
        new VoterHistoryReader(store, voters).readAll();
        this.core =
                new RaftCore(
                        config.core(),
                        store,
                        voters,
                        store.quorumState().read(),
                        random,
                        clock.monotonicMs());
        this.load = new QueueLoad(clock);
        this.queue = tasks.queue("raft-" + config.nodeId(), QUEUE_CAPACITY, load);
        this.loop =
                new QuorumLoop(config, clock, queue, store, core, accumulator, peers, onFailure);
        WorkerPool worker = tasks.pool("metadata-snapshot-" + config.nodeId(), 1);
        this.snapshots = new SnapshotWrites(loop, core, store, clock, worker);
        this.scrub = new MetadataScrub(loop, queue, store, worker);
        this.requests = new QuorumRequests(config.clusterId(), clock, loop, core, store);
    }

    /// Starts the replica. A sole voter becomes the leader immediately. Called once, from any
    /// thread.
    public void start() {
        loop.execute(() -> {
            if (store.isIncomplete()) {
                log.warn(
                        "The metadata log in {} has lost records, so this controller will not vote or run for election until it has caught up with a leader. If no leader can be elected without it, see \"Recover a damaged metadata log\" in the recovery runbook",
                        store.directory());
            } else if (core.isAbstaining()) {
                log.warn(
                        "The {} file is missing from {}, so this voter will not vote or run for"
                                + " election until it has followed a leader. If a majority of"
                                + " the voters have lost this file, no leader can be elected:"
                                + " stop all voters and write"
                                + " {\"leaderId\":-1,\"leaderEpoch\":{},\"votedId\":-1,"
                                + "\"votedDirectoryId\":\"AAAAAAAAAAAAAAAAAAAAAA\",\"data_version\":1}"
                                + " to the file on each of them",
                        QuorumStateFile.NAME,
                        store.directory(),
                        core.epoch() + 1);
            }
            if (config.core().mayBecomeVoter() && voters().isEmpty() && store.end().offset() > 0) {
                log.warn(
                        "The metadata log in {} belongs to a static quorum, but"
                                + " controller.quorum.voters is not set, so this controller will not"
                                + " run for election. If it is a voter, restore that setting and"
                                + " restart it. controller.quorum.bootstrap.servers can replace the"
                                + " setting only after kraft.version is raised to 1",
                        store.directory());
            }
            loop.start();
            queue.schedule(config.cleanIntervalMs(), this::clean);
        });
    }

    /// Sets the pace of the [MetadataScrub]. May be called from any thread.
    ///
    /// @param bytesPerSecond 0, as initially, stops it
    public void scrub(long intervalMs, long bytesPerSecond) {
        loop.execute(() -> scrub.configure(intervalMs, bytesPerSecond));
    }

    /// Whether the scrub needs a snapshot, which the caller must then write. May be called from any
    /// thread.
    public boolean takeSnapshotRequest() {
        return scrub.takeSnapshotRequest();
    }

    private void clean() {
        loop.execute(() -> {
            // Schedule the next run first, so that a failure in this run does not stop future runs.
            queue.schedule(config.cleanIntervalMs(), this::clean);
            OffsetAndEpoch latest = store.latestSnapshot();
            // After a restart, wait until the high watermark is known again, because the log start
            // offset must not exceed it.
            if (latest != null && latest.offset() <= core.highWatermark()) {
                store.clean(config.retentionBytes(), config.retentionMs(), clock.wallMs());
            }
        });
    }

    /// Adds a listener, which receives the latest snapshot, if any, and all records committed after
    /// it. May be called from any thread.
    public void register(QuorumListener listener) {
        loop.execute(() -> loop.add(listener));
    }

    /// Returns this replica's status. The future completes on the quorum's task queue, and never
    /// completes normally if the replica has stopped. May be called from any thread.
    public CompletableFuture<QuorumStatus> status() {
        var status = new CompletableFuture<QuorumStatus>();
        loop.offer(
                () -> {
                    boolean isDamaged = store.isIncomplete() || scrub.hasDamage();
                    status.complete(
                            QuorumStatus.of(core, store.end(), isDamaged, clock.monotonicMs()));
                },
                () -> status.cancel(false));
        return status;
    }

    /// Returns the replica's metrics. May be called from any thread.
    public QuorumMeters meters() {
        return loop.meters();
    }

    /// Returns the times of this replica's contacts with other nodes. May be called from any
    /// thread.
    public NodeContacts contacts() {
        return loop.contacts();
    }

    /// See [RaftCore#setFastFailover]. May be called from any thread.
    public void setFastFailover(boolean isEnabled) {
        loop.setFastFailover(isEnabled);
    }

    /// Returns the load metrics of the quorum's task queue.
    public QueueLoad load() {
        return load;
    }

    /// Returns the handler for requests from other nodes.
    public QuorumRequests requests() {
        return requests;
    }

    /// Returns the current leader and epoch. May be called from any thread.
    public LeaderAndEpoch leader() {
        return loop.leader().id();
    }

    /// Returns the current leader together with its endpoints. May be called from any thread.
    public KnownLeader knownLeader() {
        return loop.leader();
    }

    /// Returns the leader's controller endpoints, or an empty list if they are unknown. May be
    /// called from any thread.
    public List<QuorumEndpoint> leaderEndpoints() {
        return loop.leader().endpoints();
    }

    public int nodeId() {
        return config.nodeId();
    }

    /// Returns the high watermark, or -1 if it is unknown. May be called from any thread.
    public long highWatermark() {
        return loop.highWatermark();
    }

    /// Like [#highWatermark], but includes the committed records that this node has yet to fetch.
    public long catchUpOffset() {
        return loop.catchUpOffset();
    }

    /// See [RaftCore#hasLiveLeader]. May be called from any thread.
    public boolean hasLiveLeader() {
        return loop.hasLiveLeader();
    }

    /// Sets the listener that runs on the quorum's queue whenever [#hasLiveLeader] becomes false.
    /// It must neither block nor throw. May be called from any thread.
    public void onLeaderLost(Runnable listener) {
        loop.onLeaderLost(listener);
    }

    /// Returns for how long [RaftCore#hasLiveLeader] has been false, or 0 if it is true. May be
    /// called from any thread.
    public long leaderlessMs() {
        return loop.leaderlessMs();
    }

    /// See [RaftCore#isCaughtUp]. May be called from any thread.
    public boolean isCaughtUp() {
        return loop.isCaughtUp();
    }

    /// Whether [#voters] contains this replica, with its directory ID. May be called from any
    /// thread.
    public boolean isVoter() {
        return voters().contains(config.core().local().key());
    }

    /// Returns the offset that the next appended record gets while this node leads. May be called
    /// from any thread.
    public long nextAppendOffset() {
        return accumulator.nextOffset();
    }

    /// Returns the last `kraft.version` in the log. May be called from any thread.
    public short kraftVersion() {
        return loop.kraftVersion();
    }

    /// Whether `controller.quorum.voters` is set but ignored, because the metadata log has its own
    /// voter set. May be called from any thread.
    public boolean ignoresStaticVoters() {
        return kraftVersion() > 0 && config.staticVoters().size() > 0;
    }

    /// Returns the last voter set in the log, or the static voters. May be called from any thread.
    public VoterSet voters() {
        return loop.voters();
    }

    /// Queries the highest level of a feature that each other voter supports. May be called from
    /// any thread.
    ///
    /// @param onDone called on any thread, within the request timeout, with the levels by node ID.
    ///   It omits the voters that do not respond or do not list the feature.
    public void queryHighestLevels(String feature, Consumer<Map<Integer, Short>> onDone) {
        List<VoterNode> others =
                voters().voters().stream()
                        .filter(voter ->
                                voter.key().id() != nodeId() && !voter.endpoints().isEmpty())
                        .toList();
        VoterVersions.query(peers, others, feature, onDone);
    }

    @Override
    public long append(int epoch, List<VersionedRecord> records) {
        long lastOffset = accumulator.append(epoch, records, clock.wallMs());
        if (lastOffset < 0) {
            throw new NotLeaderException(leader());
        }
        try {
            loop.appended();
        } catch (QueueClosedException e) {
            throw new NotLeaderException(LeaderAndEpoch.unknown(epoch));
        }
        return lastOffset;
    }

    @Override
    public void resign(int epoch) {
        loop.execute(() -> loop.step(new RaftEvent.ResignRequested(epoch)));
    }

    /// Writes a snapshot of the committed records before `id`, on a worker thread. May be called
    /// from any thread.
    ///
    /// @param id the snapshot's end offset, which must be the end of a committed batch, and the
    ///   epoch of its last record
    /// @param lastContainedLogTimestampMs the append time of that record, in milliseconds since the
    ///   Unix epoch
    /// @param batches the records; iterated once, on the worker thread
    /// @param onDone called on the quorum's task queue with whether the snapshot was written; false
    ///   if it already exists or the log has moved past it. Not called once the quorum is closed
    public void writeSnapshot(
            OffsetAndEpoch id,
            long lastContainedLogTimestampMs,
            Iterable<List<VersionedRecord>> batches,
            Consumer<Boolean> onDone) {
        loop.execute(() -> snapshots.begin(id, lastContainedLogTimestampMs, batches, onDone));
    }

    /// Prepares for shutdown. Appended records are written, and a leader resigns so that its
    /// preferred successor starts an election immediately. The replica then follows and votes until
    /// [#close()], but does not run for election. May be called from any thread, and never blocks.
    ///
    /// @return a future that completes on the quorum's task queue when the leadership has been
    ///   handed over (see [RaftCore#canShutDown]), or after one second at the latest
    public CompletableFuture<Void> resignGracefully() {
        return loop.resign();
    }

    /// Resigns like [#resignGracefully()] and closes the store. Must not be called on the quorum's
    /// task queue. If this replica leads a quorum with other voters, the call blocks until the
    /// leadership has been handed over, so a caller that must not block should resign first.
    @Override
    public void close() throws IOException {
        boolean leadsOthers = leader().isLeader(nodeId()) && voters().size() > 1;
        CompletableFuture<Void> done = resignGracefully();
        if (leadsOthers) {
            // This wait is bounded, because a timer on the quorum's task queue completes the
            // future.
            done.join();
        }
        snapshots.close();
        queue.close();
        loop.close();
        store.close();
    }
}
