package dev.odradek.broker.dispatch.heap;

import dev.odradek.wire.codec.MessageReader;

/// Estimates the heap that a request takes until it has a response, and claims it while the request
/// is parsed. Besides the request's objects, that includes the copies that handlers and error
/// messages make, and an entry of the response for each entry of a list.
public final class RequestWeight implements MessageReader.Allocations {
    /// The heap of one entry of a response, such as a partition, while it is built and encoded.
    public static final long BYTES_PER_ENTRY = 200;

    private static final int COPIES = 3;

    private final HeapCharge charge;
    private final long bytesMax;
    private long assuredBytes;
    private long bytes;

    /// Stops the parser. Has no stack trace, because it is expected.
    public static final class NoRoomException extends RuntimeException {
        private final long wantedBytes;

        private NoRoomException(long wantedBytes) {
            super(null, null, false, false);
            this.wantedBytes = wantedBytes;
        }

        /// Returns the memory to wait for, or more than the limit if the request can never fit.
        public long wantedBytes() {
            return wantedBytes;
        }
    }

    /// @param bytesMax the limit for one request
    public RequestWeight(HeapCharge charge, long bytesMax) {
        this.charge = charge;
        this.bytesMax = bytesMax;
        this.assuredBytes = Math.min(bytesMax, charge.assuredBytes());
    }

    /// @throws NoRoomException if the request must wait, or is too large
    @Override
    public void add(long objectBytes, int entries) {
        growTo(bytes + COPIES * objectBytes + BYTES_PER_ENTRY * entries);
    }

    /// Sets the charge to the weight of the parsed request.
    ///
    /// @param bytesMin the size of the frame, if that stays charged to the memory for frames. A
    ///   user's frames then cannot take more of that memory than the user's share of the heap
    /// @throws NoRoomException if the request must wait, or is too large
    public void finish(long bytesMin) {
        growTo(Math.max(bytes, bytesMin));
        if (!charge.tryClaim(bytes)) {
            throw new NoRoomException(bytes);
        }
    }

    /// Claims twice the need, so that the work stays linear, also if the parser must start again.
    private void growTo(long neededBytes) {
        bytes = neededBytes;
        if (bytes > assuredBytes) {
            long doubledBytes = Math.min(2 * bytes, bytesMax);
            if (bytes > bytesMax || !charge.tryClaim(doubledBytes)) {
                throw new NoRoomException(Math.max(bytes, doubledBytes));
            }
            assuredBytes = doubledBytes;
        }
    }
}
