package dev.odradek.controller.balance;

import dev.odradek.base.logging.BugLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one logger for the balancer's mode, moves, obstacles and bugs.
final class BalancerLog {
    static final Logger LOG = LoggerFactory.getLogger(BalancerLog.class);
    static final BugLog BUGS = new BugLog(LOG);

    private BalancerLog() {}
}
