"""What callers pass in, and its translation to flags and JSON. The server validates the values."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal, TypedDict, TypeVar

from ._server import without_none

_T = TypeVar("_T")


@dataclass(frozen=True)
class Schema:
    """Chooses the schema that encodes a key or value: the latest version of a subject."""

    subject: str | None = None
    """Default: `TOPIC-key` or `TOPIC-value`."""
    type: str | None = None
    """The name of a Protobuf message. It is needed unless the JSON fits only the schema's first message."""


@dataclass(frozen=True)
class Topic:
    """By default a topic has one partition, and three replicas or as many as there are brokers."""

    name: str
    partitions: int | None = None
    replication_factor: int | None = None
    configs: Mapping[str, str | int | float | bool] = field(default_factory=dict)


class ClusterOptions(TypedDict, total=False):
    """The keyword arguments of `start_cluster` and of the `kafka` marker."""

    file: str | os.PathLike[str]
    """A project's brokerbench.yaml. The other options override it, and its ports are ignored."""
    brokers: int
    """1 to 9. Default: as in the file, or 1."""
    port: int
    """The port of the first broker; the others use the following ones. Default: free ports."""
    topics: Sequence[str | Topic]
    """Topics that exist after the start and after each reset."""
    properties: Mapping[str, str | int | float | bool]
    """Kafka's server properties, the same for every broker."""
    schema_registry: bool
    """Starts a registry even if the file and the bundle have no schemas."""
    containers: bool
    """Adds a plaintext listener for containers."""
    containers_address: str
    """Adds that listener on this IP address, instead of Docker's."""
    security: bool
    """Adds a listener with TLS and SASL."""
    security_protocol: Literal["SASL_SSL", "SASL_PLAINTEXT"]
    """Adds that listener with this protocol. Default: SASL_SSL."""
    sasl_mechanism: Literal["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"]
    """Adds that listener with this mechanism, in addition to SCRAM. Default: SCRAM-SHA-512."""
    bundle: str | os.PathLike[str]
    """A bundle to import at the start and after each reset."""


class Fault(TypedDict, total=False):
    """The keyword arguments of `Faults.add`, as in the guide to faults. Only `for` is spelled `for_`."""

    client: str
    group: str
    topic: str
    api: str
    broker: int
    delay: str
    error: str
    applied: bool
    lose: Literal["request", "response"]
    silent: bool
    duplicate: bool
    disk: Literal["slow", "full"]
    cut: Sequence[int] | Literal["all"]
    pause: bool
    kill: bool
    stop: bool
    follower: Literal["slow"]
    coordinator: str
    registry: int | Literal["slow"]
    certificate: Literal["expired", "wrong-host"]
    password: Literal["changed"]
    deny: str
    user: str
    resource: str
    for_: str
    count: int


def to_flags(options: ClusterOptions) -> list[str]:
    __tracebackhide__ = True
    known = ClusterOptions.__annotations__
    for name in options:
        if name not in known:
            raise TypeError(f"Unknown cluster option {name!r}. The options are {', '.join(known)}.")
    flags = ["--file", str(Path(options["file"]).absolute())] if "file" in options else []
    if "brokers" in options or "file" not in options:
        flags += ["--brokers", str(options.get("brokers", 1))]
    if "port" in options:
        flags += ["--port", str(options["port"])]
    for topic in _to_topics(options.get("topics", ())):
        numbers = ["" if number is None else str(number) for number in (topic.partitions, topic.replication_factor)]
        flags += ["--topic", ":".join([topic.name, *numbers])]
        for name, value in topic.configs.items():
            flags += ["--topic-config", f"{topic.name}:{name}={_to_text(value)}"]
    for name, value in options.get("properties", {}).items():
        flags += ["--override", f"{name}={_to_text(value)}"]
    if options.get("schema_registry"):
        flags.append("--registry")
    if options.get("containers"):
        flags.append("--containers")
    if "containers_address" in options:
        flags += ["--containers-address", options["containers_address"]]
    if options.get("security"):
        flags.append("--secure")
    if "security_protocol" in options:
        flags += ["--secure-protocol", options["security_protocol"]]
    if "sasl_mechanism" in options:
        flags += ["--secure-mechanism", options["sasl_mechanism"]]
    if "bundle" in options:
        flags += ["--from", str(Path(options["bundle"]).absolute())]
    return flags


def topics_to_json(topics: Sequence[str | Topic]) -> list[dict[str, object]]:
    return [
        without_none(
            {
                "name": topic.name,
                "partitions": topic.partitions,
                "replicationFactor": topic.replication_factor,
                "configs": dict(topic.configs),
            }
        )
        for topic in _to_topics(topics)
    ]


def to_list(name: str, values: Sequence[_T]) -> list[_T]:
    """A string is a sequence too, so type checkers accept "orders" where ["orders"] is meant."""
    if isinstance(values, str):
        raise TypeError(f"{name} must be a list, such as [{values!r}].")
    return list(values)


def _to_topics(topics: Sequence[str | Topic]) -> list[Topic]:
    for topic in to_list("topics", topics):
        if not isinstance(topic, str | Topic):
            raise TypeError(f"A topic must be a name or a brokerbench.Topic, not {topic!r}.")
    return [Topic(topic) if isinstance(topic, str) else topic for topic in topics]


def _to_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
