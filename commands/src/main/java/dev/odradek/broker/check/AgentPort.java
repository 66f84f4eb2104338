package dev.odradek.broker.check;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A port that an agent binds before the node starts. A system property passes these ports to the
/// checking process, which runs without the agents.
///
/// @param owner a noun phrase for the agent
/// @param host empty for all interfaces
record AgentPort(String owner, String host, int port) {
    private static final String PROPERTY = "odradek.check.agent.ports";

    /// Returns the JVM option that [#ofThisProcess] reads.
    static String option(List<AgentPort> ports) {
        return ports.stream()
                .map(each -> each.port + "," + each.owner + "," + each.host)
                .collect(Collectors.joining(";", "-D" + PROPERTY + "=", ""));
    }

    static List<AgentPort> ofThisProcess() {
        return Stream.of(System.getProperty(PROPERTY, "").split(";"))
                .map(each -> each.split(",", 3))
                .filter(parts -> parts.length == 3)
                .map(parts -> new AgentPort(parts[1], parts[2], Integer.parseInt(parts[0])))
                .toList();
    }
}
