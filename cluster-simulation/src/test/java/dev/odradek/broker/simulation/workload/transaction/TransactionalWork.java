package dev.odradek.broker.simulation.workload.transaction;

import dev.odradek.broker.peer.VersionCap;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient;
import dev.odradek.broker.simulation.cluster.ObservedCoordinators;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.broker.simulation.workload.transaction.TransactionalProducer.Identity;
import dev.odradek.metadata.Feature;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.Api;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Transactional applications. The producers crash, are replaced while still running, and leave
/// transactions open.
public final class TransactionalWork {
    public static final VersionCap OLDER_CLIENT = TransactionalWork::highestOfOlderClient;

    private static final int TIMEOUT_MS_MAX = 10_000;
    private static final long LIFE_MS_MAX = 20_000;
    private static final long CHURN_LIFE_MS_MAX = 2_000;
    private static final int PRODUCERS_PER_APPLICATION = 1_000;

    private final String name;
    // A client of the older protocol, followed by a KIP-890 client if the cluster supports it.
    private final List<ClusterClient> clients;
    private final History records;
    private final SplittableRandom random;
    private final TransactionHistory history;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<Application> applications = new ArrayList<>();
    private final boolean hasChurn;
    private boolean ending;

    /// @param name the prefix of the transactional IDs
    /// @param records the history of all records, committed or not
    public TransactionalWork(String name, SimCluster cluster, History records) {
        this.name = name;
        this.clients =
                cluster.setup.level(Feature.TRANSACTION_VERSION) < 2
                        ? List.of(cluster.newClient(OLDER_CLIENT))
                        : List.of(cluster.newClient(OLDER_CLIENT), cluster.newClient());
        this.records = records;
        this.history = new TransactionHistory(new ObservedCoordinators(cluster));
        this.hasChurn = cluster.setup.hasClientChurn;
        this.random = cluster.newRandom();
        cluster.durability.onLoss((partition, fromOffset) -> {
            if (dependsOn(partition)) {
                history.onLoss(partition, fromOffset);
                applications.forEach(Application::restart);
            }
        });
    }

    private boolean dependsOn(TopicPartition partition) {
        return partitions.contains(partition)
                || partition.topic().equals(InternalTopics.TRANSACTION_STATE)
                || partition.topic().equals(InternalTopics.GROUP_OFFSETS);
    }

    /// Returns the highest version of an API that clients from before KIP-890 support.
    private static short highestOfOlderClient(Api<?, ?> api) {
        int highest =
                switch (api.key()) {
                    case ADD_PARTITIONS_TO_TXN -> 3;
                    case END_TXN, TXN_OFFSET_COMMIT -> 4;
                    case PRODUCE -> 11;
                    default -> Short.MAX_VALUE;
                };
        return (short) Math.min(highest, api.highestVersion());
    }

    /// Returns the history that must receive what a `read_committed` consumer reads.
    TransactionHistory history() {
        return history;
    }

    public void begin(int applicationsMax) {
        int count = hasChurn ? applicationsMax : 1 + random.nextInt(applicationsMax);
        for (int i = 0; i < count; i++) {
            var application = new Application(i);
            applications.add(application);
            application.replace();
            application.disturb();
        }
    }

    /// Adds a newly created partition to write to.
    public void onPartition(TopicPartition partition) {
        partitions.add(partition);
    }

    /// Ends the workload. Some applications commit once more, and others abandon their open
    /// transactions.
    public void end() {
        ending = true;
        applications.forEach(Application::end);
    }

    /// Whether all applications have finished and their records have been read.
    boolean isDone() {
        return areApplicationsDone() && history.isAllRead(records);
    }

    public boolean areApplicationsDone() {
        return applications.stream().allMatch(application -> application.done);
    }

    /// @throws ViolationException if an invariant does not hold
    void check() {
        history.check(records::mayBeMissing);
    }

    /// Checks the errors that the producers have received, if no consumer feeds the history.
    public void checkErrors() {
        history.aborts.check();
    }

    /// Returns the number of committed transactions.
    long committed() {
        return history.committed();
    }

    @Override
    public String toString() {
        return "%s, all read %s"
                .formatted(
                        applications.stream().filter(application -> !application.done).toList(),
                        history.isAllRead(records));
    }

    /// The successive producers of one transactional ID.
    private final class Application {
        private final Identity identity;
        private final ClusterClient client;
        private final List<TransactionalProducer> producers = new ArrayList<>();
        private final int firstNumber;
        private boolean isFinishing;
        private boolean done;

        Application(int index) {
            int protocol = random.nextInt(clients.size());
            client = clients.get(protocol);
            // These numbers do not overlap those of the non-transactional producers.
            firstNumber = (index + 1) * PRODUCERS_PER_APPLICATION;
            identity =
                    new Identity(
                            name + index,
                            protocol > 0,
                            hasChurn,
                            random.nextInt(1_000, TIMEOUT_MS_MAX),
                            new TopicPartition(Topics.FIRST, 0));
        }

        /// Starts a new producer, whether or not the previous one is still running.
        void replace() {
            var producer =
                    new TransactionalProducer(
                            firstNumber + producers.size(),
                            identity,
                            client,
                            partitions,
                            records,
                            history,
                            random.split(),
                            this::onFenced);
            producers.add(producer);
            producer.begin();
        }

        /// Replaces all running producers, because a coordinator that has lost records could give
        /// the epoch of one of them to another.
        void restart() {
            TransactionalProducer last = producers.getLast();
            if (!isFinishing) {
                producers.forEach(TransactionalProducer::stop);
                client.loop()
                        .execute(() -> {
                            if (!isFinishing) {
                                onFenced(last);
                            }
                        });
            }
        }

        private void onFenced(TransactionalProducer producer) {
            if (producer.equals(producers.getLast()) && !done) {
                replace();
            }
        }

        void disturb() {
            client.loop()
                    .schedule(
                            random.nextLong(hasChurn ? CHURN_LIFE_MS_MAX : LIFE_MS_MAX),
                            () -> {
                                if (ending) {
                                    return;
                                }
                                if (random.nextBoolean()) {
                                    producers.getLast().stop();
                                }
                                if (random.nextInt(4) != 0) {
                                    replace();
                                }
                                disturb();
                            });
        }

        void end() {
            producers.forEach(TransactionalProducer::stop);
            if (random.nextBoolean()) {
                replace();
                awaitCommit();
            } else {
                finish();
            }
        }

        private void awaitCommit() {
            if (producers.getLast().committed() > 0) {
                producers.getLast().stop();
                finish();
            } else {
                client.loop().schedule(ClusterClient.BACKOFF_MS, this::awaitCommit);
            }
        }

        private void finish() {
            isFinishing = true;
            identity.fetchOffset(
                    client,
                    new CoordinatorClient(client),
                    history.facts,
                    () -> true,
                    offset -> {
                        history.committedOffset(identity.transactionalId(), offset);
                        done = true;
                    });
        }

        @Override
        public String toString() {
            return producers.getLast().toString();
        }
    }
}
