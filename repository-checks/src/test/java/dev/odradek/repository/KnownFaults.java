package dev.odradek.repository;

import java.util.List;

/// Faults that brokers had in production, with the tests that would find them here. [FaultsTest]
/// generates `sim/faults.md` from this list.
final class KnownFaults {
    record Section(String title, List<Fault> faults) {}

    /// @param tests as `Class.method`, in any module
    /// @param whyImpossible empty unless the design rules the fault out
    record Fault(int number, String description, List<String> tests, String whyImpossible) {}

    static final List<Section> SECTIONS =
            List.of(
                    section(
                            "Replication and truncation",
                            tested(
                                    1,
                                    "KIP-101: truncation to the high watermark loses or forks committed records",
                                    "Kip595Test.leaderReturnsDivergingEpoch",
                                    "ReplicationTest.reconcilesDivergedLogsByLeaderEpoch"),
                            tested(
                                    2,
                                    "KAFKA-6361, KIP-279: a leader that does not know the follower's epoch",
                                    "LeaderEpochsTest.epochEndsAtStartOfNextEpoch",
                                    "ReplicationTest.reconcilesDivergedLogsByLeaderEpoch"),
                            tested(
                                    3,
                                    "KAFKA-7164: a follower that misses an epoch change does not truncate",
                                    "PowerCutTest.truncatedRecordsDoNotReappearAfterNewerOnes",
                                    "ReplicationTest.reconcilesDivergedLogsByLeaderEpoch"),
                            tested(
                                    4,
                                    "KAFKA-7395, KIP-320: reads that are not fenced by the leader's epoch",
                                    "PartitionTest.validatesClientLeaderEpoch"),
                            tested(
                                    5,
                                    "KAFKA-9338: an incremental fetch session forgets the epoch",
                                    "QuietPartitionsTest.fencesStaleLeaderEpoch"),
                            tested(
                                    6,
                                    "KAFKA-7128: a follower joins the ISR before it has reached the"
                                            + " epoch's start",
                                    "FollowersTest.followerJoinsIsrOnlyAfterReachingEpochStartOffset"),
                            tested(
                                    7,
                                    "KAFKA-13916, KIP-841, KIP-903: fenced or restarted replicas in the ISR",
                                    "TopicControlTest.usesFencedBrokersOnlyAsLastResortAndNeverAsLeaders",
                                    "FollowersTest.fencedFollowerNeitherJoinsIsrNorBlocksCommit",
                                    "InSyncReplicasTest.rejectsReplicaWithStaleBrokerEpoch"),
                            tested(
                                    8,
                                    "KIP-966: the last in-sync replica comes back empty and leads",
                                    "ControllerTest.fencedLastReplicaJoinsElrAndLeadsAfterUnfencing",
                                    "FollowersTest.doesNotCommitBelowMinIsrEvenIfReplicated"),
                            tested(
                                    9,
                                    "KAFKA-14704: the leader's high watermark is taken before the"
                                            + " divergence is seen",
                                    "ReplicationTest.reconcilesDivergedLogsByLeaderEpoch"),
                            tested(
                                    10,
                                    "KAFKA-13091, KAFKA-15021: the high watermark does not move when the"
                                            + " ISR shrinks",
                                    "FollowersTest.commitsImmediatelyWhenControllerRemovesFencedFollower"),
                            tested(
                                    11,
                                    "KAFKA-9491, KAFKA-12153: a full truncation moves some of the offsets only",
                                    "LogScheduleTest.recoveredStateMatchesModel",
                                    "LogLifecycleTest.followerTruncatesFullyToLeaderStartOffset"),
                            tested(
                                    12,
                                    "KAFKA-5634: a segment that is not replicated yet is deleted",
                                    "RetentionTest.keepsSegmentsThatExtendPastHighWatermark",
                                    "LogLifecycleTest.retentionKeepsRecordsAboveHighWatermark"),
                            tested(
                                    13,
                                    "KAFKA-1647, KAFKA-769: the checkpointed high watermark is lost in a crash",
                                    "LogScheduleTest.recoveredStateMatchesModel"),
                            tested(
                                    14,
                                    "KAFKA-12460, KAFKA-12619: a quorum truncates below its high"
                                            + " watermark, or shows one too early",
                                    "RaftPaperTest.commitsOldEpochRecordsOnlyWithCurrentEpochRecord",
                                    "RandomScheduleTest.threeVotersStaySafeAndRecover"),
                            tested(
                                    15,
                                    "KAFKA-14077, KIP-853: a reformatted voter votes as the old one;"
                                            + " KAFKA-20740: two voter changes at once when one times out",
                                    "Kip853Test.rejectsVoteRequestWithWrongVoterKey",
                                    "Kip853Test.fetchFromReformattedVoterDoesNotAdvanceHighWatermark",
                                    "ReconfigurationTest.timedOutUncommittedChangeBlocksNextChange"),
                            tested(
                                    16,
                                    "KAFKA-16541, KAFKA-16424: checkpoint files that are not durable, or"
                                            + " outlive their partition",
                                    "LogScheduleTest.recoveredStateMatchesModel",
                                    "PowerCutTest.recreatedLogInheritsNoCheckpoints",
                                    "LogMoveTest.moveRemovesLogFromSourceCheckpoints"),
                            tested(
                                    17,
                                    "KAFKA-3968, KAFKA-10101, KAFKA-9892, KAFKA-20979: names, recovered"
                                            + " records, snapshots, indexes that are not flushed",
                                    "LogScheduleTest.recoveredStateMatchesModel",
                                    "PowerCutTest.cleanShutdownSurvivesPowerLoss",
                                    "PowerCutTest.flushedNewLogKeepsRecordsAndTopicId"),
                            tested(
                                    18,
                                    "KAFKA-10471, Redpanda #9711: a crash is taken for a clean stop, a"
                                            + " truncated segment for a flushed one",
                                    "CrashRecoveryTest.cleanMarkerIsDeletedBeforeAnythingIsWritten",
                                    "LogScheduleTest.recoveredStateMatchesModel"),
                            tested(
                                    19,
                                    "KAFKA-10778: appends go on after a write error; PostgreSQL's fsync"
                                            + " of 2018: a failed write-back that is never reported",
                                    "DiskFailureTest.fullDiskLeavesNoPartialBatchAndRecoversWhenSpaceIsFreed",
                                    "DiskFailureTest.rejectsAppendsUntilPartialTailIsTruncated",
                                    "DiskFailureTest.rejectsAppendsAfterFailedFlush",
                                    "PowerCutTest.flushKeepsFailingAfterFailedFlush",
                                    "FailedWriteBackTest.flushedDataSurvivesPowerLoss"),
                            tested(
                                    20,
                                    "KAFKA-13070, KAFKA-13315: the order of shutdown steps makes the"
                                            + " shutdown unclean",
                                    "LogScheduleTest.recoveredStateMatchesModel"),
                            tested(
                                    21,
                                    "KAFKA-12520, KAFKA-5829: recovery reads every segment",
                                    "PageCacheTrustTest.trustsSealedSegments"),
                            tested(
                                    22,
                                    "KAFKA-16234: a partition of a failed directory is created again"
                                            + " elsewhere, empty",
                                    "DirectoryFailureTest.doesNotRecreateLogThatMayBeInOfflineDirectory",
                                    "FailedDirectoryTest.healthyDirectoryKeepsServingAndRestartRestoresFailedOne",
                                    "LogMoveTest.sourceFailureKeepsFutureLogUntilRestart"),
                            tested(
                                    23,
                                    "KAFKA-4384: a corrupt batch from the leader stops the fetcher",
                                    "LogLifecycleTest.followerAppendsCompleteBatchesAndRejectsCorruptOnes",
                                    "ReplicationTest.skipsCorruptBatchWithoutBlockingOtherPartitions"),
                            tested(
                                    24,
                                    "CVE-2018-1288: a client that fetches as a replica interferes with"
                                            + " replication",
                                    "ReplicationTest.rejectsFetchFromImpersonatedReplica",
                                    "FollowersTest.rejectsFetchFromNonReplica"),
                            tested(
                                    25,
                                    "Redpanda #5090, #17260, #15112, #29849: a leader without its data, a"
                                            + " default epoch, wrong ends of epochs, an index not truncated with its"
                                            + " log",
                                    "LogScheduleTest.recoveredStateMatchesModel",
                                    "LeaderEpochsTest.batchEpochOverridesCachedEntries",
                                    "LogLifecycleTest.emptyEpochDoesNotAffectEarlierEpochs",
                                    "ReplicaApplierTest.doesNotLeadWithMetadataOfPreviousBrokerEpoch"),
                            tested(
                                    26,
                                    "Jepsen on NATS: bit rot or a truncated file on a minority spreads to"
                                            + " all replicas",
                                    "CrashRecoveryTest.truncatesLastBatchAfterAnyByteFlip",
                                    "CrashRecoveryTest.gapAfterSegmentEndsLogUnlessCompacted",
                                    "ReplicationTest.skipsCorruptBatchWithoutBlockingOtherPartitions")),
                    section(
                            "Idempotence and transactions",
                            tested(
                                    27,
                                    "KIP-890, KAFKA-14402, KIP-447: a late produce or marker lands in the"
                                            + " next transaction, offsets are read before their transaction has"
                                            + " ended",
                                    "TransactionsTest.transactionV2MarkerRequiresHigherEpoch",
                                    "ProducerStatesTest.transactionRequiresMatchingVerificationGuard",
                                    "ProducerStatesTest.verificationRejectsFencedProducer",
                                    "TransactionalProduceTest.rejectsAppendIfTransactionEndsDuringVerification",
                                    "InterruptedTransactionsTest.forgottenTransactionIsNotCommittedWithTheNextOne",
                                    "ProducersAgreeWithKafkaTest.appendResultsAndProducerStateMatchKafka"),
                            tested(
                                    28,
                                    "KAFKA-18660, KAFKA-19367, KAFKA-9666: producer epochs that overflow,"
                                            + " or rise though the log rejected the write",
                                    "TransactionCoordinatorShardTest.endTxnAtLastEpochAssignsNewProducerId",
                                    "TransactionCoordinatorShardTest.endTxnAtLastEpochCanBeRetried",
                                    "TransactionCoordinatorShardTest.revertsEpochBumpWhenAppendFails",
                                    "TransitionsAgreeWithKafkaTest.recordsMatchKafka"),
                            impossible(
                                    29,
                                    "KAFKA-15653: a callback uses another thread's buffers",
                                    "no buffer is bound to a thread: a request's frame is held until its"
                                            + " response"),
                            tested(
                                    30,
                                    "KAFKA-7190, KAFKA-6003, KAFKA-7298, KIP-360: producer state against"
                                            + " retention and truncation",
                                    "LogScheduleTest.recoveredStateMatchesModel",
                                    "ProducerStatesTest.unknownProducerMayStartAtAnySequence",
                                    "ProducersAgreeWithKafkaTest.appendResultsAndProducerStateMatchKafka"),
                            tested(
                                    31,
                                    "KAFKA-9144: producers with a recent marker expire",
                                    "LogLifecycleTest.expiresIdleProducers",
                                    "ProducersAgreeWithKafkaTest.appendResultsAndProducerStateMatchKafka"),
                            tested(
                                    32,
                                    "KAFKA-14920, KAFKA-7692, KAFKA-6683: sequences that wrap, state that"
                                            + " moves before the append has succeeded",
                                    "ProducerStatesTest.sequenceWrapsAfterMaxValue",
                                    "TransactionalProduceTest.preservesRequestOrderDuringVerification",
                                    "TransactionalProduceTest.rejectsBatchThatFollowsRejectedFirstBatch",
                                    "DiskFailureTest.failedAppendLeavesProducerStateUnchanged",
                                    "ProducersAgreeWithKafkaTest.appendResultsAndProducerStateMatchKafka"),
                            tested(
                                    33,
                                    "KAFKA-16352, KAFKA-10080: a transaction is completed twice, or never",
                                    "TransactionCoordinatorShardTest.completesOnceDespiteDuplicateMarkerResponses",
                                    "TransactionCoordinatorShardTest.retriesCompletionAfterFailedAppend",
                                    "TransactionCoordinatorTest.completesTransactionAfterCoordinatorFailover"),
                            tested(
                                    34,
                                    "KAFKA-7866, KAFKA-8803: the last stable offset ahead of the index;"
                                            + " durations by the wall clock",
                                    "TransactionCoordinatorShardTest.abortsTimedOutTransactionAndFencesProducer",
                                    "TransactionsTest.readCommittedReturnsAbortedTransactions",
                                    "LogScheduleTest.recoveredStateMatchesModel",
                                    "ProducersAgreeWithKafkaTest.appendResultsAndProducerStateMatchKafka"),
                            tested(
                                    35,
                                    "KAFKA-8335, KAFKA-5490, KAFKA-4529, KAFKA-9133: the cleaner against"
                                            + " producers, markers and the log's start",
                                    "CleanerTest.retainsEmptyLastBatchOfActiveProducer",
                                    "CleanerTest.retainsTombstoneUntilDeleteHorizon",
                                    "CleanerTest.truncationLowersCleanerCheckpoint",
                                    "CleanerOracleTest.producesSameFilesAsKafka",
                                    "LogScheduleTest.recoveredStateMatchesModel"),
                            tested(
                                    36,
                                    "Redpanda #3038, AutoMQ #437: a duplicate gets another offset in the"
                                            + " response, producer state does not move",
                                    "ProducerStatesTest.detectsDuplicatesOfLastTenBatches",
                                    "PartitionLogTest.duplicateBatchReturnsOriginalOffsets",
                                    "ProducersAgreeWithKafkaTest.appendResultsAndProducerStateMatchKafka",
                                    "LogMoveTest.movePreservesRecentProducerBatches",
                                    "LogMoveTest.movePreservesOpenTransaction"),
                            tested(
                                    37,
                                    "KAFKA-19012 (CVE-2026-35554): a buffer goes back to its pool while"
                                            + " it is being sent",
                                    "FileResponsesTest.assertEverythingIsReleased",
                                    "FileResponsesTest.disconnectDuringResponseReleasesRecords")),
                    section(
                            "Groups, sessions, metadata",
                            tested(
                                    38,
                                    "KAFKA-8069, KAFKA-12890, KIP-345, KAFKA-4175: offsets expire early,"
                                            + " rebalances hang, static members are duplicated, threads of one"
                                            + " process have the same standby task",
                                    "CommittedOffsetsTest.offsetsExpireFromTimeGroupBecameEmpty",
                                    "ClassicGroupTest.removesMemberThatNeverSyncs",
                                    "ClassicGroupTest.staticMemberRejoinsWithoutRebalance",
                                    "StreamsGroupScheduleTest.invariantsHoldUnderRandomSchedules"),
                            tested(
                                    39,
                                    "clients that never reuse sessions use up the fetch sessions",
                                    "FetchSessionsTest.createsNoSessionWithoutCacheSlots",
                                    "FetchSessionsTest.evictsLeastRecentlyUsedSessionFirst"),
                            tested(
                                    40,
                                    "KAFKA-13698, KAFKA-3396, CVE-2026-41115: checks against the wrong"
                                            + " name or operation",
                                    "StandardAuthorizerAgreesWithKafkaTest.everyDecisionMatchesKafka",
                                    "PermissionsPageTest.pageIsUpToDate",
                                    "AuthorizationIT.deniedRequestsGetSameResponsesAsFromKafka"),
                            tested(
                                    41,
                                    "KAFKA-16570: a successful response has UNKNOWN_SERVER_ERROR",
                                    "DataPathHandlersTest.mapsInvalidInputToKafkaErrorCodes")),
                    section(
                            "Limits",
                            tested(
                                    42,
                                    "KAFKA-4451, KAFKA-5413, KAFKA-6264: offsets that do not fit a segment",
                                    "LogLifecycleTest.rollsSegmentBeforeRelativeOffsetOverflows"),
                            tested(
                                    43,
                                    "KAFKA-14991, KIP-937: timestamps from the future block retention",
                                    "BatchValidatorTest.reportsEachRecordWithOutOfRangeTimestamp"),
                            tested(
                                    44,
                                    "KAFKA-6927, KIP-283: conversion loads all records into memory",
                                    "UpConversionTest.neverHoldsDecompressedMessage",
                                    "ClusterSimulationTest.oldClientsProduceAndConsume"),
                            tested(
                                    45,
                                    "KAFKA-99 and others: huge or corrupt requests crash the broker",
                                    "BadFramesTest.doesNotAllocateDeclaredSizeBeforeBytesArrive",
                                    "BadFramesTest.rejectsFrameOfEmptyTagsCheaply",
                                    "HostileCompressionTest.rejectsZstdBombAtLimit")),
                    section(
                            "Share groups",
                            tested(
                                    46,
                                    "KAFKA-18494, KAFKA-18084, KAFKA-17796, KAFKA-19972: records skipped"
                                            + " by a new leader, handed out before their release is kept, held"
                                            + " forever, or delivered forever; leaders that are not fenced;"
                                            + " dead-letter records that are lost, or written for accepted records",
                                    "InFlightRecordsAgreeWithKafkaTest.matchesKafkaForRandomEventSequences",
                                    "ShareGroupScheduleTest.invariantsHoldForRandomSchedules"),
                            tested(
                                    47,
                                    "KAFKA-20742, and other faults of Kafka 4.3: records skipped in an"
                                            + " added partition or before the first acknowledgement; a stall after"
                                            + " records in flight are deleted, or after a group is created again;"
                                            + " settled records delivered again after a late write or reset",
                                    "ShareStateInitializationTest.addedPartitionStartsAtZeroAlsoAfterFailureAndFailover",
                                    "ShareFetchServiceTest.storesStartOffsetBeforeFirstDelivery",
                                    "InFlightRecordsTest.continuesAtLogStartWhateverStateItFallsIn",
                                    "ShareStateInitializationTest.newGroupOvertakesEpochOfDeletedGroup",
                                    "ShareCoordinatorShardTest.ignoresDuplicateResetAfterProgress")),
                    section(
                            "Slow disks and peers",
                            tested(
                                    48,
                                    "earlier releases of Odradek: a slow or stalled log directory, or a"
                                            + " slow follower, blocks event loops, workers, metadata or request"
                                            + " memory that others need; a stalled directory keeps its partitions,"
                                            + " or takes the last replica offline",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress")),
                    section(
                            "Older nodes",
                            tested(
                                    49,
                                    "earlier releases of Odradek: a request or record that a node of an"
                                            + " older Kafka release cannot take; a level finalized while such a"
                                            + " node runs",
                                    "OlderPeerFieldsTest.everyFieldThatSomeReleaseLacksIsDeclared",
                                    "MetadataRecordLevelsTest.everyReleaseReadsTheRecordsOfItsLevels",
                                    "LevelCheckingCodecTest.everyReleaseReadsTheRecordsOfItsLevels")),
                    section(
                            "Tiered storage",
                            tested(
                                    50,
                                    "KAFKA-20732, KAFKA-17062: records are deleted locally before"
                                            + " their copy is complete and durable, or expire although no"
                                            + " retention limit covers them",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress"),
                            tested(
                                    51,
                                    "KIP-405, KAFKA-15241: a follower that starts from the remote"
                                            + " tier has other epochs or producers than its leader; a new"
                                            + " leader does not copy the records after an unclean election",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress"),
                            tested(
                                    52,
                                    "Redpanda #7819, KAFKA-17552, KAFKA-19462, KAFKA-19763: remote"
                                            + " reads expose aborted records, miss timestamps, exceed the"
                                            + " fetch limit or exhaust memory",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress"),
                            tested(
                                    53,
                                    "Redpanda #8331, KAFKA-16711: a slow store delays local records"
                                            + " or a shutdown; copying or local retention stops for good",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress"),
                            tested(
                                    54,
                                    "KAFKA-17428, AutoMQ #806: objects remain after a failed copy,"
                                            + " a failed deletion or the deletion of their topic",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress")),
                    section(
                            "Monitoring",
                            tested(
                                    55,
                                    "earlier releases of Odradek: lag in time counts records that"
                                            + " no consumer receives; one unresponsive broker delays every"
                                            + " scrape",
                                    "ConsumerLagsScheduleTest.reportsOnlyTrueLag")),
                    section(
                            "Balancing",
                            tested(
                                    56,
                                    "Cruise Control #1590, Redpanda #29241: a move fills a log directory, costs a partition a copy or a rack, or copies too fast",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress"),
                            tested(
                                    57,
                                    "Redpanda #26282, Strimzi #13063: a balancer acts although it is off, or against the operator's requests",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress"),
                            tested(
                                    58,
                                    "Redpanda #5894: live brokers are taken for dead, frozen or slow",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress"),
                            tested(
                                    59,
                                    "Redpanda #15270, Cruise Control #1279: moves never end, or a fault is neither repaired nor reported",
                                    "ClusterSimulationTest.everySeedKeepsInvariantsAndMakesProgress")),
                    section(
                            "Kafka's fixes since 3.3: replication",
                            tested(
                                    60,
                                    "KAFKA-18723: a log is truncated and rewritten under a fetch response, and the follower appends the new batches",
                                    "FileResponsesTest.responseStaysIncompleteIfLogIsTruncatedWhileClientPauses",
                                    "ReplicaFetcherTest.dropsBatchesThatReplacedTheLeadersDuringTheResponse",
                                    "FailoverTest.replacesLeaderThatSendsBatchesOfImpossibleEpoch"),
                            tested(
                                    61,
                                    "KAFKA-18991: a divergence reported in an earlier leader epoch truncates committed records",
                                    "ReplicaFetcherTest.ignoresDivergenceOfEarlierEpoch"),
                            tested(
                                    62,
                                    "KAFKA-15510: an empty response erases the follower's last fetched epoch",
                                    "ReplicaFetcherTest.responseWithoutRecordsKeepsLastFetchedEpoch"),
                            tested(
                                    63,
                                    "KAFKA-15221: a restarted follower joins the ISR on a fetch of its previous process",
                                    "FollowersTest.restartedFollowerDoesNotJoinIsrOnFetchOfItsPreviousProcess",
                                    "FollowersTest.rejectsDelayedFetchOfPreviousProcessBeforeMetadataShowsRestart"),
                            tested(
                                    64,
                                    "KAFKA-16540: replicas stay in the ELR after a lower `min.insync.replicas` lets the leader commit without them",
                                    "EligibleLeadersTest.clearsElrWhenLowerMinIsrLetsLeaderCommitAlone",
                                    "EligibleLeadersTest.lowerClusterMinIsrClearsElrOnlyForTopicsWithoutOverride"),
                            tested(
                                    65,
                                    "KAFKA-19522: the last known leader is elected while it is fenced",
                                    "EligibleLeadersTest.doesNotElectLastKnownLeaderWhileItIsFenced"),
                            tested(
                                    66,
                                    "KAFKA-14154: a deposed controller judges an ISR change by its stale state",
                                    "InSyncReplicasTest.returnsNotControllerToLeaderWithNewerPartitionState"),
                            tested(
                                    67,
                                    "KAFKA-15665: a reassignment drops an in-sync replica while a target replica lags",
                                    "InSyncReplicasTest.reassignmentToFewerReplicasWaitsForLaggingTarget"),
                            tested(
                                    68,
                                    "KAFKA-14296: a broker in controlled shutdown still acts as the leader after it was replaced",
                                    "ReplicaApplierTest.formerLeaderRejectsAppendsInControlledShutdown"),
                            tested(
                                    69,
                                    "KAFKA-17375: a follower rejects a batch that exceeds its `segment.bytes`",
                                    "ReplicationTest.followerAcceptsBatchLargerThanSegment"),
                            tested(
                                    70,
                                    "KAFKA-14616: the old log of a topic that was created again during an outage displaces the new one",
                                    "ReplicaApplierTest.recreatedTopicDoesNotReuseOldLog")),
                    section(
                            "Kafka's fixes since 3.3: the log",
                            tested(
                                    71,
                                    "KAFKA-15375: a directory whose recovery did not finish is marked as cleanly shut down",
                                    "DirectoryFailureTest.shutdownIsNotCleanIfRecoveryDidNotFinish"),
                            tested(
                                    72,
                                    "KAFKA-19221: a shutdown counts as clean although an index failed to close",
                                    "DirectoryFailureTest.shutdownIsNotCleanIfAnIndexCannotBeWritten"),
                            tested(
                                    73,
                                    "KAFKA-15391: the flush of a deleted log takes its directory offline",
                                    "DirectoryFailureTest.pendingFlushOfDeletedLogFailsNoDirectory"),
                            tested(
                                    74,
                                    "KAFKA-19571: a flush that races with the removal of its segment takes the directory offline",
                                    "LogMoveTest.flushOfSourceThatIsPendingAtTheSwapFailsNoDirectory"),
                            tested(
                                    75,
                                    "KAFKA-16814: a crash leaves a log without its topic ID, and the broker cannot start",
                                    "PowerCutTest.unflushedNewLogDoesNotPreventStartup"),
                            tested(
                                    76,
                                    "KAFKA-16157: a topic that is created again gets no log while the old log's directory is offline",
                                    "DirectoryFailureTest.recreatedTopicGetsALogWhileTheDirectoryOfItsPredecessorIsOffline"),
                            tested(
                                    77,
                                    "KAFKA-16297: a directory fails during a replica move, and the controller keeps the wrong one",
                                    "LogMoveTest.destinationFailureLeavesLogInSource",
                                    "LogMoveTest.sourceFailureKeepsFutureLogUntilRestart"),
                            tested(
                                    78,
                                    "KAFKA-16082: an empty log is created beside the future log of a replica whose source has failed",
                                    "LogMoveTest.sourceFailureKeepsFutureLogUntilRestart"),
                            tested(
                                    79,
                                    "KAFKA-15591: a producer's second batch overtakes the first on a new partition, and the first is lost",
                                    "DataPathHandlersTest.secondBatchDoesNotOvertakeFirstThatArrivedBeforeThePartitionWasCreated"),
                            tested(
                                    80,
                                    "KAFKA-20609: a future timestamp keeps a copied segment on the local disk",
                                    "LocalRetentionTest.agesASegmentWithAFutureTimestampByItsLastWriteButDoesNotExpireIt")),
                    section(
                            "Kafka's fixes since 3.3: compaction",
                            tested(
                                    81,
                                    "KAFKA-14055: a record with the key of a transaction marker removes that marker",
                                    "CleanerTest.recordWithTheKeyOfAMarkerDoesNotSupersedeIt"),
                            tested(
                                    82,
                                    "KAFKA-17076: the last batch is removed, so a new replica ends at a lower offset",
                                    "CleanerTest.copyOfLogReachesEndOffsetAfterLastRecordIsRemoved"),
                            tested(
                                    83,
                                    "KAFKA-16709, KAFKA-19458: cleaning stays paused after a replica move that saw a new leader epoch or destination",
                                    "LogMoveTest.cleaningResumesAfterRepeatedAndRedirectedMove"),
                            tested(
                                    84,
                                    "KAFKA-19862: a coordinator that loads during compaction misses the release of a partition or task",
                                    "ConsumerGroupTest.compactionDuringLoadGivesNoPartitionASecondOwner",
                                    "StreamsGroupTest.compactionDuringLoadGivesNoTaskASecondOwner"),
                            tested(
                                    85,
                                    "KAFKA-20254: offsets fail to load once compaction leaves them before their streams group",
                                    "StreamsGroupTest.loadsOffsetsThatCompactionLeftBeforeTheRecordsOfTheGroup"),
                            tested(
                                    86,
                                    "KAFKA-14505: a marker restores an offset that a later commit has superseded, and that compaction removes",
                                    "TransactionalOffsetsTest.markerDoesNotReplaceLaterPlainCommit")),
                    section(
                            "Kafka's fixes since 3.3: the metadata quorum",
                            tested(
                                    87,
                                    "KAFKA-15489: a leader that has lost its majority keeps leading",
                                    "Kip595Test.leaderResignsWithoutFetchesFromMajority"),
                            tested(
                                    88,
                                    "KAFKA-16530: a leader that removes itself counts its own log toward a commit",
                                    "Kip853Test.removedLeaderDoesNotCountItsOwnLog"),
                            tested(
                                    89,
                                    "KAFKA-16531: a leader that removes itself counts itself as a live voter",
                                    "Kip853Test.removedLeaderResignsWithoutFetchesFromMajorityOfRemainingVoters"),
                            tested(
                                    90,
                                    "KAFKA-17332: a controller becomes a voter with records that it has not flushed",
                                    "Kip853Test.observingControllerFlushesBeforeItsNextFetch"),
                            tested(
                                    91,
                                    "KAFKA-17333: a restarted leader activates its controller before the log is replayed",
                                    "Kip595Test.restartedLeaderDoesNotAnnounceItsFormerLeadership"),
                            tested(
                                    92,
                                    "KAFKA-15345: the leader of an empty log is announced before its epoch is committed",
                                    "MetadataQuorumTest.singleVoterLeadsImmediatelyAndAppendsVoters"),
                            tested(
                                    93,
                                    "KAFKA-15312: a snapshot is renamed before it is flushed, and is empty after a power loss",
                                    "QuorumSimulationTest.keepsInvariantsAndMakesProgress"),
                            tested(
                                    94,
                                    "KAFKA-14618: a snapshot is named one offset too low",
                                    "ControllerTest.writesSnapshotAfterMaxBytes"),
                            tested(
                                    95,
                                    "KAFKA-17713, KAFKA-14619: a snapshot ends within a batch",
                                    "MetadataPublisherTest.writesNoSnapshotWhereATransactionBeginsWithinABatch",
                                    "MetadataQuorumTest.rejectsSnapshotThatEndsWithinBatch"),
                            tested(
                                    96,
                                    "KAFKA-14240: a node starts although no snapshot covers the records before its log",
                                    "KafkaDirectoryTest.rejectsLogWhoseStartIsNotCoveredBySnapshot"),
                            tested(
                                    97,
                                    "KAFKA-14104: metadata is replayed without a CRC check",
                                    "KafkaFilesTest.rejectsSnapshotWithChangedRecord",
                                    "DamagedMetadataLogTest.controllerRefusesAnyFlippedByteAndRemovesNothing"),
                            tested(
                                    98,
                                    "KAFKA-14894: deleted topics survive the loading of a newer snapshot",
                                    "KafkaImageOracleTest.snapshotReplacesPreviousImage"),
                            tested(
                                    99,
                                    "KAFKA-14857: a starting broker acts on metadata before it has caught up",
                                    "MetadataPublisherTest.mergesBatchesCommittedBeforeStartupIntoOneImage")),
                    section(
                            "Kafka's fixes since 3.3: transactions and coordinators",
                            tested(
                                    100,
                                    "KAFKA-14884: a transaction is aborted between the verification and the append",
                                    "TransactionalProduceTest.rejectsAppendIfTransactionEndsDuringVerification"),
                            tested(
                                    101,
                                    "KAFKA-14904: a pending change fails the verification of a first batch, so the second overtakes it",
                                    "TransactionCoordinatorShardTest.verificationSucceedsWhileAnotherPartitionIsBeingAdded"),
                            tested(
                                    102,
                                    "KAFKA-15449: offsets are committed for a transaction that does not include them",
                                    "TransactionMarkersTest.verifiesTransactionBeforeCommittingOffsets"),
                            tested(
                                    103,
                                    "KAFKA-18202: with transaction version 2, an unknown producer starts after sequence 0",
                                    "ProducerStatesTest.unknownProducerOfTransactionV2MustStartAtSequenceZero"),
                            tested(
                                    104,
                                    "KAFKA-18575: a marker races with the verification of the next transaction",
                                    "BlockedWriteTest.keepsAVerificationThatBeganWhileTheLastMarkerWasWritten"),
                            tested(
                                    105,
                                    "KAFKA-19446: a late marker ends the producer's next transaction",
                                    "TransactionMarkersTest.fencesStaleCoordinatorAndProducerEpochs"),
                            tested(
                                    106,
                                    "KAFKA-19999: a repeated marker is rejected, so its transaction never completes",
                                    "TransactionsTest.transactionV2MarkerRequiresHigherEpoch"),
                            tested(
                                    107,
                                    "KAFKA-17507: a marker is acknowledged before its offsets are visible",
                                    "TransactionMarkersTest.offsetsBecomeStableOnceMarkerIsWritten"),
                            tested(
                                    108,
                                    "KAFKA-17877: one failed marker completes a request whose other markers are pending",
                                    "TransactionMarkersTest.failedMarkerOfOffsetsPartitionDoesNotCompleteTheOtherMarkers"),
                            tested(
                                    109,
                                    "KAFKA-18464: an empty abort during a commit fences its own producer",
                                    "TransactionCoordinatorShardTest.emptyAbortDuringCommitNeitherFencesProducerNorChangesOutcome"),
                            tested(
                                    110,
                                    "KAFKA-20090: a timeout at the last producer epoch leaves a transaction open for good",
                                    "TransactionCoordinatorShardTest.producerOfVersionTwoContinuesAfterATimeout"),
                            tested(
                                    111,
                                    "KAFKA-20310: a failover forgets the producer ID that replaces an exhausted one",
                                    "TransactionCoordinatorShardTest.newProducerIdSurvivesFailoversBeforeAndAfterCompletion"),
                            tested(
                                    112,
                                    "KAFKA-18137: a coordinator that resigns while it loads keeps the stale state",
                                    "GroupCoordinatorTest.shardThatWasLoadingAtResignationNeverBecomesActive"),
                            tested(
                                    113,
                                    "KAFKA-16973: a new coordinator acts on loaded records that are not committed",
                                    "TransactionCoordinatorShardTest.sendsNoMarkersAfterFailoverUntilLoadedPrepareIsReplicated"),
                            tested(
                                    114,
                                    "KAFKA-20634: the next leader's high watermark acknowledges a coordinator's truncated records",
                                    "PartitionCoordinatorLogTest.ignoresHighWatermarkOfNextLeader"),
                            tested(
                                    115,
                                    "KAFKA-19163: a group expires with the offsets of an open transaction",
                                    "TransactionalOffsetsTest.groupDoesNotExpireWhileTransactionIsOpen"),
                            tested(
                                    116,
                                    "KAFKA-19154: an offset of a deleted topic skips records of its successor",
                                    "DeletedTopicOffsetsTest.fetchByNameIgnoresOffsetsOfAnEarlierTopic")),
                    section(
                            "Derived state",
                            tested(
                                    117,
                                    "earlier releases of Odradek: a follower's transaction index hides aborted transactions from consumers",
                                    "TransactionsTest.followerIndexesTheSameLastStableOffsetAsItsLeader",
                                    "TransactionsTest.lastStableOffsetBeyondItsMarkerHidesNoAbortedTransaction"),
                            tested(
                                    118,
                                    "earlier releases of Odradek: after a partial write, a coordinator serves state that differs from its log",
                                    "GroupCoordinatorTest.shardServesNoQueuedRequestAfterAPartialWrite")),
                    section(
                            "The request pipeline",
                            tested(
                                    119,
                                    "earlier releases of Odradek: the last requests of a throttled producer are discarded when it disconnects",
                                    "PipelineTest.requestsOfThrottledClientStillStartAfterItDisconnects")),
                    section(
                            "The schema registry",
                            tested(
                                    120,
                                    "Confluent 858: two schemas received one ID",
                                    "SchemaReplayTest.onlyTheNonceTellsTheWinnerFromALoserOfEqualSize",
                                    "RegistryFailoverIT.noIdIsLostOrDuplicated"),
                            tested(
                                    121,
                                    "Confluent 893: IDs restarted after a double failover",
                                    "SchemaReplayTest.highestIdAndSequenceSurviveInTheMarkerAlone",
                                    "RegistryFailoverIT.noIdIsLostOrDuplicated"),
                            tested(
                                    122,
                                    "Confluent 1250: a timed-out write was overlooked",
                                    "SchemaReplayTest.timedOutBatchThatArrivesLateTakesItsId"),
                            tested(
                                    123,
                                    "Confluent 299: an uncompacted topic lost schemas",
                                    "RegistryIT.takesOverOnlyOnceTheTopicIsCompactedAndTheOtherRegistryHasStopped"),
                            tested(
                                    124,
                                    "Confluent 1056: replay crashed after compaction",
                                    "TakeoverTest.replaysRecordsWhosePredecessorsWereCompacted"),
                            tested(
                                    125,
                                    "Confluent 4420: old spellings of keys revived deleted schemas",
                                    "TakeoverTest.deletionCoversOldSpellingsOfAKey"),
                            tested(
                                    126,
                                    "Confluent 437: one node stayed stale silently",
                                    "SubjectsTest.staleBrokerServesHitsButNeverAMiss",
                                    "SchemaReplayTest.reloadsAfterTheCleanerHasOvertakenIt"),
                            tested(
                                    127,
                                    "Confluent 2956: normalized lookups missed stored schemas",
                                    "SubjectsTest.normalizedLookupFindsSchemaThatWasStoredAsSent"),
                            tested(
                                    128,
                                    "Karapace 89: lookups failed after a migration",
                                    "TakeoverTest.findsSchemaThatKarapaceStoredWithSortedKeys"),
                            tested(
                                    129,
                                    "Karapace 1263: format=serialized failed with references",
                                    "SubjectsTest.servesSerializedProtobufWithReferences"),
                            tested(
                                    130,
                                    "Karapace 1273: a bare 404 broke serializers",
                                    "SubjectsTest.errorChangesNothing"),
                            tested(
                                    131,
                                    "Karapace 1329: recursive JSON schemas overflowed the stack",
                                    "JsonSchemaFormatTest.comparesSchemasThatReferToThemselves"),
                            tested(
                                    132,
                                    "Redpanda 17091: compaction revived deleted schemas",
                                    "TakeoverTest.compactionRevivesNoDeletedVersion",
                                    "TakeoverTest.compactionRevivesNoClearedVersion"),
                            tested(
                                    133,
                                    "Apicurio 3203: deduplication ignored the versions of references",
                                    "SubjectsTest.referenceVersionsArePartOfTheIdentityAndOfCompatibility",
                                    "SubjectsTest.referencedVersionCannotBeDeleted"),
                            tested(
                                    134,
                                    "Apicurio 9271: $ref fetched URLs",
                                    "JsonSchemaFormatTest.opensNoConnectionAndNoFile")),
                    section(
                            "ISR changes",
                            tested(
                                    135,
                                    "earlier releases of Odradek: an outdated ISR proposal replaces a newer one, and the ISR stops changing",
                                    "ReplicaScheduleTest.completeFollowersAndNoOthersJoinTheIsr")),
                    section(
                            "Responses in flight",
                            tested(
                                    136,
                                    "earlier releases of Odradek: a late fetch response is appended after a truncation",
                                    "ReplicaScheduleTest.responsesInFlightSurviveFaults"),
                            tested(
                                    137,
                                    "Kafka and earlier releases of Odradek: a partition replicates one fetch size per round trip",
                                    "PipeliningTest.commitsInOneRoundTrip",
                                    "PipeliningTest.onePartitionMovesManyFetchSizesPerRoundTrip")),
                    section(
                            "Mirroring",
                            tested(
                                    138,
                                    "Redpanda #31659: a new producer gets the ID of a copied one, and its first writes are dropped",
                                    "RecordCopierTest.keepsProducerIdsApartWithoutAnAllocator"),
                            tested(
                                    139,
                                    "Redpanda #30785, #30996: the log start overtakes the source's, or never follows it in an idle partition",
                                    "RecordCopierTest.logStartNeverOvertakesTheSource",
                                    "RecordCopierTest.logStartOfIdlePartitionFollows"),
                            tested(
                                    140,
                                    "Redpanda #28417: fetch sizes limit one partition to 2 MiB/s",
                                    "RecordCopierTest.onePartitionCopiesMegabytesPerRoundTrip"),
                            tested(
                                    141,
                                    "Redpanda #30261: a restarted source reports a lower last stable offset",
                                    "RecordCopierTest.waitsForRestartedSourceWithLowerOffsets"),
                            tested(
                                    142,
                                    "Redpanda Connect #3503: a restart rewinds groups that have moved",
                                    "MirrorGroupsTest.aRestartDoesNotRewindAGroupThatHasMoved",
                                    "CommittedOffsetsTest.aLateCommitOfACopierDoesNotRewindTheGroup"),
                            tested(
                                    143,
                                    "KAFKA-12468, KAFKA-12635: group offsets beyond the data, or wrong ones for empty partitions",
                                    "MirrorGroupsTest.commitsNoOffsetBeyondTheCopiedRecords",
                                    "MirrorGroupsTest.keepsTheOffsetsOfEmptyPartitions"),
                            tested(
                                    144,
                                    "Kafka pull request 22248: expired records and recreated topics are skipped silently",
                                    "LogStartSkipTest.continuesAtTheStartOfTheSameTopicAndReportsIt",
                                    "MirrorTopicsTest.haltsIfTheSourceTopicWasRecreated"),
                            tested(
                                    145,
                                    "no known incident: a mirror changes its source or its records, has two writers, or mishandles open transactions at its stop",
                                    "ClusterSimulationTest.mirrorCopiesRecordsAndOffsets")),
                    section(
                            "Changes that cannot be undone",
                            tested(
                                    146,
                                    "KAFKA-20661: the voter set gets addresses at which the voters cannot be reached, and no leader is elected again",
                                    "VoterAddressesTest.keepsInvariantsUnderRandomMistakes")),
                    section(
                            "Isolated leaders",
                            tested(
                                    147,
                                    "Kafka and earlier releases of Odradek: a leader that reaches only its clients keeps them waiting, and acknowledges records that it loses",
                                    "IsolationScheduleTest.clientsLeaveIsolatedLeader")),
                    section(
                            "A lost majority",
                            tested(
                                    148,
                                    "earlier releases of Odradek: the recovery from a lost majority leaves partitions without a leader",
                                    "LostMajorityScheduleTest.survivorEndsWithLeadersAndLosesOnlyWhatThePlanNames")),
                    section(
                            "Shortcuts",
                            tested(
                                    149,
                                    "earlier releases of Odradek: log append times fall, because the clock is read before the lock is taken",
                                    "LogAppendTimeTest.batchThatIsOvertakenAfterItsValidationGetsALaterTime"),
                            tested(
                                    150,
                                    "earlier releases of Odradek: a fetch with a minimum size sleeps through a committed transaction",
                                    "FetchWakeUpTest.markerCountsAsAllThatItMakesReadable",
                                    "FetchWakeUpScheduleTest.fetchRespondsExactlyWhenItHasItsMinimum"),
                            tested(
                                    151,
                                    "earlier releases of Odradek: a request starts while an earlier one of its connection is waiting",
                                    "RequestSequenceTest.requestsSentAheadHaveTheResultsOfSequentialOnes"),
                            tested(
                                    152,
                                    "earlier releases of Odradek: a stalled follower doubles all records of a producer without idempotence",
                                    "PipelineTest.atMostFiveRequestsWithoutProducerIdOverlap"),
                            tested(
                                    153,
                                    "earlier releases of Odradek: one unreplicated commit blocks every read of its coordinator shard",
                                    "ShardReadScheduleTest.readsShowCommittedStateWithoutWaitingForOtherChanges"),
                            tested(
                                    154,
                                    "earlier releases of Odradek: after a controller fails, its successor receives two copies of a forwarded request",
                                    "ActiveControllerTest.sendsOneCopyToTheNewLeader")));

    private KnownFaults() {}

    private static Section section(String title, Fault... faults) {
        return new Section(title, List.of(faults));
    }

    private static Fault tested(int number, String description, String... tests) {
        return new Fault(number, description, List.of(tests), "");
    }

    private static Fault impossible(int number, String description, String reason) {
        return new Fault(number, description, List.of(), reason);
    }
}
