"""Records random messages of the schemas in test/fixtures/protobuf, as Google's own library writes them in bytes and in JSON.

    python -m venv ENV && ENV/bin/pip install protobuf grpcio-tools googleapis-common-protos
    ENV/bin/python test/recording/protobuf-values.py SEED COUNT > test/fixtures/protobuf/values.jsonl

One thing differs from what Google's library prints: 64-bit numbers are numbers, without quotes. Readers of Protobuf's JSON accept both.
"""
import json
import os
import random
import struct
import subprocess
import sys
import tempfile

import google.protobuf
from google.protobuf import json_format, struct_pb2
from google.protobuf.descriptor import FieldDescriptor as Field

fixtures = os.path.join(os.path.dirname(__file__), '..', 'fixtures', 'protobuf', 'schemas')
site = os.path.dirname(os.path.dirname(os.path.dirname(google.protobuf.__file__)))
made = tempfile.mkdtemp()
names = ['shop/all.proto', 'shop/old.proto', 'shop/new.proto', 'shop/common/money.proto']
subprocess.run([sys.executable, '-m', 'grpc_tools.protoc', '-I.', f'-I{site}', f'--python_out={made}', *names], cwd=fixtures, check=True)
sys.path.insert(0, made)

from google.protobuf import duration_pb2, timestamp_pb2, wrappers_pb2  # noqa: E402 - must follow the generation above
from google.type import money_pb2  # noqa: E402 - must follow the generation above
from shop import all_pb2, new_pb2, old_pb2  # noqa: E402 - must follow the generation above

chance = random.Random(int(sys.argv[1]))
texts = ['', 'a', 'KB-1', 'Grüße 🎉', '"quoted"\\', '\n\t\x00\x7f', 'x' * 40, '\u2028', '12', '0xff']
floats = [19.99, 0.1, -0.0, 3.4e38, float('nan'), float('inf'), -float('inf'), 1 / 3, 16777216.0]


class Printer(json_format._Printer):
    def _FieldToJsonObject(self, field, value):
        if field.cpp_type in (Field.CPPTYPE_INT64, Field.CPPTYPE_UINT64):
            return value
        return super()._FieldToJsonObject(field, value)


def whole(bits, is_signed):
    value = chance.getrandbits(chance.randint(1, bits - is_signed)) if chance.random() < 0.8 else 0
    return -value - 1 if is_signed and chance.random() < 0.4 else value


def scalar(field):
    kind = field.type
    if kind == Field.TYPE_BOOL:
        return chance.random() < 0.5
    if kind == Field.TYPE_STRING:
        return chance.choice(texts)
    if kind == Field.TYPE_BYTES:
        return chance.randbytes(chance.choice([0, 1, 5, 20]))
    if kind == Field.TYPE_ENUM:
        unknown = [] if field.enum_type.is_closed or field.enum_type.name == 'NullValue' else [77]
        return chance.choice([value.number for value in field.enum_type.values] + unknown)
    if kind == Field.TYPE_FLOAT:
        return chance.choice([*floats, struct.unpack('f', struct.pack('I', 0x30000000 + chance.getrandbits(28)))[0]])
    if kind == Field.TYPE_DOUBLE:
        return chance.choice([*floats, 1e300, 5e-324, chance.uniform(-1e9, 1e9)])
    signed = (Field.CPPTYPE_INT32, Field.CPPTYPE_INT64)
    return whole(64 if field.cpp_type in (Field.CPPTYPE_INT64, Field.CPPTYPE_UINT64) else 32, field.cpp_type in signed)


def fill_value(value, depth):
    kind = chance.randint(0, 5) if depth < 3 else 1
    if kind == 0:
        value.null_value = 0
    elif kind == 1:
        value.number_value = chance.choice([0, 1, -5, 1.5])
    elif kind == 2:
        value.string_value = chance.choice(texts)
    elif kind == 3:
        value.bool_value = chance.random() < 0.5
    elif kind == 4:
        value.struct_value.SetInParent()
        fill_struct(value.struct_value, depth + 1)
    else:
        value.list_value.SetInParent()
        for _ in range(chance.randint(0, 3)):
            fill_value(value.list_value.values.add(), depth + 1)


