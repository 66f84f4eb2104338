package dev.odradek.broker.simulation.node;

import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.log.FileRecords;
import dev.odradek.sim.SharedPages;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimSendBuffer.FileParts;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sends the records of fetch responses as [SharedPages]. A real node does that only for long
/// ranges of a file, but simulated records are too few to form one.
final class SimZeroCopy {
    private final SimDisk disk;
    private boolean isEnabled;

    /// @param fromEnd the distance of its first byte from the end of the response
    private record Range(Path file, int position, int sizeBytes, int fromEnd) {}

    SimZeroCopy(SimDisk disk) {
        this.disk = disk;
    }

    void enable() {
        isEnabled = true;
    }

    /// Must be called before any of the response is written.
    FileParts send(OutgoingResponse response) {
        if (!isEnabled
                || !(response.body() instanceof FetchResponse fetch)
                || !hasFileRecords(fetch)) {
            return FileParts.NONE;
        }
        // Only encoding shows where in the response the records are.
        var writer = new MessageWriter(Unpooled.buffer());
        fetch.write(writer, response.bodyVersion());
        int fromEnd = writer.sizeBytes();
        List<Range> ranges = new ArrayList<>();
        for (FramePart part : writer.parts()) {
            if (part instanceof FramePart.Records(FileRecords records)) {
                records.onZeroCopy();
                Path file = records.lease().file().path();
                ranges.add(new Range(file, records.position(), records.sizeBytes(), fromEnd));
            }
            fromEnd -= sizeBytes(part);
        }
        return payload -> ranges.stream().flatMap(range -> share(range, payload).stream()).toList();
    }

    private static boolean hasFileRecords(FetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(data ->
                        data.records() instanceof FileRecords records && records.sizeBytes() > 0);
    }

    private static int sizeBytes(FramePart part) {
        return switch (part) {
            case FramePart.Bytes(ByteBuf bytes) -> bytes.readableBytes();
            case FramePart.Records(RecordBytes records) -> records.sizeBytes();
        };
    }

    private Optional<SharedPages> share(Range range, ByteBuf payload) {
        return disk.sharePages(
                range.file,
                range.position,
                payload.slice(payload.writerIndex() - range.fromEnd, range.sizeBytes),
                SharedPages.LINUX_PAGE_BYTES);
    }
}
