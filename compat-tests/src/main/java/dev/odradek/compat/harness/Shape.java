package dev.odradek.compat.harness;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// The topology of a cluster: the roles of its nodes and the type of its quorum.
///
/// @param roles the role of each node; node IDs start at 1
/// @param voters how the voters are configured
public record Shape(List<Role> roles, Voters voters) {
    /// The role of a node.
    public enum Role {
        /// Both broker and controller.
        COMBINED("broker,controller"),
        /// Controller only.
        CONTROLLER("controller"),
        /// Broker only.
        BROKER("broker");

        private final String setting;

        Role(String setting) {
            this.setting = setting;
        }

        /// Returns the value for `process.roles`.
        String setting() {
            return setting;
        }

        boolean isController() {
            return this != BROKER;
        }

        public boolean isBroker() {
            return this != CONTROLLER;
        }
    }

    /// How the voters of the quorum are configured.
    public enum Voters {
        /// Listed in `controller.quorum.voters` (`kraft.version` 0).
        STATIC,
        /// Written by the storage tool at format time (`kraft.version` 1, KIP-853).
        DYNAMIC,
        /// The first controller is formatted as the only voter, and the others join automatically.
        JOINING
    }

    public Shape {
        roles = List.copyOf(roles);
    }

    /// Returns a cluster of combined nodes with a dynamic quorum.
    public static Shape combined(int nodes) {
        return new Shape(Collections.nCopies(nodes, Role.COMBINED), Voters.DYNAMIC);
    }

    /// Returns a cluster of dedicated controllers, followed by brokers, with a dynamic quorum.
    public static Shape apart(int controllers, int brokers) {
        return new Shape(
                Stream.concat(
                                Collections.nCopies(controllers, Role.CONTROLLER).stream(),
                                Collections.nCopies(brokers, Role.BROKER).stream())
                        .toList(),
                Voters.DYNAMIC);
    }

    /// Returns a copy with a different type of quorum.
    public Shape with(Voters newVoters) {
        return new Shape(roles, newVoters);
    }

    int brokers() {
        return Math.toIntExact(roles.stream().filter(Role::isBroker).count());
    }
}
