package dev.odradek.broker.simulation.cluster;

import java.util.Set;

/// A feature, workload or setting that a seed may have.
public enum Trait {
    /// Two log directories per broker.
    TWO_LOG_DIRS(25),
    /// The metadata log is outside the log directories.
    METADATA_DIR(40),
    ONE_CONTROLLER(35),
    ONE_REPLICA(8),
    TWO_REPLICAS(20),
    /// `min.insync.replicas` is 1, although there are more replicas.
    MIN_ISR_ONE(15),
    /// `min.insync.replicas` is the replication factor.
    MIN_ISR_ALL(8),
    /// Records are acknowledged only after they are flushed.
    FLUSHES(35),
    /// As in Kafka, no timer flushes the logs, so a power cut can undo seconds of writes.
    NO_FLUSH_WINDOW(0),
    /// Sessions and lag limits of a second or two, so that a short run has many elections.
    SHORT_TIMEOUTS(25),
    /// A few seconds of faults, with timeouts to match, on a cluster that has already started.
    SHORT_RUN(0),
    /// The faults last four times as long, for what happens only after a timeout.
    EXTRA_TIME(0),
    /// Faults also follow the dangerous moments of the product.
    STRIKES(0),
    /// The last fault destroys data, at the time when the logs are longest and all clients are
    /// busy.
    LAST_STRIKE(0),
    /// Each flush takes virtual time, so it can lose the race with an acknowledgement or a fault.
    TIMED_FLUSHES(0),
    /// A few settings have values from [DrawnSettings].
    DRAWN_SETTINGS(0),
    /// Group members and transactional producers are replaced about once a second, and stall before
    /// they give up a partition or end a transaction.
    CLIENT_CHURN(0),
    /// The metadata log is cut after a few kilobytes, so that nodes load and download snapshots.
    METADATA_SNAPSHOTS(30),
    /// No faults of [dev.odradek.sim.FaultSwarm], and a good network. The workloads' own faults
    /// remain.
    CALM(0),
    /// An operator reassigns, moves, elects and reconfigures.
    TOPIC_CHANGES(100),
    /// Any number of machines may lose their data at once.
    DATA_LOSS(25),
    /// The eligible leader replicas feature is off, unless an upgrade chooses the levels.
    NO_ELR(8),
    /// Faults are so frequent that they overlap, and many of them destroy data.
    FREQUENT_FAULTS(10),
    /// One more producer uses `acks=1`.
    ACKS_ONE(40),
    /// Leaders shut down during bursts of `acks=1` records, while a reassignment removes a
    /// follower. Needs [#ACKS_ONE].
    DISTURBED_SHUTDOWNS(0),
    /// Enough idle partitions and DeleteRecords requests for the paths that only a busy broker
    /// takes, such as the journal of a checkpoint file.
    MANY_PARTITIONS(0),
    /// Two replicas lead in quick turns without reaching each other, while the others freeze.
    RIVAL_LEADERS(0),
    /// One rivalry precedes the faults, which cut most later ones short. Needs [#RIVAL_LEADERS].
    EARLY_RIVALRY(0),
    /// A leader has a wrong offset in its leader epoch checkpoint when a follower returns.
    WRONG_EPOCH_START(0),
    /// An operator elects a stale replica uncleanly while the others are down.
    MISSED_UNCLEAN_ELECTION(0),
    SMALL_SEGMENTS(25),
    RECORD_DELETIONS(20),
    UNCLEAN_ELECTIONS(10),
    /// All topics use `LogAppendTime`, and the appends to one partition overtake each other.
    APPEND_TIMES(0),
    /// Consumers with a minimum size wait at the end of every replica.
    FETCH_MINIMUMS(0),
    /// Old clients produce and consume message formats 0 and 1.
    LEGACY_CLIENTS(0),
    /// The cluster is the target of a mirror.
    MIRROR(0),
    UPGRADE(0),
    TRANSACTIONS(0),
    GROUPS(0),
    SHARE_GROUPS(0),
    DEAD_LETTERS(0),
    COMPACTION(0),
    BALANCER(0),
    TIERING(0),
    /// Reads and writes of the remote log metadata time out before a failover ends. Needs
    /// [#TIERING].
    SHORT_CATALOG_TIMEOUT(0),
    /// Every broker runs a schema registry.
    REGISTRY(0),
    /// Quotas change, and greedy clients exceed them.
    QUOTAS(0),
    /// A follower misses a leader change, and gets a late response from the old leader.
    STALE_FOLLOWERS(0),
    /// Brokers scrub their logs, mostly every few seconds, and verify repeated fetches. Segments
    /// are also damaged while their broker runs.
    SCRUB(0),
    /// Nodes are up to 60 ms apart while the faults last, and fetch in small steps, so that many
    /// responses are in flight.
    DISTANT_BROKERS(0),
    /// Some brokers have pipelined replication turned off.
    UNPIPELINED_BROKERS(0),
    /// Records are sent as with `sendfile`, so a truncation and an append can change them until the
    /// receiver reads them.
    ZERO_COPY(0),
    /// A slow disk, follower or client in an otherwise undisturbed cluster.
    SLOWDOWN(0),
    /// One lasting fault that the balancer must handle in time, in an otherwise undisturbed
    /// cluster.
    IMPAIRMENT(0);