def fill_struct(message, depth):
    for name in chance.sample(['a', 'b c', '', '@type', 'fields'], chance.randint(0, 3)):
        fill_value(message.fields[name], depth + 1)


def fill_any(message, depth):
    kinds = [all_pb2.Scalars, timestamp_pb2.Timestamp, struct_pb2.Struct, wrappers_pb2.Int64Value, wrappers_pb2.BytesValue]
    made = chance.choice([*kinds, money_pb2.Money, all_pb2.Order.Inner, duration_pb2.Duration, old_pb2.Old, struct_pb2.Value])()
    fill(made, depth + 2)
    message.Pack(made, chance.choice(['type.googleapis.com/', 'example.com/a/']), deterministic=True)


def fill_time(message, _depth):
    message.seconds = chance.choice([0, 1700000000, -1, -62135596800, 253402300799, chance.randint(-(10**10), 10**10)])
    message.nanos = chance.choice([0, 500000000, 123456000, 123456789, 1])


def fill_duration(message, _depth):
    sign = chance.choice([1, -1])
    message.seconds = sign * chance.choice([0, 1, 315575999999, chance.randint(0, 10**6)])
    message.nanos = sign * chance.choice([0, 500000000, 123456000, 123456789, 1])


special = {
    'google.protobuf.Any': fill_any,
    'google.protobuf.Timestamp': fill_time,
    'google.protobuf.Duration': fill_duration,
    'google.protobuf.Struct': fill_struct,
    'google.protobuf.Value': fill_value,
    'google.protobuf.FieldMask': lambda message, _: message.paths.extend(chance.sample(['a', 'user.display_name', 'x1'], chance.randint(0, 3))),
}


def fill(message, depth=0):
    if message.DESCRIPTOR.full_name in special:
        special[message.DESCRIPTOR.full_name](message, depth)
        return
    taken = set()
    for field in message.DESCRIPTOR.fields:
        oneof = field.containing_oneof and field.containing_oneof.name
        if not field.is_required and (oneof in taken or chance.random() < (0.5 if depth < 2 else 0.9)):
            continue
        if oneof:
            taken.add(oneof)
        fill_field(message, field, depth)
    if isinstance(message, old_pb2.Old) and depth < 2:
        message.Extensions[old_pb2.ext] = chance.choice(texts)
        message.Extensions[old_pb2.Old.scoped] = 7
        message.Extensions[old_pb2.kinds].extend([1, 2])
        message.Extensions[old_pb2.far].z = True


def fill_field(message, field, depth):
    value = getattr(message, field.name)
    if field.message_type and field.message_type.GetOptions().map_entry:
        key, of = field.message_type.fields
        for _ in range(chance.randint(0, 3)):
            if of.message_type:
                fill(value[scalar(key)], depth + 1)
            else:
                value[scalar(key)] = scalar(of)
    elif field.is_repeated:
        for _ in range(chance.randint(0, 3)):
            if field.message_type:
                fill(value.add(), depth + 1)
            else:
                value.append(scalar(field))
    elif field.message_type:
        value.SetInParent()
        fill(value, depth + 1)
    else:
        setattr(message, field.name, scalar(field))


kinds = [all_pb2.Scalars, all_pb2.Lists, all_pb2.Maps, all_pb2.Known, all_pb2.Known, all_pb2.Order, old_pb2.Old, new_pb2.New]
left = int(sys.argv[2])
while left > 0:
    message = chance.choice(kinds)()
    fill(message)
    written = message.SerializeToString(deterministic=True)
    if 0 < len(written) < 1_500:
        as_json = Printer(preserving_proto_field_name=True, always_print_fields_with_no_presence=True)._MessageToJsonObject(message)
        print(json.dumps({'type': message.DESCRIPTOR.full_name, 'bytes': written.hex(), 'json': json.dumps(as_json)}))
        left -= 1
