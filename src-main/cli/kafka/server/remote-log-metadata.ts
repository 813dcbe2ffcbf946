// Decodes the records of `__remote_log_metadata`, the internal topic of tiered storage (KIP-405), and formats them like the `toString`
// methods of Kafka's Java classes. The schemas come first, then the formatting, whose field names and order must match Java's.
import { Reader } from '../../../../broker-core/kafka/base/bytes/reader.ts'
import { type Message, type MessageOf, message, messageLayout } from '../../../../broker-core/kafka/protocol/message.ts'
import { array } from '../../../../broker-core/kafka/protocol/schema/array.ts'
import {
  bool,
  int8,
  int32,
  int64,
  nullableBytes,
  string,
  uuid,
} from '../../../../broker-core/kafka/protocol/schema/primitives.ts'
import { field, type StructCodec, struct } from '../../../../broker-core/kafka/protocol/schema/struct.ts'

const topicIdPartition = struct({ name: string, id: uuid, partition: int32 })
const remoteLogSegmentId = struct({ topicIdPartition, id: uuid })
const segmentStateFields = { customMetadata: field(nullableBytes, { default: null }), remoteLogSegmentState: int8 }
const segmentFields = {
  startOffset: int64,
  endOffset: int64,
  brokerId: int32,
  maxTimestampMs: int64,
  eventTimestampMs: int64,
  segmentLeaderEpochs: array(struct({ leaderEpoch: int32, offset: int64 })),
  segmentSizeInBytes: int32,
  ...segmentStateFields,
  txnIndexEmpty: field(bool, { tag: 0 }),
}

const defineRecord = <T>(name: string, recordType: number, body: StructCodec<T>): Message<T> =>
  message({ name, key: recordType, versions: [0, 0], flexibleSince: 0, body })

const eventFields = { brokerId: int32, eventTimestampMs: int64 }
const segmentRecord = defineRecord('RemoteLogSegmentMetadataRecord', 0, struct({ remoteLogSegmentId, ...segmentFields }))
const updateRecord = defineRecord(
  'RemoteLogSegmentMetadataUpdateRecord',
  1,
  struct({ remoteLogSegmentId, ...eventFields, ...segmentStateFields }),
)
const deletionRecord = defineRecord(
  'RemotePartitionDeleteMetadataRecord',
  2,
  struct({ topicIdPartition, ...eventFields, remotePartitionDeleteState: int8 }),
)
const snapshotRecord = defineRecord('RemoteLogSegmentMetadataSnapshotRecord', 3, struct({ segmentId: uuid, ...segmentFields }))

// The index of a name is the number that is stored in the record.
const segmentStateNames = ['COPY_SEGMENT_STARTED', 'COPY_SEGMENT_FINISHED', 'DELETE_SEGMENT_STARTED', 'DELETE_SEGMENT_FINISHED']
const partitionStateNames = ['DELETE_PARTITION_MARKED', 'DELETE_PARTITION_STARTED', 'DELETE_PARTITION_FINISHED']

type PrintedFields = Readonly<Record<string, string | number | boolean | undefined>>

/** For example `RemoteLogSegmentId{topicIdPartition=…, id=…}`. */
const formatJavaObject = (name: string, fields: PrintedFields): string =>
  `${name}{${Object.entries(fields)
    .map(([key, value]) => `${key}=${value ?? null}`)
    .join(', ')}}`

// `typeof schema.zero` is the type of a decoded struct.
const formatPartition = ({ id, name, partition }: typeof topicIdPartition.zero): string => `${id}:${name}-${partition}`

const formatSegmentId = ({ topicIdPartition: partition, id }: typeof remoteLogSegmentId.zero): string =>
  formatJavaObject('RemoteLogSegmentId', { topicIdPartition: formatPartition(partition), id })

const toStateFields = ({
  customMetadata,
  remoteLogSegmentState,
}: Pick<MessageOf<typeof updateRecord>, keyof typeof segmentStateFields>): PrintedFields => ({
  customMetadata: customMetadata === null ? 'Optional.empty' : `Optional[CustomMetadata{${customMetadata.length} bytes}]`,
  state: segmentStateNames[remoteLogSegmentState],
})

function toSegmentDetails(data: Omit<MessageOf<typeof snapshotRecord>, 'segmentId'>): PrintedFields {
  const epochs = data.segmentLeaderEpochs.toSorted((a, b) => a.leaderEpoch - b.leaderEpoch)
  const segmentLeaderEpochs = `{${epochs.map(({ leaderEpoch, offset }) => `${leaderEpoch}=${offset}`).join(', ')}}`
  return {
    segmentLeaderEpochs,
    segmentSizeInBytes: data.segmentSizeInBytes,
    ...toStateFields(data),
    txnIdxEmpty: data.txnIndexEmpty,
  }
}

/** Creates a function that reads the body of a record and formats it. The Java class is named like the schema, without `Record`. */
const createFormatter =
  <T>(schema: Message<T>, toPrintedFields: (data: T) => PrintedFields) =>
  (reader: Reader, version: number): string =>
    formatJavaObject(schema.name.replace(/Record$/, ''), toPrintedFields(messageLayout(schema, version).read(reader)))

/** The index is the record type. */
const formattersByType = [
  createFormatter(segmentRecord, data => {
    const { startOffset, endOffset, brokerId, maxTimestampMs, eventTimestampMs } = data
    const id = formatSegmentId(data.remoteLogSegmentId)
    return {
      remoteLogSegmentId: id,
      startOffset,
      endOffset,
      brokerId,
      maxTimestampMs,
      eventTimestampMs,
      ...toSegmentDetails(data),
    }
  }),
  createFormatter(updateRecord, data => {
    const { eventTimestampMs, brokerId } = data
    return { remoteLogSegmentId: formatSegmentId(data.remoteLogSegmentId), ...toStateFields(data), eventTimestampMs, brokerId }
  }),
  createFormatter(
    deletionRecord,
    ({ topicIdPartition: partition, remotePartitionDeleteState: state, eventTimestampMs, brokerId }) => ({
      topicPartition: formatPartition(partition),
      state: partitionStateNames[state],
      eventTimestampMs,
      brokerId,
    }),
  ),
  createFormatter(snapshotRecord, data => {
    const { segmentId, startOffset, endOffset, maxTimestampMs } = data
    return { segmentId, startOffset, endOffset, maxTimestampMs, ...toSegmentDetails(data) }
  }),
]

/** Formats a record's value as Kafka prints it. Throws WireFormatError if the bytes are not such a record. */
export function remoteLogMetadataText(value: Uint8Array): string {
  const reader = new Reader(value)
  const frameVersion = reader.unsignedVarint()
  const type = reader.unsignedVarint()
  const version = reader.unsignedVarint()
  const format = frameVersion === 1 && version === 0 ? formattersByType[type] : undefined
  if (format === undefined)
    return reader.fail(`no record of tiered storage: frame version ${frameVersion}, type ${type}, version ${version}`)
  const text = format(reader, version)
  return reader.remaining() === 0 ? text : reader.fail(`${reader.remaining()} bytes after the record`)
}
