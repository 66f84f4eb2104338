package kafka;

import dev.odradek.broker.Main;

/// Starts a node by delegating to [Main]. Apache Kafka's `kafka-server-stop.sh`, and other tools
/// that stop or monitor a node, search the process table for this class name surrounded by spaces.
public final class Kafka {
    private Kafka() {}

    /// @param args see [Main#main]
    public static void main(String[] args) {
        Main.main(args);
    }
}
