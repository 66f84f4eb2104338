package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.simulation.node.ClusterNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/// A checkpoint or a producer snapshot with an invalid byte, which the scrub must replace.
public final class DamagedStateFile {
    private final ClusterNode node;
    private final Path file;
    private final byte[] content;

    /// Sets or clears the highest bit of a byte, without a disk call.
    ///
    /// @param original the file's content; not empty
    DamagedStateFile(ClusterNode node, Path file, byte[] original, RandomGenerator random) {
        this.node = node;
        this.file = file;
        this.content = original.clone();
        int position = random.nextInt(content.length);
        content[position] ^= (byte) 0x80;
        try {
            node.machine.disk().flipBit(file, 8L * position + 7);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean remains() {
        return node.isServing()
                && !node.machine.disk().volumeOf(file).isBroken()
                && Arrays.equals(node.machine.disk().peek(file), content);
    }

    boolean is(ClusterNode otherNode, Path otherFile) {
        return node.equals(otherNode) && file.equals(otherFile);
    }

    @Override
    public String toString() {
        return file + " of " + node;
    }
}
