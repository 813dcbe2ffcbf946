// Passes the records of a copy through masking, the translation of their schema ids and the target's `WriteGate`. The first pass and the
// copy itself share one instance, so they agree, and the records that the copy has written never count as evidence about the target.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { CompressionName } from '../../../broker-core/kafka/env/codec.ts'
import { isSameEndpoint } from '../../../broker-core/kafka/env/network.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import { FailureError } from '../../contract/failure.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import { findFraming, type RecordPart, recordParts, type SchemaId } from '../../formats/decoders/schemas/schema-ids.ts'
import { endOf, type LogRecord } from '../../formats/log-record.ts'
import { Rejection } from '../../records/produce/write-check/rejection.ts'
import { toEncodedRecord } from '../../records/produce/write-check/part-format.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import {
  type AdmittedRecord,
  type CandidateRecord,
  type GateOptions,
  WriteGate,
} from '../../records/produce/write-check/write-gate.ts'
import { readWriteSample } from '../../records/produce/write-check/write-sample.ts'
import type { TransferredRecord } from '../record-writer.ts'
import type { CandidateSchema } from './candidate-schemas.ts'
import { CopiedSchemas } from './copied-schemas.ts'
import type { CopyContext, SourceRecord } from './copy-context.ts'
import { findEarlierChoices, sumLeftOut } from './copy-position.ts'
import { type CopyTarget, hasExpiry, isStricterThanSource, readSettings } from './copy-target.ts'
import { VerifiedRecords } from './verified-records.ts'

export const damagedReason = 'the source has damaged bytes in their place'

const bothAsIs = { key: 'as-is', value: 'as-is' } as const

export interface CopiedRecord extends TransferredRecord {
  /** After masking, but with the source's schema ids. */
  readonly source: SourceRecord
}

export interface CheckedRecords {
  readonly kept: readonly CopiedRecord[]
  /** The number of skipped records, by reason. */
  readonly leftOut: CopyPosition['leftOut']
  /** How many of the skipped records were rejected. */
  readonly rejectedCount: number
  /** The error for the first of those, which stops the copy. Undefined if there is none, or if the user chose to skip them. */
  readonly rejectionError: Error | undefined
}

interface GateTarget {
  readonly target: CopyTarget
  /** Whether the target's retention will be lifted if the records need that. */
  readonly keepsOldRecords: boolean
}

type CopyGateOptions = GateOptions & { readonly source: NonNullable<GateOptions['source']> }

interface GateParts {
  readonly check: WriteCheck
  readonly options: CopyGateOptions
  readonly gate: WriteGate
  readonly hasSampledSchemaIds: boolean
}

export class CopyGate {
  readonly schemas: CopiedSchemas
  /** The codec of the first record, which is used for the whole copy. */
  codec: CompressionName = 'none'
  readonly #context: CopyContext
  readonly #check: WriteCheck
  readonly #options: CopyGateOptions
  readonly #hasSampledSchemaIds: boolean
  readonly #verified = new VerifiedRecords()
  #gate: WriteGate

  private constructor(context: CopyContext, { check, options, gate, hasSampledSchemaIds }: GateParts) {
    this.#context = context
    this.#check = check
    this.#options = options
    this.#gate = gate
    this.#hasSampledSchemaIds = hasSampledSchemaIds
    this.schemas = new CopiedSchemas(context, check.usage)
    // A filter may select other records the next time, and masking changes them.
    if (context.request.filter || context.change) this.#verified.end()
  }

  static async open(context: CopyContext, { target, keepsOldRecords }: GateTarget): Promise<CopyGate> {
    const { request, source, signal } = context
    const { partitionCount, settings: configs } = target
    const [check, { partitions }, sample] = await Promise.all([
      WriteCheck.open({
        ...context.target,
        topic: request.to.topic,
        ...(!target.exists && { readSample: () => Promise.resolve([]) }),
      }),
      source.client.topic(request.topic, { signal }),
      // The whole topic shows its partitioner better than the selected records, which may be few.
      request.continueFrom === undefined ? readWriteSample(source.client, request.topic).catch(() => []) : [],
    ])
    const sampledRecords = sample.flat()
    const options = {
      audience: request.audience,
      isConfirmed: request.isConfirmed,
      origin: describeOrigin(context),
      format: 'encode-with-schema' as const,
      topic: { partitionCount, configs },
      keepsOldRecords,
      keepPartitions: request.keepPartition,
      partitioner: request.partitioner,
      source: { records: sampledRecords.map(({ key, partition }) => ({ key, partition })), partitionCount: partitions.length },
      ...findEarlierChoices(request, partitions.length),
      ...(request.encode === false && { format: 'as-is' as const }),
    }
    const hasSampledSchemaIds = sampledRecords.some(record => findFraming(request.topic, 'value', record) !== undefined)
    return new CopyGate(context, { check, options, gate: await WriteGate.open(check, options), hasSampledSchemaIds })
  }

