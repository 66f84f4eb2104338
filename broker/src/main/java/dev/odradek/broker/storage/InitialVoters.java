package dev.odradek.broker.storage;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.wire.codec.Uuid;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The initial voters of a cluster with a dynamic quorum. Source: Kafka DynamicVoters, StorageTool.
final class InitialVoters {
    private static final short MIN_KRAFT_VERSION = 0;
    private static final short MAX_KRAFT_VERSION = 1;

    private InitialVoters() {}

    /// Parses comma-separated `id@host:port:directory` entries.
    ///
    /// @param listener the name of the listener on which the voters are reached
    /// @throws StorageException if the text is invalid
    static VoterSet parse(String text, String listener) {
        List<VoterNode> voters = new ArrayList<>();
        for (String entry : text.trim().split(",", -1)) {
            if (!entry.isEmpty()) {
                voters.add(voter(entry.trim(), listener));
            }
        }
        if (voters.isEmpty()) {
            throw new StorageException("No voters given.");
        }
        try {
            return new VoterSet(voters);
        } catch (IllegalArgumentException e) {
            throw new StorageException("Initial controllers " + text + ": " + e.getMessage());
        }
    }

    private static VoterNode voter(String entry, String listener) {
        int at = entry.indexOf('@');
        int lastColon = entry.lastIndexOf(':');
        if (at > 0 && lastColon > at) {
            try {
                int id = Integer.parseInt(entry.substring(0, at));
                Uuid directory = Uuid.parse(entry.substring(lastColon + 1));
                HostPort address = HostPort.parse(entry.substring(at + 1, lastColon)).orElse(null);
                if (id >= 0 && address != null) {
                    return voter(id, directory, listener, address.host(), address.port());
                }
            } catch (IllegalArgumentException _) {
                // The error is reported below.
            }
        }
        throw new StorageException(
                "Initial controller " + entry + " is not of the form id@host:port:directory");
    }

    private static VoterNode voter(int id, Uuid directory, String listener, String host, int port) {
        return new VoterNode(
                new ReplicaKey(id, directory),
                List.of(
                        new QuorumEndpoint(
                                listener.toUpperCase(Locale.ROOT), canonical(host), port)),
                MIN_KRAFT_VERSION,
                MAX_KRAFT_VERSION);
    }

    /// Returns an IPv6 address in the long form that Kafka's files use. Host names and other
    /// addresses are returned unchanged.
    private static String canonical(String host) {
        return host.contains(":") ? InetAddress.ofLiteral(host).getHostAddress() : host;
    }

    /// Returns a voter set with only this node, at its first advertised controller listener.
    ///
    /// @throws StorageException if the node is not a controller
    static VoterSet standalone(BrokerConfig config) {
        if (!config.isController()) {
            throw new StorageException("You can only use --standalone on a controller.");
        }
        Listener listener = config.listeners().advertisedController().getFirst();
        String host = listener.host() == null ? "localhost" : listener.host();
        return new VoterSet(
                List.of(
                        voter(
                                config.nodeId(),
                                DirectoryIds.random(),
                                config.listeners().controllerNames().getFirst(),
                                host,
                                listener.port())));
    }
}
