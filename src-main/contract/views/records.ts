// The responses of the calls that browse, inspect and produce records. To browse a topic, the UI opens a session with `records.open`, and
// reads pages of rows with `records.page`. Keys, values and header values are shown as text, which a decoder (JSON, Avro, …) produces.
import type { DeadLetterSummary } from './dead-letters.ts'
import type { DecoderInMenu, DecoderName, StreamsLayout } from '../decoders.ts'
import type { SubjectVersion } from './registry.ts'
import type { Envelope, ProtobufMessage } from '../envelope.ts'
import type { Coverage } from '../coverage.ts'
import type { z } from 'zod'
import type { produceOneInput } from '../calls/records.ts'
import type { SchemaProperty } from '../fields/record-field.ts'
import type { KeyPartitioning } from '../partitioners.ts'
import type { InTopicSet } from '../topic-set.ts'

/** Readable text for some bytes, shortened to fit into a row. */
export interface Preview {
  /** One line, at most `previewCharsMax` characters; line breaks shown as spaces. */
  readonly text: string
  /** Set if plain text has lost white space, such as a line break. */
  readonly isCollapsed?: true
  readonly truncated: boolean
  readonly decoder: DecoderName
  /** Why this decoder: `starts with {`, `16 bytes, UUID version 4`, `chosen for this topic`. */
  readonly reason: string
  readonly sizeBytes: number
  /** Advice on the choice of decoder. It applies to all keys, or all values, of the topic, and not just to this one. */
  readonly hint?: FormatHint
  /** Set for a key that Kafka Streams has extended, for example with a window. `text` shows the same times, in UTC. */
  readonly streamsKey?: StreamsKeyView
  /** Set if the bytes do not have the topic's format. */
  readonly poison?: Poison
}

/** Describes a poison pill: a key or value that does not have its topic's format, such as invalid JSON in a topic of JSON values. */
export interface Poison {
  /** A clause that follows "The value": `is not valid JSON at line 1, column 9: expected a value, found NaN`. */
  readonly problem: string
  /** A sentence that says why this format is expected. */
  readonly basis: string
  /** The index of the error in the text, if the bytes are read as UTF-8. */
  readonly charIndex?: number
}

/** A key to which Kafka Streams has added a window, or the position of a record in a join store. */
export interface StreamsKeyView {
  readonly layout: StreamsLayout
  /** The preview of the application's own key. */
  readonly inner: string
  /** The start of the window. In a join store, the timestamp of the record. */
  readonly startMs: number
  /** Missing for a time window of unknown size. */
  readonly endMs?: number
  /** The sequence number that window and join stores add to keep duplicates apart. */
  readonly sequence?: number
  /** The side of an outer join. */
  readonly side?: 'left' | 'right'
}

/** Says that the automatic choice of a decoder is uncertain, or that another one shows more. */
export interface FormatHint {
  readonly part: 'key' | 'value'
  readonly text: string
  /** The decoder in use, or a chain of decoding steps such as `base64>gunzip>json`. */
  readonly current: DecoderInMenu | `${string}>${string}`
  /** The decoders to offer instead. */
  readonly choices: readonly (DecoderInMenu | `${string}>${string}`)[]
}

export interface HeaderPreview {
  readonly name: string
  /** Null if the header's value is null. */
  readonly value: Preview | null
}

export interface RecordRow extends RecordSchemas, InTopicSet {
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly timestampType: 'create' | 'append' | 'none'
  /** True if its timestamp is lower than that of an earlier record of the same partition on this page. */
  readonly runsBackwards: boolean
  /** Null if there is no key. */
  readonly key: Preview | null
  /** Null for a tombstone. */
  readonly value: Preview | null
  /** Only the first few headers (`headersShownMax`). `headerCount` counts all of them. */
  readonly headers: readonly HeaderPreview[]
  readonly headerCount: number
  /** Key, value and headers, uncompressed. */
  readonly sizeBytes: number
  /** Set if its transaction was aborted or is still open. Null outside of transactions and for committed ones. */
  readonly transaction: 'aborted' | 'open' | null
  /** Set for a transaction marker, which is only shown on request. */
  readonly control: 'commit' | 'abort' | 'other' | null
  /**
   * The values of the fields that the request names in `fields`, in the same order; null for a field that the record lacks. Each has at
   * most `fieldCharsMax` characters. Numbers keep the notation that they have in the record.
   */
  readonly fields: readonly (string | null)[]
  /** The metadata of the record's batch. Null unless the request has asked for it with `batchFacts`. */
  readonly batch: RowBatch | null
  /** The main fields of a value that is longer than its preview, if the request has set `outlines`. */
  readonly outline?: string
  /** Set if the row represents unreadable records, starting at `offset`. `value` contains the reason. */
  readonly damage?: DamagedRecords
  /** Set if the record has failure headers. */
  readonly deadLetter?: DeadLetterSummary
  /** In a `TopicSet`: the first few fields in which the query has matched. Empty if it names none, as with an exclusion. */
  readonly matchedFields?: readonly MatchedField[]
}

