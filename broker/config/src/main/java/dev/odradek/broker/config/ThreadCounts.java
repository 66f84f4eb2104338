package dev.odradek.broker.config;

import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.ReplicationSettings;

/// The number of threads for each kind of work, derived from Kafka's thread settings and the
/// processor count. Each kind gets at least as many processors as Kafka would give it with the same
/// settings, and more on a large machine. All counts are upper bounds: threads start on demand.
///
/// @param processors the number of processors available to the node
public record ThreadCounts(BrokerConfig config, int processors) {
    private static final int THREADS_MIN = 2;

    /// The minimum processor count for separate replication event loops. Smaller machines replicate
    /// on the client event loops, because more threads than processors would only add context
    /// switches.
    private static final int PROCESSORS_FOR_REPLICATION_LOOPS = 4;

    private static final int PROCESSORS_FOR_MORE_FETCHERS = 8;
    private static final int BLOCKING_THREADS_MIN = 4;

    /// The number of event loops for client connections. They do the work of Kafka's network
    /// threads and request handlers, so `num.network.threads` and `num.io.threads` limit their
    /// number. Default values are not treated as a limit, even if set explicitly, because Kafka's
    /// sample files set both settings to their defaults.
    public int clientLoops() {
        if (!config.isBroker()) {
            return withinMachine(config.get(NetworkSettings.NUM_NETWORK_THREADS));
        }
        boolean isDefault = ioThreads() == NodeSettings.NUM_IO_THREADS.defaultValue();
        for (Listener listener : config.listeners().boundForBroker()) {
            isDefault &=
                    networkThreads(listener.name())
                            == NetworkSettings.NUM_NETWORK_THREADS.defaultValue();
        }
        return withinMachine(isDefault ? processors : (int) Math.min(requestThreads(), processors));
    }

    /// Like [#clientLoops()], after dynamic updates. Raising a setting above its default turns it
    /// into a limit, but must not take event loops from a broker whose operator asked for more
    /// threads.
    ///
    /// @param atStartup the counts from the properties file
    public int clientLoops(ThreadCounts atStartup) {
        return requestThreads() >= atStartup.requestThreads()
                ? Math.max(clientLoops(), atStartup.clientLoops())
                : clientLoops();
    }

    /// The number of network and request handler threads that Kafka would run for the broker
    /// listeners.
    private long requestThreads() {
        long threads = ioThreads();
        for (Listener listener : config.listeners().boundForBroker()) {
            threads += networkThreads(listener.name());
        }
        return threads;
    }

    /// The most event loops that any settings can give to one role.
    public int loopsMax() {
        return withinMachine(processors);
    }

    /// Event loops for replica fetchers and the inter-broker listener; 0 to use the client loops.
    public int replicationLoops() {
        if (!config.isBroker() || processors < PROCESSORS_FOR_REPLICATION_LOOPS) {
            return 0;
        }
        int kafkaThreads =
                Math.max(ioThreads(), config.get(ReplicationSettings.NUM_REPLICA_FETCHERS));
        return withinMachine(Math.max(kafkaThreads, processors / 2));
    }

    /// The replica fetchers for all leaders together, if `num.replica.fetchers` is not set. Each
    /// leader gets at least one. More fetchers send more and smaller requests, which a small
    /// machine cannot afford.
    public int replicaFetchers() {
        return processors < PROCESSORS_FOR_MORE_FETCHERS ? 1 : processors / 2;
    }

    /// Threads for computation that Kafka does on the network threads of one listener: TLS
    /// handshakes.
    public int networkWork(String listener) {
        return computation(networkThreads(listener));
    }

    /// Threads for computation that Kafka does on the network threads of all listeners:
    /// authentication.
    public int networkWork() {
        long threads = 0;
        for (Listener listener : config.listeners().bound()) {
            threads += networkThreads(listener.name());
        }
        return computation((int) Math.min(threads, processors));
    }

    /// Threads for computation that Kafka does on its request handler threads.
    public int handlerWork() {
        return computation(ioThreads());
    }

    /// Queues for the group coordinator's shards in one log directory.
    public int groupShards() {
        int threads = config.get(GroupSettings.GROUP_COORDINATOR_THREADS);
        return config.isSet(GroupSettings.GROUP_COORDINATOR_THREADS)
                ? threads
                : Math.max(threads, clientLoops());
    }

    /// Queues for the transaction coordinator's shards in one log directory.
    public int transactionShards() {
        return Math.max(handlerWork(), clientLoops());
    }

    /// Threads for work that Kafka does on its request handler threads and that may block on a disk
    /// or in a plug-in. Not limited by the processor count.
    public int blockingHandlerWork() {
        return Math.max(Math.max(ioThreads(), BLOCKING_THREADS_MIN), processors / 4);
    }

    /// Threads for the appends to one log directory that the event loops hand off. These include
    /// decompression, so they must be able to use as many processors as the loops.
    public int writes() {
        return Math.max(ioThreads(), clientLoops());
    }

    /// Threads for computation that no Kafka setting governs: a quarter of the processors.
    public static int shareOfMachine(int processors) {
        return Math.max(THREADS_MIN, processors / 4);
    }

    private int computation(int kafkaThreads) {
        return withinMachine(Math.max(kafkaThreads, shareOfMachine(processors)));
    }

    private int withinMachine(int threads) {
        return Math.max(THREADS_MIN, Math.min(threads, processors));
    }

    private int networkThreads(String listener) {
        return config.getForListener(listener, NetworkSettings.NUM_NETWORK_THREADS);
    }

    private int ioThreads() {
        return config.get(NodeSettings.NUM_IO_THREADS);
    }
}