    /// The share of seeds that draw this trait, unless their [Preset] has another one.
    final int defaultPercent;

    Trait(int defaultPercent) {
        this.defaultPercent = defaultPercent;
    }

    /// Whether a run is simpler with this trait than without it, so that shrinking keeps it.
    boolean simplifies() {
        return switch (this) {
            case ONE_CONTROLLER, ONE_REPLICA, TWO_REPLICAS, SHORT_TIMEOUTS, SHORT_RUN, CALM -> true;
            default -> false;
        };
    }

    /// Whether this trait stops or isolates particular replicas, so that it needs three brokers
    /// that are not controllers.
    boolean directsReplicas() {
        return this == RIVAL_LEADERS
                || this == WRONG_EPOCH_START
                || this == MISSED_UNCLEAN_ELECTION;
    }

    /// Returns the traits that this one brings with it.
    Set<Trait> implied() {
        return switch (this) {
            case SHORT_RUN -> Set.of(SHORT_TIMEOUTS);
            case MANY_PARTITIONS -> Set.of(RECORD_DELETIONS);
            case RIVAL_LEADERS -> Set.of(ACKS_ONE, ZERO_COPY);
            case DEAD_LETTERS -> Set.of(SHARE_GROUPS);
            case IMPAIRMENT -> Set.of(CALM, METADATA_DIR, ONE_CONTROLLER);
            case BALANCER, TIERING -> Set.of(METADATA_DIR);
            case SLOWDOWN ->
                    Set.of(
                            CALM,
                            TWO_LOG_DIRS,
                            ONE_CONTROLLER,
                            SHORT_TIMEOUTS,
                            TWO_REPLICAS,
                            MIN_ISR_ONE);
            default -> Set.of();
        };
    }

    /// Returns the earlier traits that a seed with this one cannot have.
    Set<Trait> excluded() {
        return switch (this) {

            // A third replica follows the rivals.
            case RIVAL_LEADERS -> Set.of(ONE_REPLICA, TWO_REPLICAS);
            // Two replicas commit records without the third, and keep their roles for a while.
            case WRONG_EPOCH_START, MISSED_UNCLEAN_ELECTION ->
                    Set.of(ONE_REPLICA, TWO_REPLICAS, MIN_ISR_ALL, RIVAL_LEADERS);
            // The checks of tiered topics rely on the leader epochs of every replica.
            case TIERING -> Set.of(WRONG_EPOCH_START);
            // Its checks tell copies from client writes by their timestamps.
            case MIRROR -> Set.of(APPEND_TIMES);
            // Kafka 4 rejects old clients and copy writes.
            case UPGRADE -> Set.of(LEGACY_CLIENTS, MIRROR);
            // No older release has share.version 2.
            case DEAD_LETTERS -> Set.of(UPGRADE);
            // Its deadlines hold only while nothing else moves replicas or cuts links.
            case IMPAIRMENT ->
                    Set.of(
                            TOPIC_CHANGES,
                            DATA_LOSS,
                            QUOTAS,
                            STALE_FOLLOWERS,
                            UNCLEAN_ELECTIONS,
                            LEGACY_CLIENTS,
                            MIRROR,
                            UPGRADE,
                            BALANCER,
                            TIERING,
                            DISTANT_BROKERS,
                            UNPIPELINED_BROKERS,
                            SLOWDOWN);
            // Its bounds on latency hold only while no leader changes.
            case SLOWDOWN ->
                    Set.of(
                            TOPIC_CHANGES,
                            DATA_LOSS,
                            ACKS_ONE,
                            RECORD_DELETIONS,
                            QUOTAS,
                            STALE_FOLLOWERS,
                            UNCLEAN_ELECTIONS,
                            LEGACY_CLIENTS,
                            MIRROR,
                            UPGRADE,
                            BALANCER,
                            TIERING);
            default -> Set.of();
        };
    }
}
