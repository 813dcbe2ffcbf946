// Builds the texts that a record's context menu copies: its key or value, a kcat command, and client code.
import { shellQuoted } from '../../../../src-main/shared/text/shell-text.ts'
import { exactText, hexOf } from '../../../common/records/bytes-text.ts'
import type { RecordWithBytes } from '../../../common/records/record-envelope.ts'

/** Text if the bytes are valid UTF-8, otherwise hex. */
export const copiedText = (bytes: Uint8Array | null): string => (bytes === null ? '' : (exactText(bytes) ?? hexOf(bytes)))

/** True if there are no control characters other than tabs and line feeds. */
const isPrintable = (bytes: Uint8Array): boolean => bytes.every(byte => byte >= 0x20 || byte === 0x09 || byte === 0x0a)

/** A `printf` command that prints exactly these bytes. Bytes that are not text are written in octal, which every shell understands. */
function printfCommand(bytes: Uint8Array): string {
  const text = exactText(bytes)
  if (text !== undefined && isPrintable(bytes)) return `printf %s ${shellQuoted(text)}`
  return `printf '${Array.from(bytes, byte => `\\${byte.toString(8).padStart(3, '0')}`).join('')}'`
}

/** Two bytes that occur in none of the parts, to mark the end of keys and records for kcat. */
function chooseDelimiters(parts: readonly Uint8Array[]): [number, number] {
  const unusedBytes = Array.from({ length: 255 }, (_, index) => index + 1).filter(byte =>
    parts.every(part => !part.includes(byte)),
  )
  return [unusedBytes[0] ?? 1, unusedBytes[1] ?? 2]
}

/** Formats a byte like `$'\x01'`. */
const formatShellByte = (byte: number) => String.raw`$'\x${byte.toString(16).padStart(2, '0')}'`

/** A shell command that sends the record again, byte for byte and to the same partition. */
export function kcatLine(record: RecordWithBytes, bootstrap: string): string {
  const { key, value } = record
  const [keyDelimiter, recordDelimiter] = chooseDelimiters([key, value].filter(part => part !== null))
  const input = key === null ? (value ?? new Uint8Array()) : Uint8Array.from([...key, keyDelimiter, ...(value ?? [])])
  // -D and -K set the delimiters of records and keys, -Z sends an empty value as null, and -H adds a header.
  const flags = [
    `-b ${bootstrap} -t ${record.topic} -p ${record.partition}`,
    `-D ${formatShellByte(recordDelimiter)}`,
    key === null ? '' : `-K ${formatShellByte(keyDelimiter)}`,
    value === null ? '-Z' : '',
    ...record.headers.map(header => `-H ${shellQuoted(`${header.name}=${copiedText(header.value)}`)}`),
  ]
  return `${printfCommand(input)} | kcat -P ${flags.filter(flag => flag !== '').join(' ')}`
}

export const clientLanguages = ['JavaScript (kafkajs)', 'Java', 'Python'] as const
export type ClientLanguage = (typeof clientLanguages)[number]

/** A program that reads exactly this record, without committing any offset. */
export function clientCode(record: RecordWithBytes, bootstrap: string, language: ClientLanguage): string {
  switch (language) {
    case 'Java':
      return javaCode(record, bootstrap)
    case 'Python':
      return pythonCode(record, bootstrap)
    default:
      return kafkajsCode(record, bootstrap)
  }
}

const toStringLiteral = (text: string): string => JSON.stringify(text)

function kafkajsCode({ topic, partition, offset }: RecordWithBytes, bootstrap: string): string {
  return `import { Kafka } from 'kafkajs'

const kafka = new Kafka({ brokers: ${JSON.stringify(bootstrap.split(','))} })
const consumer = kafka.consumer({ groupId: 'look-at-one-record' })
await consumer.connect()
await consumer.subscribe({ topic: ${toStringLiteral(topic)} })
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ partition, message }) => {
    if (partition !== ${partition} || message.offset !== '${offset}') return
    console.log(message.key?.toString(), message.value?.toString(), message.headers)
    void consumer.disconnect()
  },
})
consumer.seek({ topic: ${toStringLiteral(topic)}, partition: ${partition}, offset: '${offset}' })
`
}

function javaCode({ topic, partition, offset }: RecordWithBytes, bootstrap: string): string {
  return `import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public class OneRecord {
  public static void main(String[] args) {
    Map<String, Object> settings = Map.of("bootstrap.servers", ${toStringLiteral(bootstrap)}, "max.poll.records", 1);
    var partition = new TopicPartition(${toStringLiteral(topic)}, ${partition});
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, ${offset}L);
      for (var record : consumer.poll(Duration.ofSeconds(10))) System.out.println(record);
    }
  }
}
`
}

function pythonCode({ topic, partition, offset }: RecordWithBytes, bootstrap: string): string {
  return `from confluent_kafka import Consumer, TopicPartition

consumer = Consumer({"bootstrap.servers": ${toStringLiteral(bootstrap)}, "group.id": "look-at-one-record", "enable.auto.commit": False})
consumer.assign([TopicPartition(${toStringLiteral(topic)}, ${partition}, ${offset})])
message = consumer.poll(10)
print(message.key(), message.value(), message.headers())
consumer.close()
`
}
