/// The broker process, and the order in which its parts (components that implement `NodePart`)
/// start and stop. `Main` starts a node, and `EmbeddedNode` runs one inside another process. Start
/// with `Server`, which lists the parts of every node; `BrokerServer` and `ControllerServer` add
/// the parts of each role. Each part is wired up in its own package.
///
/// | sub-package | content |
/// | --- | --- |
/// | `storage` | the storage tool, and the directory checks at startup |
/// | `training` | the training run that creates the JVM's ahead-of-time cache |
///
/// The other sub-packages are in the Maven modules under `broker/` and `commands/`; see
/// `docs/internals/architecture.md`.
///
/// Threads: startup runs on the main thread and shutdown in the shutdown hook; everything else runs
/// on the threads that the parts document.
@NullMarked
package dev.odradek.broker;

import org.jspecify.annotations.NullMarked;
