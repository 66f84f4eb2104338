package dev.odradek.compat.traffic;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/// Sends IncrementalAlterConfigs requests. The caller decides how long to wait for the response.
public final class ConfigChanges {
    private ConfigChanges() {}

    public static KafkaFuture<Void> set(
            Admin admin, ConfigResource resource, Map<String, String> values) {
        return send(admin, resource, values, OpType.SET);
    }

    public static KafkaFuture<Void> delete(Admin admin, ConfigResource resource, String name) {
        return send(admin, resource, Map.of(name, ""), OpType.DELETE);
    }

    private static KafkaFuture<Void> send(
            Admin admin, ConfigResource resource, Map<String, String> values, OpType type) {
        List<AlterConfigOp> operations =
                values.entrySet().stream()
                        .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
                        .map(entry -> new AlterConfigOp(entry, type))
                        .toList();
        return admin.incrementalAlterConfigs(Map.of(resource, operations)).all();
    }
}
