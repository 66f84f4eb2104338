package dev.odradek.broker.config.setting;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One entry of `controller.quorum.voters`.
///
/// @param id node id of the voter
/// @param address where its controller listener is; `0.0.0.0` where the node is not to be connected
///   to
public record Voter(int id, HostPort address) {

    /// Reads `id@host:port`; empty when the text is no such entry. Source: Kafka
    /// QuorumConfig.parseVoterConnections.
    public static Optional<Voter> parse(String text) {
        String[] parts = text.split("@", -1);
        if (parts.length != 2) {
            return Optional.empty();
        }
        try {
            int id = Integer.parseInt(parts[0]);
            return HostPort.parse(parts[1]).map(address -> new Voter(id, address));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /// Reads the entries that are such; where two have the same id, the later one counts.
    public static List<Voter> parseAll(List<String> entries) {
        Map<Integer, Voter> byId = new LinkedHashMap<>();
        for (String entry : entries) {
            parse(entry).ifPresent(voter -> byId.put(voter.id(), voter));
        }
        return List.copyOf(byId.values());
    }

    @Override
    public String toString() {
        return id + "@" + address;
    }
}
