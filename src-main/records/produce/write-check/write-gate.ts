// Every record that Brokerbench writes passes a `WriteGate`, which turns it into its final bytes and partition, or rejects it.
// `CheckedProducer` accepts nothing else. The manual states the rules under "Write checks".
import type { CompressionName } from '../../../../broker-core/kafka/env/codec.ts'
import { runSteps, type Steps } from '../../../base/steps.ts'
import type { KeyPartitioning, Placement } from '../../../contract/partitioners.ts'
import { type RecordPart, recordParts } from '../../../formats/decoders/schemas/schema-ids.ts'
import type { SerializedRecord } from '../encode-record.ts'
import { PartCheck, type PartHandling, withEncodedPart } from './part-check.ts'
import { choosePlacement, describePlacement, findKnownPartition, type PlacementRequest, placeRecord } from './placement.ts'
import { Rejection } from './rejection.ts'
import type { WriteOrigin } from './schema-id-check.ts'
import { createLimitCheck, type LimitCheck, readTopicConfigs, type TopicConfigs } from './target-limits.ts'
import { isText, type TextRecord } from './topic-encoder.ts'
import type { TopicKeys } from './topic-keys.ts'
import { checkRules, mayHaveRules } from './topic-rules.ts'
import type { RecordOrigin } from './topic-usage.ts'
import type { WriteCheck } from './write-check.ts'

interface TopicDescription {
  readonly partitionCount: number
  readonly configs: TopicConfigs
}

export interface GateOptions extends PlacementRequest {
  /**
   * A guess about the topic's format rejects only the records of a `user` in the UI and of an `agent`. A `test`, which includes seeds, may
   * also write schema ids among plain JSON, any timestamp, and new keys beside those that it has given partitions by hand.
   */
  readonly audience: 'user' | 'agent' | 'script' | 'test'
  /** The user has confirmed the write, so rejections with `canConfirm` no longer apply. */
  readonly isConfirmed?: boolean | undefined
  /** Default: `encode`. With `as-is`, the topic's format is not looked up, so a record's `formats` have no effect. */
  readonly format?: PartHandling | undefined
  /** Set for bytes from another topic or from a file, whose schema ids must be checked. */
  readonly origin?: WriteOrigin | undefined
  /** Default: both are read from the cluster. */
  readonly topic?: TopicDescription | undefined
  /** True if the topic's retention will not be applied to the records. */
  readonly keepsOldRecords?: boolean | undefined
  readonly compression?: CompressionName | undefined
  /** The placement of an earlier attempt, which replaces the `PlacementRequest`. */
  readonly placement?: Placement | undefined
}

export interface CandidateRecord extends TextRecord {
  /** Without one, or with Kafka's -1, the record gets the time at which it is sent. */
  readonly timestampMs?: number | undefined
  /** The partition that the user has named. */
  readonly partition?: number | undefined
  readonly sourcePartition?: number | undefined
  /** Overrides the option `format`. */
  readonly formats?: Readonly<Partial<Record<RecordPart, PartHandling | undefined>>> | undefined
  /** With `origin.translatesIds`: the same record with the target's schema ids, which is written in its place. */
  readonly translated?: SerializedRecord | undefined
}

/** Only this file can create an instance, and a copy with other fields does not have the type. */
class Admitted implements SerializedRecord {
  readonly #topic: string
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: SerializedRecord['headers']
  readonly timestampMs: number | undefined
  /** Undefined if any partition is right. */
  readonly partition: number | undefined
  /** The format in which the gate has encoded the value or the key, such as `Avro`. */
  readonly encodedAs: string | undefined

  constructor(record: SerializedRecord, fields: Pick<Admitted, 'topic' | 'timestampMs' | 'partition' | 'encodedAs'>) {
    this.#topic = fields.topic
    this.key = record.key
    this.value = record.value
    this.headers = record.headers
    this.timestampMs = fields.timestampMs
    this.partition = fields.partition
    this.encodedAs = fields.encodedAs
  }

  get topic(): string {
    return this.#topic
  }
}

export type AdmittedRecord = Admitted

type Verdict = AdmittedRecord | Rejection