export interface MatchedField {
  /** As a query spells it, such as `data.orderId`, `key` or `header.traceparent`. */
  readonly field: string
  /** The field's value, or the part of a long one that has the match. */
  readonly text: string
}

/** The schemas that a record's value and key were written with. Each is missing if that part has none. */
export interface RecordSchemas {
  readonly schema?: RecordSchema
  readonly keySchema?: RecordSchema
}

/** A property is null if the schema has none. If it could not be looked up, it is missing, and listed in `unknown`. */
export interface RecordSchema {
  /** The full name of the Avro type or Protobuf message, or the title of the JSON Schema. */
  readonly type?: string | null
  readonly id?: number | string | null
  readonly version?: number | null
  /** The subject that the version belongs to. */
  readonly subject?: string
  readonly unknown?: readonly SchemaProperty[]
}

/** Damaged bytes in a log. */
export interface DamagedRecords {
  /** The last offset, inclusive. */
  readonly lastOffset: number
  /** A description of the damage. */
  readonly reason: string
  /** The position of the bytes, if the files are on this machine: `orders-0/00000000000000000000.log` and the position in it. */
  readonly file: { readonly segment: string; readonly position: number } | null
}

/** Batch metadata that can be shown in columns. */
export interface RowBatch {
  readonly baseOffset: number
  readonly leaderEpoch: number
  /** -1 if there is none. */
  readonly producerId: number
  readonly producerEpoch: number
  /** The sequence number of this record; -1 if there is none. */
  readonly sequence: number
  readonly compression: string
}

/**
 * A position in several partitions at once: the next offset of each, in the order of `RecordSession.partitions`. Each page begins where
 * the previous one ended, so that no record is lost or repeated. For example, on partitions 0 and 1, the page from [10, 40] to [12, 41]
 * has offsets 10 and 11 of partition 0, and offset 40 of partition 1.
 */
export type PageBoundary = readonly number[]

export interface RecordSession {
  readonly session: string
  readonly topic: string
  readonly partitions: readonly SessionPartition[]
  /** Where reading starts. For the newest records, `records.page` reads backwards from here, otherwise forwards. */
  readonly anchor: PageBoundary
  readonly firstDirection: 'forward' | 'backward'
  readonly timestampType: 'create' | 'append' | 'unknown'
  /**
   * A note to show above the rows: `no records at or after this time; the last record is from …`, or which partitions do not contain the
   * requested offset.
   */
  readonly note: string | null
  /** The timestamp at which reading starts, if the session was opened at a time. */
  readonly startedAtMs: number | null
  /** An upper bound on the number of records, for the scroll bar: the sum of end minus start offsets. The topic may grow later. */
  readonly recordsAtMost: number
  /**
   * The first page from `anchor`, if the request has set `firstRows`. Missing if it could not be read; `records.page` then returns the
   * reason.
   */
  readonly firstPage?: RecordPage
}

export interface SessionPartition {
  readonly partition: number
  readonly startOffset: number
  /** Exclusive. The high watermark or the last stable offset, depending on the isolation level. */
  readonly endOffset: number
}

/**
 * Rows in ascending order (timestamp, partition, offset), whatever the direction. Within a partition, the order is always that of
 * the offsets. The first page of a session contains some rows of every partition, however old they are.
 */
