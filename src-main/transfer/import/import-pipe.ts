// Produces the records of a pipe as they arrive. Unlike a file, a pipe cannot be checked in advance, so a rejected line ends the import,
// and every line before it is written.
import { collectBatches } from '../../base/batches.ts'
import { runSteps, type Steps, waitFor } from '../../base/steps.ts'
import { withEnvelopeHeaders, encodePart } from '../../records/produce/encode-record.ts'
import { InputNotation } from '../../records/produce/input-notation.ts'
import { ProducedRanges } from '../../records/produce/produced-ranges.ts'
import { createRecordFactory } from '../../records/produce/record-factory.ts'
import type { EncodingChoice } from '../../records/produce/write-check/choose-encoding.ts'
import type { PartHandling } from '../../records/produce/write-check/part-check.ts'
import { Rejection } from '../../records/produce/write-check/rejection.ts'
import { readBatchLimit } from '../../records/produce/write-check/target-limits.ts'
import { type CandidateRecord, WriteGate } from '../../records/produce/write-check/write-gate.ts'
import { FailureError } from '../../contract/failure.ts'
import { rulesOfTopic } from '../partitioner.ts'
import { openWriter, type TransferredRecord } from '../record-writer.ts'
import type { ImportJob } from './import.ts'
import type { InputPipe } from './input-pipe.ts'
import { emptyParseOptions } from './open-record-file.ts'
import { type PipedRecord, readPipedRecords } from './pipe-reader.ts'

type PipeRequest = NonNullable<ImportJob['request']['pipe']>

const progressEveryMs = 250

/** The first report invites the input. The last one says what was written, also after a failure or a stop. */
export async function importPipe(job: ImportJob, pipe: PipeRequest, input: InputPipe): Promise<void> {
  const { client, request, signal } = job
  const { topic } = request
  const startMs = performance.now()
  const gates = await openGates(job)
  const completeRecord = createRecordCompleter(job, pipe)
  const notation = await InputNotation.open(job.check, {
    isAvroJson: request.reading?.isAvroJson,
    encode: request.encode,
    subjects: { value: pipe.subject },
  })
  const rules = await rulesOfTopic(client, topic, gates.text.placement, signal)
  const batchBytesMax = readBatchLimit(gates.text.configs)
  const writer = await openWriter({ client, topic, rules, batchBytesMax, ratePerSecond: pipe.ratePerSecond ?? null, signal })
  const ranges = new ProducedRanges()
  const counts = { sent: 0, notWritten: 0 }
  let reportedAtMs = startMs
  let partitionerNote: string | undefined
  const report = (end?: { readonly done: boolean }) => {
    reportedAtMs = performance.now()
    const { records, line } = writer
    const validationNote = gates.text.validationNote ?? gates.raw.validationNote
    job.emit({
      path: input.path,
      phase: 'writing',
      bytes: input.sizeBytes,
      recordsTotal: null,
      tookMs: reportedAtMs - startMs,
      records,
      line,
      scanned: counts.sent,
      ranges: ranges.list(),
      done: end?.done === true,
      ...(partitionerNote !== undefined && { notes: [partitionerNote] }),
      ...(validationNote !== undefined && { validationNote }),
      ...(end && { unconfirmed: counts.sent - counts.notWritten - records }),
    })
  }

  function* admit(read: PipedRecord): Steps<TransferredRecord> {
    const gate = read.hasRawBytes ? gates.raw : gates.text
    const record = notation.convert(read.record, read.line)
    if (record instanceof Rejection) throw record.toError(`in line ${read.line}`)
    const candidate = yield* completeRecord({ ...read, record })
    partitionerNote ??= gate.findPartitionerNote(candidate)
    const result = gate.admit(candidate)
    const verdict = result instanceof Promise ? yield* waitFor(result) : result
    if (verdict instanceof Rejection) throw verdict.toError(`in line ${read.line}`)
    return { record: verdict, line: read.line }
  }

  let inputError: { readonly error: unknown } | undefined
  // An error only ends the records, so that the writer waits for the acknowledgements of all earlier ones.
  async function* admitRecords(): AsyncGenerator<TransferredRecord[], void> {
    const reading = { ...(request.reading ?? emptyParseOptions), timeZone: request.reading?.timeZone ?? job.timeZone ?? 'UTC' }
    // A record that waits for its turn would have an old time in its key or headers.
    const lengthMax = pipe.ratePerSecond === undefined ? undefined : 1
    const options = { ...pipe, reading, encode: request.encode }
    try {
      const batches = notation.observeBatches(readPipedRecords(input, options))
      yield* collectBatches(batches, read => runSteps(admit(read)), lengthMax)
    } catch (error) {
      inputError = { error }
    }
  }

  const stopReading = () => input.fail(signal.reason)
  signal.addEventListener('abort', stopReading)
  let isDone = false
  try {
    report()
    await writer.write(admitRecords(), {
      onSent: () => void (counts.sent += 1),
      onNotWritten: () => void (counts.notWritten += 1),
      onError: error => input.fail(error),
      onAcknowledged(_item, metadata) {
        ranges.add(metadata)
        if (performance.now() - reportedAtMs >= progressEveryMs) report()
      },
    })
    await writer.close()
    if (inputError !== undefined) throw inputError.error
    isDone = true
  } finally {
    signal.removeEventListener('abort', stopReading)
    input.fail(new FailureError({ code: 'CANCELLED', message: 'the import has ended' }))
    report({ done: isDone })
  }
}

