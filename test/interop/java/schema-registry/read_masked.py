"""Reads anonymized topics with the deserializers of confluent-kafka, which fail on a value that violates its schema."""

import sys

from confluent_kafka import Consumer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

bootstrap, url, count = sys.argv[1:]
client = SchemaRegistryClient({"url": url})

# The scalar fields of the registered message. The others are parsed as unknown fields.
source = descriptor_pb2.FileDescriptorProto(name="account.proto", syntax="proto3")
account = source.message_type.add(name="Account")
account.field.add(name="owner", number=1, type=9, label=1)
account.field.add(name="number", number=2, type=3, label=1)
descriptor_pool.Default().Add(source)
Account = message_factory.GetMessageClass(descriptor_pool.Default().FindMessageTypeByName("Account"))

deserializers = {
    "avro-unions": AvroDeserializer(client),
    "protobuf": ProtobufDeserializer(Account, {"use.deprecated.format": False}),
    "json-schema": JSONDeserializer(None, schema_registry_client=client),
}
for topic, deserialize in deserializers.items():
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([f"{topic}-masked"])
    context = SerializationContext(f"{topic}-masked", MessageField.VALUE, [])
    values = [deserialize(message.value(), context) for message in consumer.consume(int(count), 60)]
    consumer.close()
    print(topic, len(values))