export interface RecordPage {
  readonly rows: readonly RecordRow[]
  /** The offsets before the first row. Read `backward` from here for earlier records. */
  readonly start: PageBoundary
  /** The offsets after the last row. Read `forward` from here for later records. */
  readonly end: PageBoundary
  /** True if there are no earlier records. */
  readonly atStart: boolean
  /** True if there are no later records yet. */
  readonly atEnd: boolean
  /** The current end offsets, in the order of the session's partitions. */
  readonly endOffsets: PageBoundary
  /** The records that are left out or could not be decoded, and why. */
  readonly coverage: Coverage
  readonly tookMs: number
}

/** The types of the fields in a topic's newest records. A field is only listed if its type is the same wherever it occurs. */
export interface UsualTypes {
  /** The number of records whose values could be read as JSON. */
  readonly records: number
  readonly fields: readonly TypedField[]
}

/** A decoded key, value or header value, as the record inspector shows it. */
export interface DecodedPart {
  readonly decoder: DecoderName
  readonly reason: string
  readonly sizeBytes: number
  /** The formatted text; the first `detailCharsMax` characters. Null if decoding failed: see `failure`. */
  readonly text: string | null
  /** True if there is more text: see `records.text`. */
  readonly truncated: boolean
  /** Language name as Monaco knows it: `json`, `xml`, `plaintext`. */
  readonly language: string
  readonly failure: string | null
  /** The registered schema that the value was read with, if the registry reports its subject. */
  readonly schema?: SubjectVersion
  /** The Protobuf message type, if the value was read with a Protobuf schema from a registry. */
  readonly message?: ProtobufMessage
  /**
   * The schema and the framing of the bytes. Pass it to `records.produce` to encode a key or value in the same way. Missing if the bytes
   * were not read with a schema.
   */
  readonly envelope?: Envelope
  /** Says that the schema is a guess, and what else it could be. */
  readonly schemaGuess?: string
  /** Where the value does not match the schema, although it can be read: `total: expected integer, found "12"`. */
  readonly misfit?: string
  /** Set if consumers skip the field that `misfit` names, instead of failing. */
  readonly isSkipped?: boolean
  /** Describes a mismatch that most consumers accept, such as one of JSON Schema's `format`. */
  readonly schemaNote?: string
  /** Set if the value could not be validated against its schema. Contains the reason. */
  readonly unchecked?: string
  readonly poison?: Poison
  /** The custom decoder that produced the text, if it can also encode. */
  readonly encoder?: string
  readonly streamsKey?: StreamsKeyView
  /** Other decoders to choose from. */
  readonly alternatives: readonly DecoderName[]
}

export interface RecordDetail {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly timestampType: 'create' | 'append' | 'none'
  readonly key: DecodedPart | null
  readonly value: DecodedPart | null
  readonly headers: readonly { readonly name: string; readonly value: DecodedPart | null }[]
  readonly transaction: 'aborted' | 'open' | null
  readonly control: 'commit' | 'abort' | 'other' | null
  readonly batch: BatchMetadata
  /** The full text of each requested field. Missing if none were requested. */
  readonly fields?: readonly (string | null)[]
  /** Set if the record has failure headers. */
  readonly deadLetter?: DeadLetterSummary
  /** Set if the record is damaged. `value` then contains the damaged bytes. */
  readonly damage?: DamagedRecords
}

export interface BatchMetadata {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly recordCount: number
  readonly sizeBytes: number
  readonly uncompressedBytes: number | null
  readonly magic: number
  readonly compression: string
  readonly crc: number
  readonly crcValid: boolean
  readonly leaderEpoch: number
  /** -1 if there is none. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  /** The sequence number of this record, or -1. */
  readonly sequence: number
  readonly isTransactional: boolean
  readonly isControl: boolean
  readonly firstTimestampMs: number
  readonly maxTimestampMs: number
}

export interface BytesChunk {
  readonly bytes: Uint8Array
  readonly from: number
  readonly totalBytes: number
}

/** The location of a field in a value's text and in its bytes. */
export interface FieldLocation {
  /** For example `lines[0].price`. Empty for the whole value. */
  readonly path: string
  /** The field's range in the text, including its name. */
  readonly chars: Span
  /** The field's range in the bytes, including its name, key or tag if the format has one. */
  readonly bytes: Span
  readonly valueBytes: Span
}

/** `to` is exclusive. */
export interface Span {
  readonly from: number
  readonly to: number
}

export interface FieldLookup {
  readonly field: FieldLocation | null
  /** Set if the format has no fields, or if they cannot be located. Null if the requested position just isn't inside a field. */
  readonly reason: string | null
}

