package dev.odradek.compat.monitoring;

import dev.odradek.compat.disk.Ext4Image;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Registry;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.Shape.Role;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// A cluster with the means to cause the fault of each alert. Nodes 1 to 3 are brokers and
/// controllers. Node 4 is a broker that has the faulty disks and hosts only the topic `disks`, so
/// that their faults do not disturb the others.
final class AlertsCluster implements AutoCloseable {
    static final int NODES = 4;

    private static final String NAME = "alerts";
    private static final String TIERED = "tiered";
    private static final String ARCHIVE = "archive";
    private static final String DISKS = "disks";
    private static final String DAMAGED = "damaged";
    private static final String FROZEN = "frozen";
    private static final String LEAKED = "leaked";
    private static final String MIRRORED = "mirrored";
    private static final int DISK_COUNT = 3;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition FRAGILE = new TopicPartition("fragile", 0);
    private static final SaslLogin USER = new SaslLogin("PLAIN", "shop", "shop-secret");
    private static final long SMALL_DISK_BYTES = 64 << 20;
    private static final int HALF_A_SEGMENT = 600_000;

    // Positions in the header of a record batch.
    private static final int LENGTH_AT = 8;
    private static final int CRC_AT = 17;
    private static final int PRODUCER_ID_AT = 43;

    private final Ext4Image smallDisk = Ext4Image.create(NAME + "-disk", SMALL_DISK_BYTES);
    private final Path files = Home.work().resolve(NAME + "-files");
    private final Path store = files.resolve("store");
    private final Path failingDisk = files.resolve("failing");
    private final Certificates certificates =
            Certificates.make(Home.work().resolve(NAME + "-certificates"), "node", "renewed");
    private final DiskFaults.Directory stallingDisk;
    private final List<Integer> httpPorts = Stream.generate(Ports::free).limit(NODES).toList();
    private final Cluster cluster;
    private final Topics topics;
    private final Admin admin;
    private final ClusterAdmin clusterAdmin;
    private final KafkaProducer<byte[], byte[]> producer;

    AlertsCluster() throws IOException {
        DiskFaults faults = DiskFaults.compile(files);
        stallingDisk = faults.directory(files.resolve("stalling"));
        Files.createDirectory(store);
        var roles = List.of(Role.COMBINED, Role.COMBINED, Role.COMBINED, Role.BROKER);
        cluster =
                Cluster.create(
                                NAME,
                                new Shape(roles, Shape.Voters.STATIC),
                                this::settings,
                                port -> port)
                        .of(Node.Kind.ODRADEK);
        faults.applyTo(node(4).node());
        topics = new Topics(cluster.bootstrap());
        var clients = Clients.of(cluster.bootstrap());
        admin = clients.admin();
        clusterAdmin = new ClusterAdmin(cluster.bootstrap());
        producer = clients.producer();
    }

    private Map<String, String> settings(int id) {
        var settings = new HashMap<String, String>();
        settings.put("odradek.http.port", httpPorts.get(id - 1).toString());
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,SASL:SASL_PLAINTEXT,TLS:SSL");
        settings.putAll(certificates.settings(id == 1 ? "renewed" : "node"));
        settings.put("sasl.enabled.mechanisms", USER.mechanism());
        settings.put(USER.setting("SASL"), USER.jaas(Map.of("user_shop", USER.password())));
        // A few connections can then saturate all event loops, also on a large machine.
        settings.put("num.network.threads", "1");
        settings.put("num.io.threads", "1");
        settings.put("log.segment.bytes", "1048576");
        settings.put("remote.log.storage.system.enable", "true");
        settings.put("rsm.config.storage.root", store.toString());
        settings.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
        settings.put("remote.log.manager.task.retry.backoff.max.ms", "500");
        if (id == 1) {
            settings.put("odradek.registry.listener", "http://127.0.0.1:0");
            settings.put("odradek.registry.anonymous", "true");
        }
        if (id == 4) {
            settings.put("log.initial.task.delay.ms", "0");
            settings.put("log.retention.check.interval.ms", "500");
            settings.put("metadata.log.dir", files.resolve("metadata").toString());
            settings.put(
                    "log.dirs",
                    "%s,%s,%s"
                            .formatted(
                                    failingDisk, stallingDisk, smallDisk.path().resolve("data")));
        }
        return settings;
    }

