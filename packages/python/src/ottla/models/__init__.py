"""The results of the control API. They have the fields of the HTTP API, in snake case.

Times are milliseconds since the epoch. The annotations are read at run time, so they must not be strings.
"""

from ._browse import (
    BrowsedHeader,
    BrowsedRecord,
    Content,
    ExportPage,
    PageProgress,
    RecordAddress,
    RecordPage,
    RecordTail,
    SearchMatch,
    SettledRecord,
)
from ._chaos import ChaosFault, ChaosIntensity, ChaosKind, ChaosReport, ChaosStatus, CrashMoment
from ._cluster import BrokerInfo, BrokerStatus, BrokerTraffic, ClusterStatus, PartitionState
from ._configs import ConfigEntry, GroupConfigEntry
from ._delivery import Advice, DeliveryReport
from ._diagnosis import ClientList, ConnectedClient, Event, EventPage
from ._faults import FaultApi, FaultChoices, FaultRule, FaultStatus
from ._groups import Assignment, GroupDetails, GroupMember, GroupOverview, GroupPartition, GroupSummary, StreamsTasks
from ._kerberos import KdcStatus, KerberosFiles, KerberosUser
from ._records import Compression, CopyResult, FailureReason, FilterFailures, Partitioner, RecordPosition
from ._schemas import (
    CompatibilityLevel,
    RecordSchema,
    RegisteredSchema,
    SchemaCheck,
    SchemaDetails,
    SchemaReference,
    SchemaType,
    SubjectSummary,
    SubjectVersion,
)
from ._security import (
    Acl,
    AclDecision,
    AclOperation,
    AclPermission,
    ClientQuota,
    PatternType,
    ResourceType,
    ScramCredential,
    ScramMechanism,
    ScramUser,
)
from ._snapshots import ExportedSnapshot, Snapshot
from ._topics import PartitionDetails, TopicDetails, TopicStatistics, TopicSummary, TrimmedPartition
from ._transactions import OpenTransaction, TransactionPartition

__all__ = [
    "Acl",
    "AclDecision",
    "AclOperation",
    "AclPermission",
    "Advice",
    "Assignment",
    "BrokerInfo",
    "BrokerStatus",
    "BrokerTraffic",
    "BrowsedHeader",
    "BrowsedRecord",
    "ChaosFault",
    "ChaosIntensity",
    "ChaosKind",
    "ChaosReport",
    "ChaosStatus",
    "ClientList",
    "ClientQuota",
    "ClusterStatus",
    "CompatibilityLevel",
    "Compression",
    "ConfigEntry",
    "ConnectedClient",
    "Content",
    "CopyResult",
    "CrashMoment",
    "DeliveryReport",
    "Event",
    "EventPage",
    "ExportPage",
    "ExportedSnapshot",
    "FailureReason",
    "FaultApi",
    "FaultChoices",
    "FaultRule",
    "FaultStatus",
    "FilterFailures",
    "GroupConfigEntry",
    "GroupDetails",
    "GroupMember",
    "GroupOverview",
    "GroupPartition",
    "GroupSummary",
    "KdcStatus",
    "KerberosFiles",
    "KerberosUser",
    "OpenTransaction",
    "PageProgress",
    "PartitionDetails",
    "PartitionState",
    "Partitioner",
    "PatternType",
    "RecordAddress",
    "RecordPage",
    "RecordPosition",
    "RecordSchema",
    "RecordTail",
    "RegisteredSchema",
    "ResourceType",
    "SchemaCheck",
    "SchemaDetails",
    "SchemaReference",
    "SchemaType",
    "ScramCredential",
    "ScramMechanism",
    "ScramUser",
    "SearchMatch",
    "SettledRecord",
    "Snapshot",
    "StreamsTasks",
    "SubjectSummary",
    "SubjectVersion",
    "TopicDetails",
    "TopicStatistics",
    "TopicSummary",
    "TransactionPartition",
    "TrimmedPartition",
]