export interface TextChunk {
  readonly text: string
  /** In characters. */
  readonly from: number
  readonly totalChars: number
}

/** The options with which `records.produce` encodes the text of a key or value. */
export type PartEncoding = Omit<NonNullable<z.output<typeof produceOneInput>['key']>, 'text'>

/** A reason to confirm a record before it is sent, for example that it does not match the topic's schema. */
export interface WriteWarning {
  /** Set if the problem is not the format, but that the record may miss the earlier records of its key. */
  readonly missesKey?: true
  readonly part: 'key' | 'value' | 'timestamp'
  /** The warning, as a complete sentence. */
  readonly text: string
}

/** How a key or value would be written. */
export interface PlannedPart {
  /** For `records.produce` or `records.produceMany`. */
  readonly input: PartEncoding & { readonly text: string }
  /** If the part is generated from its schema. */
  readonly example?: string
  readonly encoding: {
    /** A schema's format, such as `AVRO`, or else an encoding such as `text`. */
    readonly format: string
    readonly subject?: string | undefined
    readonly version?: number | undefined
    readonly type?: string | undefined
    readonly framing?: string | undefined
    readonly schemaId?: string | undefined
    /** What could not be checked. */
    readonly note?: string | undefined
  }
  readonly sizeBytes: number
}

export interface WritePlan {
  readonly key: PlannedPart | null
  readonly value: PlannedPart | null
  /** Null if the producer may choose any partition. */
  readonly partition: number | null
  readonly warnings: readonly string[]
}

export interface WriteVerdict {
  /** Why the write would be rejected; null if it would not. */
  readonly problem: string | null
  readonly warnings: readonly WriteWarning[]
  /** `partition` is where the key maps, even if the request chooses another. */
  readonly partitioning?: KeyPartitioning & { readonly partition: number }
  /** The format in which the text will be encoded, such as `Avro`. */
  readonly encodedAs?: string
  /** What could not be checked, or a mismatch that most consumers accept. It needs no confirmation. */
  readonly schemaNote?: string
}

export interface Produced {
  readonly topic: string
  readonly partition: number
  /** -1 with acks=0. */
  readonly offset: number
  readonly timestampMs: number
  readonly latencyMs: number
  /** Names the partitioner that was chosen, if the topic's producers use several. */
  readonly partitionerNote?: string
  /** Says why a record could not be validated against its JSON Schema. */
  readonly validationNote?: string
}

/** The acknowledged records of one partition. Other producers may have written between the two offsets. */
export interface ProducedRange {
  readonly partition: number
  readonly records: number
  readonly firstOffset: number
  readonly lastOffset: number
}

/** An item of the stream that reports on producing many records. Sent several times a second and at each change of `state`. */
export interface ProduceProgress {
  /** The id of this run, to pass to `records.endProduce`. */
  readonly run: string
  /** As in `Produced`. */
  readonly partitionerNote?: string
  readonly validationNote?: string
  /**
   * `waiting`: all records are sent, and the open transaction waits for the user's decision. The last item is `done`, or `stopped` if
   * the run was stopped or has failed.
   */
  readonly state: 'sending' | 'waiting' | 'done' | 'stopped'
  readonly sent: number
  /** Acknowledged by the cluster. */
  readonly acked: number
  /** The number of records to send. Null if they come from a file, whose number of lines is not known in advance. */
  readonly total: number | null
  /** The size of the acknowledged keys and values. */
  readonly bytes: number
  readonly ratePerSecond: number
  /** From sending to acknowledgement; null while nothing was acknowledged. */
  readonly latencyMs: { readonly median: number; readonly p99: number } | null
  /** The latency of the records acknowledged since the previous item; null if there were none. */
  readonly recentLatencyMs?: ProduceProgress['latencyMs']
  /** The last acknowledged record. */
  readonly last: { readonly partition: number; readonly offset: number } | null
  /** Only in the last item. */
  readonly ranges?: readonly ProducedRange[]
  readonly outcome: 'committed' | 'aborted' | null
  readonly tookMs: number
}

export interface TypedField {
  /** For example `lines.price`, which means the price of every element of `lines`. */
  readonly path: string
  readonly type: 'string' | 'number' | 'boolean' | 'array' | 'object'
}
