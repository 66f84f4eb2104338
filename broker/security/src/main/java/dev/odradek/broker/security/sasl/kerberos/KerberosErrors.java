package dev.odradek.broker.security.sasl.kerberos;

import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Describes Kerberos failures and how to fix them. The JDK does not export its Kerberos
/// exceptions, so they are recognized by package and message. Error codes: RFC 4120 section 7.5.9.
final class KerberosErrors {
    private static final String JDK_KERBEROS_PACKAGE = "sun.security.krb5.";
    private static final Pattern CODE = Pattern.compile("\\((\\d+)\\)");
    private static final String WRONG_KEY = "Checksum failed";

    private static final String KDC_KEY_MISMATCH_ADVICE =
            ": the KDC has a different key for this principal; regenerate the keytab with ktadd";

    private static final String TICKET_KEY_MISMATCH_ADVICE =
            ": the ticket was issued for a key that is not in the keytab; regenerate the keytab"
                    + " with ktadd, and obtain new tickets";

    private static final int CLIENT_UNKNOWN = 6;
    private static final int SERVER_UNKNOWN = 7;
    private static final int PREAUTHENTICATION_FAILED = 24;
    private static final int TICKET_EXPIRED = 32;
    private static final int CLOCK_SKEW = 37;
    private static final int NO_KEY = 400;

    private KerberosErrors() {}

    /// Describes a failure of this node's own login, or of its service ticket for another node.
    static String describeLoginFailure(Throwable failure) {
        Throwable origin = origin(failure);
        if (isNetworkFailure(origin)) {
            return "no KDC is reachable ("
                    + origin.getClass().getSimpleName()
                    + "): start it, or correct its address in "
                    + KerberosConfig.file();
        }
        String text = String.valueOf(origin.getMessage()).trim();
        String advice =
                switch (code(origin)) {
                    case CLIENT_UNKNOWN ->
                            ": correct the principal option, or add the principal with kadmin";
                    case SERVER_UNKNOWN ->
                            ": add that principal with kadmin, or correct"
                                    + " sasl.kerberos.service.name and the host name that the"
                                    + " other node advertises";
                    case PREAUTHENTICATION_FAILED -> KDC_KEY_MISMATCH_ADVICE;
                    case CLOCK_SKEW -> ": synchronize the clocks of this machine and the KDC";
                    default ->
                            text.equals(WRONG_KEY)
                                    ? KDC_KEY_MISMATCH_ADVICE
                                    : text.startsWith("Cannot locate") || text.startsWith("Illegal")
                                            ? ": correct " + KerberosConfig.file()
                                            : "";
                };
        return text + advice;
    }

    /// Describes a failure to accept a client's ticket.
    static String describeTicketFailure(Throwable failure) {
        Throwable origin = origin(failure);
        String text = String.valueOf(origin.getMessage()).trim();
        return switch (code(origin)) {
            case TICKET_EXPIRED -> text + ": the client needs a new ticket";
            case CLOCK_SKEW -> text + ": synchronize the clocks of the client and this machine";
            case NO_KEY -> text + TICKET_KEY_MISMATCH_ADVICE;
            default -> text.equals(WRONG_KEY) ? text + TICKET_KEY_MISMATCH_ADVICE : text;
        };
    }

    /// Returns the outermost cause that is a Kerberos or network exception, or else the root cause.
    private static Throwable origin(Throwable failure) {
        Throwable last = failure;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            last = each;
            if (each.getClass().getName().startsWith(JDK_KERBEROS_PACKAGE)
                    || isNetworkFailure(each)) {
                break;
            }
        }
        return last;
    }

    private static boolean isNetworkFailure(Throwable failure) {
        return failure instanceof SocketException
                || failure instanceof InterruptedIOException
                || failure instanceof UnknownHostException;
    }

    /// @return the Kerberos error code, or -1 if the exception has no code
    private static int code(Throwable origin) {
        Matcher matcher = CODE.matcher(String.valueOf(origin.getMessage()));
        return origin.getClass().getName().startsWith(JDK_KERBEROS_PACKAGE) && matcher.find()
                ? Integer.parseInt(matcher.group(1))
                : -1;
    }
}
