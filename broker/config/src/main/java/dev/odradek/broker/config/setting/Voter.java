package dev.odradek.broker.config.setting;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One entry of `controller.quorum.voters`.
///
/// @param id the node ID of the voter
/// @param address the address of its controller listener; `0.0.0.0` if the node must not be
///   contacted
public record Voter(int id, HostPort address) {

    /// Parses `id@host:port`; returns empty for any other text. Source: Kafka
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

    /// Parses the valid entries and skips the others. If two have the same ID, the later one wins.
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
