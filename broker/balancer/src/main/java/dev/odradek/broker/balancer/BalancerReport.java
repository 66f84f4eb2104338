package dev.odradek.broker.balancer;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A JSON document that the active controller provides.
///
/// It is requested in a tagged field of ListPartitionReassignments. That request already reaches
/// the active controller from every node, and requires the right permission. A Kafka controller
/// ignores the field.
public enum BalancerReport {
    /// The settings, moves, obstacles and brokers: [StatusJson].
    STATUS(0),
    /// The planned moves, for `kafka-reassign-partitions.sh`: [PlanJson].
    PLAN(1);

    private final byte code;

    BalancerReport(int code) {
        this.code = (byte) code;
    }

    /// The report cannot be provided at present. The message gives the operator the reason.
    public static final class UnavailableException extends Exception {
        private static final long serialVersionUID = 1;

        UnavailableException(String message) {
            super(message, null, false, false);
        }
    }

    /// Returns a request for this report, which lists no reassignments.
    public ListPartitionReassignmentsRequest request() {
        var request = new ListPartitionReassignmentsRequest().topics(new ArrayList<>());
        request.unknownTaggedFields(List.of(PrivateTag.BALANCER_REPORT.field(new byte[] {code})));
        return request;
    }

    /// Returns null if the request names no report that this release supports.
    static @Nullable BalancerReport requestedBy(ListPartitionReassignmentsRequest request) {
        byte[] field = PrivateTag.BALANCER_REPORT.find(request.unknownTaggedFields());
        for (BalancerReport report : values()) {
            if (field != null && field.length > 0 && field[0] == report.code) {
                return report;
            }
        }
        return null;
    }

    static void attach(String json, ListPartitionReassignmentsResponse response)
            throws UnavailableException {
        response.unknownTaggedFields(
                List.of(PrivateTag.BALANCER_REPORT.field(ReportCompression.compress(json))));
    }

    /// Returns the JSON text in the response to a [#request()].
    public static String read(ListPartitionReassignmentsResponse response)
            throws UnavailableException {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
            throw new UnavailableException(
                    "The active controller denied the request. Grant the nodes' principal Describe"
                            + " on the cluster, or query the active controller itself");
        }
        if (error != ErrorCode.NONE) {
            String message = response.errorMessage();
            throw new UnavailableException(
                    "The active controller did not provide the balancer's report: "
                            + (message == null || message.isEmpty() ? error.message() : message));
        }
        byte[] field = PrivateTag.BALANCER_REPORT.find(response.unknownTaggedFields());
        if (field == null) {
            throw new UnavailableException(
                    "The active controller has no balancer, because it is Apache Kafka or an older"
                            + " Odradek. Running reassignments finish, but no new ones start until"
                            + " a node of this release is the active controller");
        }
        return ReportCompression.decompress(field);
    }
}
