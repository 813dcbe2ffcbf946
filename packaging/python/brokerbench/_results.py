"""What the cluster returns, and its translation from JSON."""

from base64 import b64decode
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal, NamedTuple


@dataclass(frozen=True)
class Record:
    topic: str
    partition: int
    offset: int
    timestamp_ms: int
    key: bytes | None
    value: bytes | None
    headers: list[tuple[str, bytes | None]]
    value_type: str | None = None
    """With `value_schema`: the full name of the Avro type or Protobuf message, or the title of the JSON Schema."""


class RecordMetadata(NamedTuple):
    partition: int
    offset: int


class TopicPartition(NamedTuple):
    topic: str
    partition: int


@dataclass(frozen=True)
class Member:
    member_id: str
    client_id: str
    partitions: list[TopicPartition]


@dataclass(frozen=True)
class Finding:
    """Something that is wrong in the cluster or in a client. The id is stable, but the three texts may change."""

    id: str
    level: Literal["problem", "risk", "hint"]
    clients: list[str]
    groups: list[str]
    topics: list[str]
    error: str | None
    """The name of the Kafka error that the clients received, if the finding is about one."""
    sentence: str
    evidence: str
    cure: str


@dataclass(frozen=True)
class FaultStatus:
    id: int
    sentence: str
    hits: int | None
    """The number of affected requests. None for a fault that is a state, such as a pause."""
    ended_by: Literal["time", "count", "removal"] | None
    """None while the fault is active."""
    warning: str | None
    """Set if no known client matched the fault when it was added, until its first hit."""


@dataclass(frozen=True)
class SecuredListener:
    bootstrap: str
    client_folder: Path
    """Contains the CA certificate, and client settings with credentials."""


def parse_record(json: Any) -> Record:
    return Record(
        topic=json["topic"],
        partition=json["partition"],
        offset=json["offset"],
        timestamp_ms=json["timestampMs"],
        key=_decode(json["key"]),
        value=_decode(json["value"]),
        headers=[(header["key"], _decode(header["value"])) for header in json["headers"]],
        value_type=json.get("valueType"),
    )


def parse_member(json: Any) -> Member:
    partitions = [TopicPartition(assigned["topic"], assigned["partition"]) for assigned in json["partitions"]]
    return Member(json["memberId"], json["clientId"], partitions)


def parse_finding(json: Any) -> Finding:
    names = ("id", "level", "clients", "groups", "topics", "sentence", "evidence", "cure")
    return Finding(**{name: json[name] for name in names}, error=json.get("error", {}).get("name"))


def parse_fault(json: Any) -> FaultStatus:
    ended_by = json["ended"] and json["ended"]["by"]
    return FaultStatus(json["id"], json["sentence"], json["hits"], ended_by, json.get("warning"))


def _decode(text: str | None) -> bytes | None:
    return None if text is None else b64decode(text)
