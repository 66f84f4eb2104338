/// Simulates whole clusters in one thread. Nodes are assembled as in production, and run on the
/// simulated machines of the module `sim`, with clients that track the guarantees they were given.
///
/// Start with `ClusterRun`, which runs one seed. Each package uses only those above it in this
/// table.
///
/// | package | content |
/// | --- | --- |
/// | `node` | the nodes, with their disks, connections and bucket |
/// | `invariant` | the guarantees that hold in every run |
/// | `client` | producers, consumers and the admin client |
/// | `cluster` | one cluster, and the scenario that a seed draws for it |
/// | `fault` | damage, losses and provoked elections |
/// | `workload` | the clients, faults and invariants of single features |
/// | this one | the run of one seed |
/// | `sweep` | runs of many seeds, their report, and the shrinking of failures |
/// | `settings`, `scripted` | tests that follow a script |
/// | `sequence` | drawn requests, sent ahead and one at a time |
/// | `planted` | bugs that the simulation must find |
@NullMarked
package dev.odradek.broker.simulation;

import org.jspecify.annotations.NullMarked;