interface GateState extends TopicDescription {
  readonly parts: Readonly<Record<RecordPart, PartCheck | undefined>>
  readonly keys: TopicKeys
  readonly placement: Placement
}

/** The checks of one write. A verdict depends only on the record, so a transfer can check all of its records before it writes any. */
export class WriteGate {
  readonly placement: Placement
  readonly partitionCount: number
  readonly configs: TopicConfigs
  /** Whether the topic's keys or values have a schema. */
  readonly hasSchema: boolean
  readonly #check: WriteCheck
  readonly #options: GateOptions
  readonly #state: GateState
  readonly #checkLimits: LimitCheck
  readonly #mayHaveRules: boolean
  readonly #partitionRules: Parameters<typeof placeRecord>[0]

  private constructor(check: WriteCheck, options: GateOptions, state: GateState) {
    const { compression = 'none', audience } = options
    const keepsOldRecords = options.keepsOldRecords === true || audience === 'test'
    const hashesUnknownKeys = options.isConfirmed === true || audience === 'test'
    this.placement = state.placement
    this.partitionCount = state.partitionCount
    this.configs = state.configs
    this.#check = check
    this.#options = options
    this.#state = state
    this.#checkLimits = createLimitCheck(state.configs, { client: check.usage.target.client, compression, keepsOldRecords })
    this.#mayHaveRules = Object.values(check.rules).some(mayHaveRules)
    this.hasSchema = this.#mayHaveRules || recordParts.some(part => state.parts[part]?.hasSchema)
    this.#partitionRules = { placement: state.placement, partitionCount: state.partitionCount, hashesUnknownKeys }
  }

  /** Throws if the topic does not exist, unless the option `topic` describes it. Whatever else cannot be read is not checked. */
  static async open(check: WriteCheck, options: GateOptions): Promise<WriteGate> {
    const { client, topic } = check.usage.target
    const { audience, origin, source, format = 'encode' } = options
    const partitionCount = options.topic?.partitionCount ?? (await client.topic(topic)).partitions.length
    const partOptions = { rejectsGuesses: audience === 'user' || audience === 'agent', isTest: audience === 'test', origin }
    const openPart = (part: RecordPart) => (format === 'as-is' ? undefined : PartCheck.open(check, part, partOptions))
    const [configs, key, value, keys] = await Promise.all([
      options.topic === undefined ? readTopicConfigs(client, topic) : options.topic.configs,
      openPart('key'),
      openPart('value'),
      check.usage.describeKeys(partitionCount),
    ])
    const rewritesKeys = source?.rewritesKeys || (key?.encodesText(format) && source?.records.some(it => isText(it.key)))
    const placement =
      options.placement ??
      choosePlacement({ keys: keys.sampledKeys, partitionCount }, { ...options, source: source && { ...source, rewritesKeys } })
    return new WriteGate(check, options, { parts: { key, value }, configs, keys, partitionCount, placement })
  }