    /// Starts the nodes, creates the topics, and produces and consumes some records.
    void start() throws Exception {
        cluster.format();
        List<Member> combined = cluster.members().subList(0, 3);
        combined.forEach(Member::launch);
        combined.forEach(member -> member.node().awaitStarted());
        clusterAdmin.create(
                ORDERS.topic(), 1, List.of(List.of(2, 3)), Map.of("min.insync.replicas", "2"));
        clusterAdmin.create(
                FRAGILE.topic(), 1, List.of(List.of(2, 3)), Map.of("min.insync.replicas", "1"));
        clusterAdmin.create(
                TIERED, 1, List.of(List.of(1)), Map.of("remote.storage.enable", "true"));
        var orders = new NumberedTopic(cluster.bootstrap(), ORDERS.topic(), 1, 100);
        orders.write();
        orders.checkCommitted();
        catchUpGroup();
        closeTieredSegment();
        var _ =
                Await.until(
                        "a remote segment", () -> topics.lastTiered(TIERED, 0), last -> last >= 0);
        admin.fenceProducers(List.of(DAMAGED)).all().get();
        // The internal topics exist by now, so node 4 gets none of their replicas.
        node(4).start();
        clusterAdmin.create(DISKS, DISK_COUNT, List.of(List.of(4)), Map.of());
    }

    Member node(int id) {
        return cluster.member(id);
    }

    String httpAddress(int id) {
        return "127.0.0.1:" + httpPorts.get(id - 1);
    }

    /// Replaces the certificate of node 1.
    void issueCertificate(int days) {
        certificates.issue("renewed", days);
    }

    void awaitInSync() {
        topics.awaitInSync(topics.names(), Duration.ofMinutes(2));
    }

    /// Deletes the topics that a restart of one node would make unavailable.
    void deleteTopicsWithoutSpareReplica() {
        List.of(ORDERS.topic(), TIERED, DISKS).forEach(topics::delete);
    }

    /// Creates the registry's topic without compaction, and waits until node 1 has read a record.
    void misconfigureSchemas() throws Exception {
        clusterAdmin.create("_schemas", 1, List.of(List.of(4)), Map.of());
        producer.send(new ProducerRecord<>("_schemas", new byte[1])).get();
        Registry registry = Registry.of(node(1).node());
        Await.until(
                "the registry to read its topic", () -> registry.get("/subjects").code() == 200);
    }

    /// Empties the only replica, as a power failure would, and ends the misconfiguration.
    void loseSchemas() throws IOException {
        node(4).kill();
        for (Path disk :
                List.of(failingDisk, stallingDisk.path(), smallDisk.path().resolve("data"))) {
            Path segment = disk.resolve("_schemas-0/%020d.log".formatted(0));
            if (Files.exists(segment)) {
                Files.write(segment, new byte[0]);
            }
        }
        node(4).start();
        topics.set("_schemas", "cleanup.policy", "compact");
    }

