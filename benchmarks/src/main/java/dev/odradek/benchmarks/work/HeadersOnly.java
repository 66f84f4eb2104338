package dev.odradek.benchmarks.work;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/// Produces while Odradek validates only batch headers. Apache Kafka has no such setting, so its
/// result for normal validation in the same round is used.
///
/// @param strict the same workload with full validation, under its own name
public record HeadersOnly(FixedRate load, FixedRate strict) implements Workload {
    private static final String SETTING = "odradek.produce.records.checked";
    private static final ConfigResource ALL_BROKERS =
            new ConfigResource(ConfigResource.Type.BROKER, "");

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        if (!broker.peer().isOdradek()) {
            if (!broker.copySamples(strict.name(), name())) {
                load.run(broker);
            }
            return;
        }
        change(broker, new ConfigEntry(SETTING, "false"), AlterConfigOp.OpType.SET);
        try {
            // The change takes effect long before the warm-up ends.
            load.run(broker);
        } finally {
            change(broker, new ConfigEntry(SETTING, null), AlterConfigOp.OpType.DELETE);
        }
    }

    private static void change(
            MeasuredBroker broker, ConfigEntry entry, AlterConfigOp.OpType type) {
        MeasuredBroker.get(
                broker.admin()
                        .incrementalAlterConfigs(
                                Map.of(ALL_BROKERS, List.of(new AlterConfigOp(entry, type))))
                        .all());
    }
}
