package dev.odradek.benchmarks.load;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/// Initializes a share group to read a topic from the earliest offset.
public final class ShareGroupStart {
    private static final byte GROUP_KEY = 0;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(20);

    private ShareGroupStart() {}

    /// Blocks until the group can fetch: a member has joined, and the share coordinator has state
    /// for its assignment. The member sends no further heartbeats, because partition leaders do not
    /// check membership.
    ///
    /// @throws IOException if the connection fails, or the group is not ready within a minute
    public static void start(Admin admin, Topic topic, String group) throws IOException {
        beginAtFirstRecord(admin, group);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (var client = new BlockingClient(topic.port(0))) {
            var coordinator =
                    new FindCoordinatorRequest().keyType(GROUP_KEY).coordinatorKeys(List.of(group));
            while (client.call(Apis.FIND_COORDINATOR, coordinator)
                            .coordinators()
                            .getFirst()
                            .errorCode()
                    != 0) {
                pause(deadline, "timed out finding the coordinator of group " + group);
            }
            var member =
                    new ShareGroupHeartbeatRequest()
                            .groupId(group)
                            .memberId(UUID.randomUUID().toString())
                            .subscribedTopicNames(List.of(topic.name()));
            while (true) {
                var response = client.call(Apis.SHARE_GROUP_HEARTBEAT, member);
                if (response.errorCode() == 0) {
                    var assignment = response.assignment();
                    if (assignment != null && !assignment.topicPartitions().isEmpty()) {
                        return;
                    }
                    member.memberEpoch(response.memberEpoch());
                }
                pause(
                        deadline,
                        ("timed out waiting for an assignment in group %s; the last error code"
                                        + " was %d")
                                .formatted(group, response.errorCode()));
            }
        }
    }

    private static void beginAtFirstRecord(Admin admin, String group) throws IOException {
        var start =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        try {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, group),
                                    List.of(start)))
                    .all()
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    private static void pause(long deadline, String timeoutMessage) throws IOException {
        if (System.nanoTime() > deadline) {
            throw new IOException(timeoutMessage);
        }
        LockSupport.parkNanos(POLL.toNanos());
    }
}