/** The checks of a record depend on whether its line has text or raw bytes. */
async function openGates({ check, request }: ImportJob): Promise<Record<'text' | 'raw', WriteGate>> {
  const open = (format: PartHandling, first?: WriteGate) =>
    WriteGate.open(check, {
      audience: 'user',
      format: request.encode === false ? 'as-is' : format,
      origin: { schemas: undefined },
      topic: first,
      partitioner: request.partitioner,
      // Only a sample of the source could show that its partitions suit the target.
      keepPartitions: request.keepPartition === true,
    })
  const text = await open('encode')
  return { text, raw: await open('encode-with-schema', text) }
}

/** Returns a function that adds the request's key, headers, partition and schema to each record. */
function createRecordCompleter(job: ImportJob, pipe: PipeRequest): (read: PipedRecord) => Steps<CandidateRecord> {
  const { encode, keepTimestamp } = job.request
  const toPart = (text: string | null | undefined) => (typeof text === 'string' ? { encoding: 'text' as const, text } : null)
  const fillTemplates = createRecordFactory({
    key: toPart(pipe.key),
    value: null,
    headers: pipe.headers.map(({ name, text }) => ({ name, value: toPart(text) })),
  })
  const encodeValue = pipe.subject === undefined && pipe.type === undefined ? undefined : createValueEncoder(job, pipe)
  let index = 0
  return function* ({ record, position, line }) {
    const given = fillTemplates({ index: index++, line: '', nowMs: Date.now(), random: Math.random })
    const keptHeaders = record.headers.filter(({ key }) => !pipe.headers.some(({ name }) => name === key))
    // In a line with an offset, the partition and the time describe the original record. In any other, they are instructions.
    const isCopy = position !== undefined
    const envelopes = encode === false ? undefined : record.envelopes
    const candidate: CandidateRecord = {
      key: given.key ?? record.key,
      value: record.value,
      headers: [...keptHeaders, ...given.headers],
      partition: pipe.partition ?? (isCopy ? undefined : record.partition),
      sourcePartition: record.partition,
      timestampMs: isCopy && !keepTimestamp ? undefined : record.timestampMs,
      envelopes: envelopes === undefined || given.key === null ? envelopes : withoutOriginal(envelopes, 'key'),
    }
    return encodeValue === undefined ? candidate : yield* encodeValue(candidate, line)
  }
}

type Envelopes = NonNullable<CandidateRecord['envelopes']>

/** For a part that is replaced. It keeps its schema, but nothing that would restore its old content. */
function withoutOriginal(envelopes: Envelopes, part: 'key' | 'value'): Envelopes {
  const { alternatives, byteChecks } = envelopes
  return {
    ...envelopes,
    [part]: envelopes[part] ?? alternatives?.[part]?.envelope,
    byteChecks: { key: byteChecks?.key, value: byteChecks?.value, [part]: undefined },
    alternatives: { key: alternatives?.key, value: alternatives?.value, [part]: undefined },
  }
}

/** The first value settles whatever `subject` and `type` leave open. */
function createValueEncoder({ check }: ImportJob, { subject, type }: PipeRequest) {
  let choice: EncodingChoice | undefined
  return function* (record: CandidateRecord, line: number): Steps<CandidateRecord> {
    if (record.value === null) return record
    const text = record.envelopes?.alternatives?.value?.text ?? Buffer.from(record.value).toString()
    try {
      choice ??= yield* waitFor(check.chooseEncoding('value', { text, subject, type }))
      if (choice.kind === 'plain') return record
      const { encoding, encoders } = choice.loaded
      return {
        ...record,
        value: encodePart({ ...encoding, text: choice.isQuoted ? JSON.stringify(text) : text }, 'value', encoders),
        headers: withEnvelopeHeaders(record.headers, encoders),
        ...(record.envelopes && { envelopes: { ...withoutOriginal(record.envelopes, 'value'), value: undefined } }),
        formats: { value: 'check' },
      }
    } catch (error) {
      if (!(error instanceof FailureError)) throw error
      throw new FailureError({
        ...error.failure,
        message: `the record in line ${line} cannot be written: ${error.failure.message}`,
      })
    }
  }
}
