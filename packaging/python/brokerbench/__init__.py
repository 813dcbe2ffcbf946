"""A Kafka-compatible cluster for tests. Use the pytest fixture `kafka`, or `start_cluster`."""

from ._cluster import Cluster, Faults, start_cluster
from ._errors import BrokerbenchWarning, ClusterError, WaitTimeoutError
from ._options import ClusterOptions, Fault, Schema, Topic
from ._results import FaultStatus, Finding, Member, Record, RecordMetadata, SecuredListener, TopicPartition

__all__ = [
    "BrokerbenchWarning",
    "Cluster",
    "ClusterError",
    "ClusterOptions",
    "Fault",
    "FaultStatus",
    "Faults",
    "Finding",
    "Member",
    "Record",
    "RecordMetadata",
    "Schema",
    "SecuredListener",
    "Topic",
    "TopicPartition",
    "WaitTimeoutError",
    "start_cluster",
]
