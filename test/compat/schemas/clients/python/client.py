"""Confluent's serializers for Python. programs.ts describes the arguments and the commands."""

import json
import sys
from pathlib import Path

from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    header_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import (
    ProtobufDeserializer,
    ProtobufSerializer,
)
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory

url, login, ca_file, files, descriptors = sys.argv[1:]
secured = {"basic.auth.user.info": login, "ssl.ca.location": ca_file} if login else {}
registry = SchemaRegistryClient({"url": url, **secured})


def order_class(version):
    file_set = descriptor_pb2.FileDescriptorSet.FromString(Path(descriptors, f"order-{version}.pb").read_bytes())
    return message_factory.GetMessages(file_set.file)["shop.Order"]


def order_schema(kind, version):
    extension, name = {"AVRO": ("avsc", "shop.Customer"), "JSON": ("json", "customer.json")}[kind]
    subject = f"customer.{extension}"
    customer = Schema(Path(files, subject).read_text(), kind)
    registry.register_schema(subject, customer)
    reference = SchemaReference(name, subject, registry.lookup_schema(subject, customer).version)
    return Schema(Path(files, f"order-{version}.{extension}").read_text(), kind, [reference])


def serialize(kind, context, version, text, conf):
    if kind == "PROTOBUF":
        order = order_class(version)
        return ProtobufSerializer(order, registry, conf)(json_format.Parse(text, order()), context)
    if kind == "AVRO":
        return AvroSerializer(registry, order_schema(kind, version), conf=conf)(json.loads(text), context)
    return JSONSerializer(order_schema(kind, version), registry, conf=conf)(json.loads(text), context)


def deserialize(kind, context, data):
    if kind == "PROTOBUF":
        return json_format.MessageToDict(ProtobufDeserializer(order_class(2), {}, registry)(data, context))
    if kind == "AVRO":
        return AvroDeserializer(registry)(data, context)
    return JSONDeserializer(None, schema_registry_client=registry)(data, context)


for line in sys.stdin:
    action, kind, topic, first, second = line.rstrip("\n").split("\t")
    context = SerializationContext(topic, MessageField.VALUE, [])
    if action == "read":
        if second:
            context.headers.append(("__value_schema_id", bytes.fromhex(second)))
        print(json.dumps(deserialize(kind, context, bytes.fromhex(first))))
        continue
    conf = {"schema.id.serializer": header_schema_id_serializer} if action == "write-header" else {}
    conf["auto.register.schemas"] = action in ("write", "write-header")
    conf["use.latest.version"] = action == "write-latest"
    try:
        print(serialize(kind, context, first, second, conf).hex(), *(value.hex() for _, value in context.headers))
    except SchemaRegistryError as error:
        print("refused", error.http_status_code)