  get writeGate(): WriteGate {
    return this.#gate
  }

  /** Whether a resumed copy must still check formats. Otherwise it would judge the source's poison records by its own copies. */
  checksFormatOnResume({ hasRecords }: { readonly hasRecords: boolean }): boolean {
    const { format, origin } = this.#options
    const skipsForeignIds = origin?.requiresProof === true && this.#context.request.skipsRefused
    return format !== 'as-is' && (this.#gate.hasSchema || hasRecords || skipsForeignIds)
  }

  /** Whether unread records may have schemas, which could be incompatible, or older than those seen so far. */
  get mayFindSchemas(): boolean {
    return this.#options.origin?.translatesIds === true && (this.#hasSampledSchemaIds || this.schemas.describe().length > 0)
  }

  /** False if the metadata of the two topics shows that the gate admits whatever the source has accepted. */
  async mayReject(target: CopyTarget): Promise<boolean> {
    const { source, request, signal } = this.#context
    const { format, origin, audience, keepsOldRecords } = this.#options
    const { hasSchema, placement } = this.#gate
    const mayLackPartition = placement.keepsPartitions
      ? target.partitionCount < (this.#options.source.partitionCount ?? 0)
      : placement.customPartitionerOf !== undefined
    const mayMisread = format !== 'as-is' && (origin?.requiresProof === true || (audience === 'user' && target.exists))
    const mayExpire = keepsOldRecords !== true && hasExpiry(target, request)
    const isPlainJson = recordParts.some(part => this.#gate.isPlainJson(part))
    if (hasSchema || isPlainJson || mayLackPartition || mayMisread || mayExpire) return true
    return isStricterThanSource(target.settings, await readSettings(source.client, request.topic, signal), request)
  }

  /** Only the first pass may call this, because it can change the placement. */
  async reopen(codec: CompressionName): Promise<void> {
    this.codec = codec
    const source = { ...this.#options.source, rewritesKeys: this.schemas.changesKeys() }
    this.#gate = await WriteGate.open(this.#check, { ...this.#options, source, compression: codec })
  }

  /** Rejects old records from now on, because the target's retention could not be lifted after all. */
  async applyRetention(): Promise<void> {
    const { placement } = this.#gate
    this.#gate = await WriteGate.open(this.#check, {
      ...this.#options,
      placement,
      compression: this.codec,
      keepsOldRecords: false,
    })
  }

  /** Decides which records are written. A dry run only checks that their schemas could be registered. Throws REFUSED if they can't. */
  async check(
    records: readonly SourceRecord[],
    { isDryRun, isMasked = true }: { readonly isDryRun: boolean; readonly isMasked?: boolean },
  ): Promise<CheckedRecords> {
    const checked = await this.#admitRound(records, { isDryRun, isMasked })
    if (!isDryRun) return checked
    if (checked.kept.length === records.length && checked.kept.every(it => it.record.encodedAs === undefined))
      this.#verified.add(records)
    else this.#verified.end()
    return checked
  }

  async #admitRound(
    records: readonly SourceRecord[],
    { isDryRun, isMasked }: { readonly isDryRun: boolean; readonly isMasked: boolean },
  ): Promise<CheckedRecords> {
    const isVerified = this.#verified.includesAll(records)
    const { readable, leftOut } = await this.#mask(records, isMasked)
    const schemaIds = await this.schemas.find(
      readable.map(it => it.record),
      { isRepeat: isVerified },
    )
    const admitAll = async () => {
      const verdicts: (AdmittedRecord | Rejection)[] = []
      for (const source of readable) {
        const verdict = this.#admit(
          source,
          schemaIds[verdicts.length],
          isVerified ? bothAsIs : this.#chooseFormats(source.record),
        )
        verdicts.push(verdict instanceof Promise ? await verdict : verdict)
      }
      return verdicts
    }
    const verdicts = await admitAll()
    const checked = this.#summarize(readable, verdicts, leftOut)
    if (checked.rejectionError !== undefined && !isDryRun) return checked

    // Only the schemas of admitted records are copied. The records must then be admitted again, with the target's ids.
    const changedKeys = this.schemas.changesKeys()
    if (!this.schemas.use(schemaIds.filter((_, index) => !(verdicts[index] instanceof Rejection)).flat())) return checked
    await (isDryRun ? this.schemas.checkCompatibility() : this.schemas.register())
    if (isDryRun && this.schemas.changesKeys() !== changedKeys) await this.reopen(this.codec)
    return this.#summarize(readable, await admitAll(), leftOut)
  }