  /** Describes how keys are partitioned, unless they keep their partitions. */
  get partitioning(): KeyPartitioning {
    const { partitioner } = this.placement
    const note =
      this.partitionCount === 1 ? 'The topic has only one partition.' : describePlacement(this.placement, this.#state.keys)
    return { partitioner, isProven: this.#state.keys.provenPartitioner === partitioner, note }
  }

  /** Whether the topic's keys or values are plain JSON, so that those with a schema id are rejected. */
  isPlainJson(part: RecordPart): boolean {
    return this.#state.parts[part]?.isPlainJson === true
  }

  /** Says why a record that was admitted so far could not be validated against its JSON Schema. */
  get validationNote(): string | undefined {
    return this.#state.parts.value?.validationNote ?? this.#state.parts.key?.validationNote
  }

  /** Names the partitioner if the gate has had to choose among those of the topic's producers. */
  findPartitionerNote({
    key,
    partition,
  }: {
    readonly key: unknown
    readonly partition?: number | null | undefined
  }): string | undefined {
    const isChosen = (this.#options.partitioner ?? 'auto') === 'auto' && this.#options.keepPartitions !== true
    return isChosen && this.#state.keys.isMixed && key !== null && typeof partition !== 'number'
      ? this.partitioning.note
      : undefined
  }

  /** Says where the placement puts a key, even if a record names another partition. */
  findKeyPartition(key: Uint8Array | null): (KeyPartitioning & { readonly partition: number }) | undefined {
    const { placement, partitionCount, partitioning } = this
    const partition = placeRecord({ placement, partitionCount, hashesUnknownKeys: true }, key, {})
    if (key === null || typeof partition !== 'number') return undefined
    if (findKnownPartition(placement, key) === undefined) return { ...partitioning, partition }
    const note = `The key was found in partition ${partition}, so the record goes there. ${this.#state.keys.describeEvidence()}`
    return { ...partitioning, partition, note }
  }

  /** Describes how a typed record may miss the earlier records of its key. That is no reason to reject it, since it may be meant. */
  findKeyWarning(record: AdmittedRecord, options: { readonly isPartitionNamed: boolean }): string | undefined {
    return this.#state.keys.findWarning(record, { ...options, partitioner: this.placement.partitioner })
  }

  /**
   * Returns the record as it must be written, or why it must not be. The result is a promise only while something has to be loaded for the
   * record, such as its schema. A loop over many records should await only those.
   */
  admit(record: CandidateRecord): Verdict | Promise<Verdict> {
    const checksKey = this.#state.parts.key?.isRelevant(record, this.#findHandling(record, 'key')) === true
    const checksValue = this.#state.parts.value?.isRelevant(record, this.#findHandling(record, 'value')) === true
    if (checksKey || checksValue || this.#mayHaveRules) return runSteps(this.#checkContent(record, checksKey, checksValue))
    return this.#decide(record, record.translated ?? record)
  }

  #findHandling({ formats }: CandidateRecord, part: RecordPart): PartHandling {
    return formats?.[part] ?? this.#options.format ?? 'encode'
  }

  *#checkContent(record: CandidateRecord, checksKey: boolean, checksValue: boolean): Steps<Verdict> {
    let final: SerializedRecord = record.translated ?? record
    let encodedAs: string | undefined
    let formatRejection: Rejection | undefined
    for (const part of recordParts) {
      const partCheck = this.#state.parts[part]
      if (partCheck === undefined || !(part === 'key' ? checksKey : checksValue)) continue
      const result = yield* partCheck.check(record, this.#findHandling(record, part))
      if (result instanceof Rejection) {
        if (this.#options.isConfirmed !== true || !result.canConfirm) formatRejection ??= result
      } else if (result !== undefined) {
        final = withEncodedPart(final, part, result)
        encodedAs = encodedAs === undefined || encodedAs === result.title ? result.title : `${encodedAs} and ${result.title}`
      }
    }
    const rulesRejection = this.#mayHaveRules ? yield* this.#checkRules(encodedAs === undefined ? record : final) : undefined
    return rulesRejection ?? this.#decide(record, final, encodedAs, formatRejection)
  }

  #decide(record: CandidateRecord, final: SerializedRecord, encodedAs?: string, formatRejection?: Rejection): Verdict {
    const timestampMs = record.timestampMs !== undefined && record.timestampMs >= 0 ? record.timestampMs : undefined
    const partition = placeRecord(this.#partitionRules, final.key, record)
    // What no confirmation can overrule comes first, so that the user is not asked in vain.
    const rejection =
      this.#checkLimits(final, timestampMs) ??
      (partition instanceof Rejection && !partition.canConfirm ? partition : formatRejection)
    if (rejection !== undefined) return rejection
    if (partition instanceof Rejection) return partition
    return new Admitted(final, { topic: this.#check.usage.target.topic, timestampMs, partition, encodedAs })
  }

  async admitOrThrow(record: CandidateRecord): Promise<AdmittedRecord> {
    const verdict = await this.admit(record)
    if (verdict instanceof Rejection) throw verdict.toError()
    return verdict
  }

  #checkRules(record: SerializedRecord): Steps<Rejection | undefined> {
    const { usage, rules } = this.#check
    const { origin } = this.#options
    const hasSourceIds = origin?.translatesIds === true
    let ids: RecordOrigin = hasSourceIds ? { topic: origin.topic ?? usage.target.topic, schemas: origin.schemas } : usage.origin
    if (origin?.isMasked === true) ids = { ...ids, schemas: undefined }
    return checkRules(rules, record, ids)
  }
}
