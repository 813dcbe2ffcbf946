// What an import and its preview share: the survey of the file, and the gate that each of its records has to pass.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { collectBatches } from '../../base/batches.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { KeyPartitioning } from '../../contract/partitioners.ts'
import type { ImportPosition } from '../../contract/views/transfer.ts'
import { InputNotation } from '../../records/produce/input-notation.ts'
import { Rejection } from '../../records/produce/write-check/rejection.ts'
import { hasCleanupPolicy } from '../../records/produce/write-check/target-limits.ts'
import type { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import { type AdmittedRecord, WriteGate } from '../../records/produce/write-check/write-gate.ts'
import { isSkippable } from '../../shared/import-format.ts'
import { formatQuotedList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { detectOddTime } from '../../shared/time/record-time.ts'
import { readPlacement } from '../partitioner.ts'
import { isBase64Name } from './known-fields.ts'
import { sortByOffset } from './offset-order.ts'
import type { ReadRecord } from './record-file.ts'
import { restoreSourceKeys } from './source-keys.ts'
import { type FileSurvey, type SurveyOptions, surveyFile } from './survey-file.ts'

export interface ImportContext<Request> {
  readonly client: KafkaClient
  readonly request: Request
  readonly path: string
  readonly check: WriteCheck
  /** Applies to times in the file without a time zone. Default: UTC. */
  readonly timeZone?: string
  readonly signal: AbortSignal
}

type PlanRequest = ParsedOf<'transfer.preview'> & { readonly continueFrom?: ImportPosition | undefined }

interface PlanOptions extends Omit<SurveyOptions, 'findTargetTypes'> {
  /** True if the import will lift the topic's retention. */
  readonly keepsOldRecords: boolean
}

export class ImportPlan {
  readonly survey: FileSurvey
  readonly gate: WriteGate
  /** The format in which records were encoded, such as Avro. Final after the records have been read once. */
  encodedAs: string | undefined
  readonly #request: PlanRequest
  readonly #signal: AbortSignal
  readonly #notation: InputNotation
  readonly #skippedByReason = new Map<string, number>()
  #hasRecords = false
  #hasKeys = false
  #firstTombstoneLine: number | undefined
  #timeWarning: string | undefined

  private constructor(
    { request, signal }: ImportContext<PlanRequest>,
    survey: FileSurvey,
    gate: WriteGate,
    notation: InputNotation,
  ) {
    this.#notation = notation
    this.#request = request
    this.#signal = signal
    this.survey = survey
    this.gate = gate
  }

  /** Throws NOT_FOUND or BAD_INPUT for a file that cannot be read at all. */
  static async open(context: ImportContext<PlanRequest>, { keepsOldRecords, ...options }: PlanOptions): Promise<ImportPlan> {
    const { request, path, check, timeZone = 'UTC', signal } = context
    const { continueFrom, keepPartition } = request
    const survey = await surveyFile(
      { ...request, path, timeZone, signal, detectBytesMax: options.bytesMax ?? Number.POSITIVE_INFINITY },
      { ...options, findTargetTypes: names => check.findValueTypes(names) },
    )
    if (request.encode !== false) survey.file.enforceSchemaTypes?.()
    const hasRawBytes = request.requiresFormat !== true && survey.file.names.some(isBase64Name)
    const gate = await WriteGate.open(check, {
      // The dialog asks about a guess in its preview.
      audience: request.isInteractive === true ? 'user' : 'script',
      isConfirmed: request.isConfirmed === true,
      // The records of the first attempt must not count as the topic's format.
      format:
        request.encode === false || continueFrom?.needsNoFormatCheck === true
          ? 'as-is'
          : hasRawBytes
            ? 'encode-with-schema'
            : 'encode',
      origin: { schemas: undefined },
      keepsOldRecords,
      source: request.encode === false ? survey.source : await restoreSourceKeys(survey.source, check.encoders.key),
      partitioner: request.partitioner,
      ...(keepPartition !== undefined && { keepPartitions: keepPartition }),
      ...(continueFrom && { placement: readPlacement(continueFrom, { keepsPartitions: keepPartition !== false }) }),
    })
    const isAvroJson = request.reading?.isAvroJson ?? (request.format === 'csv' ? false : undefined)
    const notation = await InputNotation.open(check, { isAvroJson, encode: request.encode })
    await notation.survey(survey.file, { bytesMax: options.bytesMax, signal })
    return new ImportPlan(context, survey, gate, notation)
  }

  /** Yields the records as they are written; each call starts with the first. Throws at a rejected one, unless those are skipped. */
  batches({ inAnyOrder = false } = {}): AsyncGenerator<ReadRecord<AdmittedRecord>[], void> {
    this.#skippedByReason.clear()
    const { file, isReordered } = this.survey
    const source = isReordered && !inAnyOrder ? sortByOffset(file.batches(), this.#signal) : file.batches()
    let isFirst = true
    const accept = ({ record, line, bytes }: ReadRecord, verdict: AdmittedRecord | Rejection) => {
      if (verdict instanceof Rejection) return void this.#skipOrThrow(verdict, line)
      this.encodedAs ??= verdict.encodedAs
      this.#hasKeys ||= record.key !== null
      if (record.value === null) this.#firstTombstoneLine ??= line
      if (isFirst) this.#timeWarning = describeOddTime(record.timestampMs, line)
      isFirst = false
      return { record: verdict, line, bytes }
    }
    return collectBatches(source, read => {
      this.#hasRecords = true
      const converted = this.#notation.convert(read.record, read.line)
      if (converted instanceof Rejection) return accept(read, converted)
      const { key, value, headers, timestampMs, partition: sourcePartition } = converted
      // The gate would encode a part that names its schema, whatever its `format`.
      const envelopes = this.#request.encode === false ? undefined : read.record.envelopes
      const verdict = this.gate.admit({ key, value, headers, timestampMs, sourcePartition, envelopes })
      return verdict instanceof Promise ? verdict.then(it => accept(read, it)) : accept(read, verdict)
    })
  }

  #skipOrThrow(rejection: Rejection, line: number): void {
    if (this.#request.skipsRefused !== true || !isSkippable(rejection.code)) throw rejection.toError(`in line ${line}`)
    this.#signal.throwIfAborted()
    this.#skippedByReason.set(rejection.reason, (this.#skippedByReason.get(rejection.reason) ?? 0) + 1)
  }

  /** Whether a resumed import can do without the format check, because that has neither changed nor skipped a record. */
  get needsNoFormatCheck(): boolean {
    return !this.#hasFormat && this.#skippedByReason.size === 0
  }

  get #hasFormat(): boolean {
    return this.gate.hasSchema || this.encodedAs !== undefined
  }

  /** Returns why the records for the target cannot be selected from a file of several topics, or null. */
  findSelectionProblem(): FailureError | null {
    const { topics, file } = this.survey
    const { topic, sourceTopic } = this.#request
    const names = file.sourceTopics?.list().map(it => it.topic) ?? []
    const isUnchosen = topics !== undefined && topics.selected === undefined
    const isMissing = typeof sourceTopic === 'string' && !names.includes(sourceTopic) && file.sourceTopics?.hasUnlisted !== true
    if (!isUnchosen && !isMissing) return null
    const message = `the file has records of ${formatQuotedList(names)}, but none of “${sourceTopic ?? topic}”`
    return new FailureError({ code: 'BAD_INPUT', reason: 'SOURCE_TOPIC_REQUIRED', message })
  }

  /** Undefined unless a key decides a partition. */
  get partitioning(): KeyPartitioning | undefined {
    const keepsPartitions = this.gate.placement.keepsPartitions && this.survey.source.records.length > 0
    return this.#hasKeys && !keepsPartitions && this.gate.partitionCount > 1 ? this.gate.partitioning : undefined
  }

  /** Names what is written as the file has it, but may surprise the user. Final after the records have been read once. */
  listWarnings(): string[] {
    const { file } = this.survey
    const line = hasCleanupPolicy(this.gate.configs, 'compact') ? this.#firstTombstoneLine : undefined
    return [
      file.caveats().warnings,
      line === undefined ? [] : `This topic is compacted, so a null value, as in line ${line}, deletes its key.`,
      this.#timeWarning ?? [],
      this.gate.validationNote ?? [],
      file.findings().warnings,
    ].flat()
  }

  /** Says how the import differs from the file. Final after the records have been read once. */
  listNotes(): string[] {
    const { file, isReordered } = this.survey
    return [
      ...(file.sourceTopics?.describeSkipped() ?? []),
      ...(isReordered ? ['The records are imported in the order of their offsets, which differs from that of the file.'] : []),
      ...[...this.#skippedByReason].map(([reason, count]) => `${plural(count, 'record')} left out because ${reason}.`),
      ...(this.#notation.isAvroJson ? ['The file is read in Avro’s JSON encoding.'] : []),
      ...(this.encodedAs === undefined ? [] : [`The records are encoded as ${this.encodedAs}.`]),
      ...file.caveats().notes,
    ]
  }

  /** A failed export leaves an empty file, whose import must not succeed. Call it after the records have been read once. */
  findMissingRecords(): FailureError | null {
    return this.#hasRecords ? null : new FailureError({ code: 'BAD_INPUT', message: 'the input has no records' })
  }

  /** Returns why a request with `requiresFormat` is rejected, or null. Call it after the records have been read once. */
  findMissingFormat(): FailureError | null {
    const { requiresFormat, topic } = this.#request
    if (requiresFormat !== true || this.#hasFormat) return null
    return new FailureError({ code: 'REFUSED', reason: 'SCHEMAS_UNAVAILABLE', message: `found no format for ${topic}` })
  }
}

/** A field whose name promises milliseconds is taken at its word, because an export has the timestamps that its records had. */
function describeOddTime(timestampMs: number | undefined, line: number): string | undefined {
  const likely = timestampMs === undefined ? undefined : detectOddTime(timestampMs)?.likely
  return likely && `The time in line ${line} seems to be in ${likely.unit}, but is imported as ${timestampMs} milliseconds.`
}