  async #mask(records: readonly SourceRecord[], isMasked: boolean) {
    const { change: maskRecords, request } = this.#context
    if (request.masking !== undefined && maskRecords === undefined)
      throw new Error('a copy that is to be masked needs withMasking')
    // A damaged record represents a whole range of offsets that cannot be read.
    const damaged = records.filter(it => it.record.damage !== undefined)
    const leftOut = damaged.map(({ record }) => ({ reason: damagedReason, records: endOf(record) - record.offset }))
    const intact = records.filter(it => it.record.damage === undefined)
    if (maskRecords === undefined || !isMasked) return { readable: intact, leftOut }
    const readable: SourceRecord[] = []
    for (const [index, recordOrReason] of (await maskRecords(intact)).entries()) {
      if (typeof recordOrReason === 'string') leftOut.push({ reason: recordOrReason, records: 1 })
      else readable.push({ partition: (intact[index] as SourceRecord).partition, record: recordOrReason })
    }
    return { readable, leftOut }
  }

  #admit(
    { partition, record }: SourceRecord,
    schemaIds: readonly SchemaId<CandidateSchema>[] | undefined,
    formats: CandidateRecord['formats'],
  ) {
    const translated = schemaIds === undefined ? record : this.schemas.translate(record, schemaIds)
    // No spread, which would take longer than all the checks.
    const { key, value, headers } = toEncodedRecord(record)
    return this.#gate.admit({
      key,
      value,
      headers,
      sourcePartition: partition,
      timestampMs: this.#context.request.keepTimestamp ? record.timestampMs : undefined,
      formats,
      translated: translated === record ? undefined : toEncodedRecord(translated),
    })
  }

  #chooseFormats(record: LogRecord): CandidateRecord['formats'] {
    const { topic, withSchemas } = this.#context.request
    if (withSchemas) return undefined
    // Without schemas, the user means the bytes of whatever has a schema id. That does not make them readable as plain JSON.
    const findFormat = (part: RecordPart) =>
      this.#gate.isPlainJson(part) || findFraming(topic, part, record) === undefined ? undefined : 'as-is'
    return { key: findFormat('key'), value: findFormat('value') }
  }

  #summarize(
    records: readonly SourceRecord[],
    verdicts: readonly (AdmittedRecord | Rejection)[],
    unreadable: CopyPosition['leftOut'],
  ): CheckedRecords {
    const kept: CopiedRecord[] = []
    const rejected: CopyPosition['leftOut'] = []
    let rejectionError: Error | undefined
    for (let index = 0; index < verdicts.length; index++) {
      const verdict = verdicts[index] as AdmittedRecord | Rejection
      const source = records[index] as SourceRecord
      if (!(verdict instanceof Rejection)) {
        kept.push({ source, record: verdict, line: source.record.offset })
        continue
      }
      rejected.push({ reason: verdict.reason, records: 1 })
      // An outage says nothing about the record.
      if (!this.#context.request.skipsRefused || verdict.code === 'registry-unavailable')
        rejectionError ??= toCopyError(verdict, source)
    }
    return { kept, leftOut: sumLeftOut(unreadable, rejected), rejectedCount: rejected.length, rejectionError }
  }
}

/** A copy cannot correct a record. */
const copyHints: Readonly<Partial<Record<Rejection['code'], string>>> = {
  'missing-key': 'Skip such records, or copy to a topic that is not compacted.',
  poison: 'Skip such records, or copy their bytes as they are.',
}

function toCopyError(rejection: Rejection, { record, partition }: SourceRecord): FailureError {
  const error = rejection.toError(`at offset ${record.offset} of partition ${partition}`)
  const hint = copyHints[rejection.code]
  return hint === undefined ? error : new FailureError({ ...error.failure, hint })
}

/** Says in which registry the records' schema ids have their meaning. */
function describeOrigin({ source, target, request }: CopyContext): NonNullable<GateOptions['origin']> {
  const origin = { topic: request.topic, isMasked: request.masking !== undefined }
  if (request.withSchemas && source.registry !== null)
    return { ...origin, schemas: registrySchemas(source.registry), translatesIds: true }
  if (request.withSchemas && target.registry !== null && !isSameCluster(source.client, target.client))
    return { ...origin, schemas: undefined, requiresProof: true }
  return { ...origin, schemas: target.registry === null ? undefined : registrySchemas(target.registry) }
}

/** The cluster id alone does not tell a copy of a data directory from its original. */
function isSameCluster(first: KafkaClient, second: KafkaClient): boolean {
  const one = first.cluster()
  const other = second.cluster()
  const sharesBroker = [...one.brokers.values()].some(a => [...other.brokers.values()].some(b => isSameEndpoint(a, b)))
  return one.clusterId === other.clusterId && sharesBroker
}