    /// Moves the registry's topic away from the disks that will fail, and replicates it.
    void rescueSchemas() throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(
                                new TopicPartition("_schemas", 0),
                                Optional.of(new NewPartitionReassignment(List.of(1, 2, 3)))))
                .all()
                .get();
    }

    void setMinIsr(int replicas) {
        clusterAdmin.set(
                ClusterAdmin.ALL_BROKERS,
                Map.of("min.insync.replicas", Integer.toString(replicas)));
    }

    /// Freezes node 4 until node 1 has stopped waiting for it, which starts a hold of 30 seconds.
    void freezeFollowerBriefly() throws Exception {
        clusterAdmin.create(FROZEN, 1, List.of(List.of(1, 2, 4)), Map.of());
        send(FROZEN, 0).get();
        node(4).pause();
        send(FROZEN, 0).get();
        node(4).resume();
    }

    void deleteTopicOfFrozenFollower() {
        topics.delete(FROZEN);
    }

    void setOn(int id, String name, long value) {
        clusterAdmin.set(
                new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)),
                Map.of(name, Long.toString(value)));
    }

    /// Gives node 4 its first producer.
    void addProducerEntry() throws Exception {
        clusterAdmin.create(LEAKED, 1, List.of(List.of(4)), Map.of());
        send(LEAKED, 0).get();
    }

    void deleteProducerEntry() {
        topics.delete(LEAKED);
    }

    void setBalancer(String mode, String drain) throws Exception {
        clusterAdmin.set(
                ClusterAdmin.ALL_BROKERS,
                Map.of("odradek.balancer.mode", mode, "odradek.balancer.drain", drain));
    }

    /// Starts a reassignment that copies a partition of node 4 to another node.
    void addReplicaOn(int id) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(List.of(4, id)));
        admin.alterPartitionReassignments(Map.of(new TopicPartition(DISKS, 0), target)).all().get();
    }

    /// Produces a record that the group `billing` does not consume.
    void leaveGroupBehind() throws Exception {
        send(ORDERS.topic(), ORDERS.partition()).get();
    }

    /// Returns a member of the group `stuck` that has received records.
    KafkaConsumer<byte[], byte[]> consumerThatNeverCommits() {
        var consumer =
                Clients.of(cluster.bootstrap())
                        .with("group.id", "stuck")
                        .with("enable.auto.commit", false)
                        .with("auto.offset.reset", "earliest")
                        .consumer();
        consumer.subscribe(List.of(ORDERS.topic()));
        var _ = consumer.poll(Duration.ofMinutes(1));
        return consumer;
    }

    void catchUpGroup() throws Exception {
        var end = new OffsetAndMetadata(topics.end(ORDERS.topic(), ORDERS.partition()));
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, end)).all().get();
    }

    /// Puts a file in the place of the store's directory, and closes a segment that must be copied.
    void breakStore() throws Exception {
        Files.move(store, files.resolve("store-aside"));
        Files.createFile(store);
        closeTieredSegment();
    }

    void repairStore() throws IOException {
        Files.delete(store);
        Files.move(files.resolve("store-aside"), store);
    }

    /// Tiers two partitions on node 4. One then loses its log, and the other has a wrong leader
    /// epoch for a record that is only remote.
    void damageTieredLogs() throws Exception {
        clusterAdmin.create(
                ARCHIVE,
                2,
                List.of(List.of(1)),
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
        // The move raises the leader epochs above 0.
        clusterAdmin.reassign(
                Map.of(
                        new TopicPartition(ARCHIVE, 0), List.of(4),
                        new TopicPartition(ARCHIVE, 1), List.of(4)));
        Await.until("the move", () -> clusterAdmin.reassignments().isEmpty());
        for (int partition : List.of(0, 1)) {
            send(ARCHIVE, partition).get();
            send(ARCHIVE, partition).get();
            var _ =
                    Await.until(
                            "a record that is only remote",
                            () -> topics.localStart(ARCHIVE, partition),
                            start -> start > 0);
        }
        node(4).stop();
        for (Path disk :
                List.of(failingDisk, stallingDisk.path(), smallDisk.path().resolve("data"))) {
            Folders.deleteTree(disk.resolve(ARCHIVE + "-0"));
            Path epochs = disk.resolve(ARCHIVE + "-1/leader-epoch-checkpoint");
            if (Files.exists(epochs)) {
                giveFirstOffsetEpochZero(epochs);
                // The node would restore the epochs from this file.
                Files.delete(disk.resolve(".odradek-manifest"));
            }
        }
        node(4).start();
    }

    /// Keeps the epoch of the local records, so that the log does not contradict the file.
    private static void giveFirstOffsetEpochZero(Path checkpoint) throws IOException {
        String epoch = Files.readAllLines(checkpoint).getLast().split(" ", -1)[0];
        Files.writeString(checkpoint, "0\n2\n0 0\n" + epoch + " 1\n");
    }

    void deleteDamagedLogs() {
        topics.delete(ARCHIVE);
    }

    /// Fails a log directory of node 4, with a directory at the path of a partition's next segment.
    void failDisk() throws Exception {
        int partition = partitionIn(failingDisk);
        send(DISKS, partition).get();
        Files.createDirectories(obstacle().resolve("in the way"));
        var _ = send(DISKS, partition);
    }

    void repairDisk() {
        node(4).stop();
        Folders.deleteTree(obstacle());
        node(4).start();
    }

    private Path obstacle() {
        return failingDisk
                .resolve(DISKS + "-" + partitionIn(failingDisk))
                .resolve("%020d.log".formatted(1));
    }

    /// Restarts node 4 without a closed segment, and without the marker of a transaction.
    void loseSegmentAndMarker() throws Exception {
        clusterAdmin.create(DAMAGED, 1, List.of(List.of(4)), Map.of("file.delete.delay.ms", "0"));
        send(DAMAGED, 0).get();
        send(DAMAGED, 0).get();
        try (var transactional =
                Clients.of(cluster.bootstrap()).with("transactional.id", DAMAGED).producer()) {
            transactional.initTransactions();
            transactional.beginTransaction();
            transactional.send(new ProducerRecord<>(DAMAGED, new byte[HALF_A_SEGMENT])).get();
            transactional.commitTransaction();
        }
        Await.until(
                "the marker",
                () ->
                        admin.describeTransactions(List.of(DAMAGED))
                                        .description(DAMAGED)
                                        .get()
                                        .state()
                                == TransactionState.COMPLETE_COMMIT);
        node(4).stop();
        for (Path disk :
                List.of(failingDisk, stallingDisk.path(), smallDisk.path().resolve("data"))) {
            if (Files.deleteIfExists(disk.resolve("%s-0/%020d.log".formatted(DAMAGED, 1)))) {
                orphanTransaction(disk.resolve("%s-0/%020d.log".formatted(DAMAGED, 2)));
            }
        }
        node(4).start();
    }

    /// Cuts the marker at the end of a segment, and gives its first batch a producer ID that no
    /// coordinator knows. Otherwise the leader would end the transaction by itself.
    private static void orphanTransaction(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        ByteBuffer batch = ByteBuffer.wrap(bytes).putLong(PRODUCER_ID_AT, 1L << 40);
        var crc = new CRC32C();
        int end = LENGTH_AT + Integer.BYTES + batch.getInt(LENGTH_AT);
        crc.update(bytes, CRC_AT + Integer.BYTES, end - CRC_AT - Integer.BYTES);
        batch.putInt(CRC_AT, (int) crc.getValue());
        Files.write(segment, Arrays.copyOf(bytes, bytes.length - 1));
    }

    void deleteDamagedTopic() {
        topics.delete(DAMAGED);
    }

    /// Blocks a write in a log directory of node 4.
    void stallDisk() {
        stallingDisk.stall();
        var _ = send(DISKS, partitionIn(stallingDisk.path()));
    }

    void resumeDisk() {
        stallingDisk.resume();
    }

    private static int partitionIn(Path directory) {
        return IntStream.range(0, DISK_COUNT)
                .filter(partition -> Files.isDirectory(directory.resolve(DISKS + "-" + partition)))
                .findFirst()
                .orElseThrow();
    }

    /// Adds a file to a disk of node 4 that leaves `freeShare` of it usable.
    void fillDisk(double freeShare) throws IOException {
        FileStore disk = Files.getFileStore(smallDisk.path());
        long bytes = disk.getUsableSpace() - (long) (freeShare * disk.getTotalSpace());
        Path ballast = Files.createDirectories(smallDisk.path().resolve("ballast"));
        Files.write(Files.createTempFile(ballast, "", ""), new byte[Math.toIntExact(bytes)]);
    }

    void freeDisk() {
        Folders.deleteTree(smallDisk.path().resolve("ballast"));
    }

    /// Returns a client that keeps authenticating to a node with a wrong password.
    Admin clientWithWrongPassword(int id) {
        return Clients.of(node(id).node().bootstrap("SASL"))
                .with(USER.wrong().settings())
                .with("reconnect.backoff.max.ms", 100)
                .with("retry.backoff.max.ms", 100)
                .admin();
    }

    /// Lowers a node's limit of open files, and opens connections for most of it.
    Connections useUpDescriptors(int id) throws IOException {
        int limit = 2_000;
        var command = List.of("prlimit", "--pid=" + node(id).pid(), "--nofile=" + limit);
        Child.Ended ended = Child.run(files, Map.of(), command);
        if (ended.status() != 0) {
            throw new AssertionError(command + " failed: " + ended.lines());
        }
        return new Connections(node(id).node().port(), limit * 8 / 10);
    }

    Connections saturate(int id) throws IOException {
        return new Connections(node(id).node().port(), 16).busy();
    }

    /// Elects an out-of-sync replica of a partition that has its replicas on the nodes 2 and 3.
    void electUncleanLeader() throws Exception {
        admin.electLeaders(ElectionType.UNCLEAN, Set.of(FRAGILE)).all().get();
    }

    private void closeTieredSegment() throws Exception {
        send(TIERED, 0).get();
        send(TIERED, 0).get();
    }

    private Future<RecordMetadata> send(String topic, int partition) {
        return producer.send(
                new ProducerRecord<>(topic, partition, null, new byte[HALF_A_SEGMENT]));
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        clusterAdmin.close();
        cluster.close();
        smallDisk.close();
    }

    /// Creates a mirror without a copier, which last caught up in 1970.
    void createMirror() {
        clusterAdmin.create(MIRRORED, 1, List.of(List.of(4)), mirrorConfigs("copying"));
    }

    void haltMirror() {
        clusterAdmin.set(
                new ConfigResource(ConfigResource.Type.TOPIC, MIRRORED), mirrorConfigs("halted"));
    }

    void deleteMirror() {
        topics.delete(MIRRORED);
    }

    private static Map<String, String> mirrorConfigs(String stage) {
        return Map.of(
                "max.message.bytes",
                "0",
                "odradek.mirror",
                stage + ":source:AAAAAAAAAAAAAAAAAAAAAA:-1:7:100:0:0:");
    }
}
