// The `produce` command. Its arguments become the requests of the Produce form, and standard input becomes an import from a pipe.
import { randomUUID } from 'node:crypto'
import { readOnlyError } from '../../../../broker-core/client/write-guard.ts'
import { toFailure } from '../../../base/failures.ts'
import type { InputOf } from '../../../contract/contract.ts'
import type { ProduceProgress } from '../../../contract/views/records.ts'
import type { TransferProgress } from '../../../contract/views/transfer.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { type CommandApi, openClusterApi } from '../../connection/command-api.ts'
import { announceDefaultTarget } from '../../connection/command-cluster.ts'
import { NotRunningFailure } from '../../connection/control-client.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { untilAborted } from '../../shell/input-lines.ts'
import { withNotation } from './avro-json-option.ts'
import { type ProduceArguments, type ProduceContext, parseProduceArguments, produceOptions } from './produce-options.ts'
import { describeIncomplete, describeProduced, listAdvice, type ProduceResult } from './produce-output.ts'
import { runStoppable } from './stoppable-run.ts'

export const produce = defineCommand({
  summary: 'Sends a record, or those of standard input as they arrive, encoded like the other records of the topic.',
  options: produceOptions,
  examples: [
    `orders --key A-1 --value '{"total":5}' --header source=shell`,
    'orders --key A-1 --tombstone',
    `orders --generate --count 1000 --rate 50 --key 'A-{{counter}}'`,
  ],
  async run(context) {
    const { given, io } = context
    const parsed = parseProduceArguments(context)
    const cluster = await openClusterApi(context, [parsed.topic])
    if (cluster.isDefault) announceDefaultTarget(context)
    let result: ProduceResult = { topic: parsed.topic, records: 0, partitions: [], unconfirmed: 0 }
    const job: ProduceJob = { ...context, ...parsed, cluster, onResult: it => (result = { topic: parsed.topic, ...it }) }
    const outcome = await runJob(job).then(
      isDone => ({ isDone, error: undefined }),
      (error: unknown) => ({ isDone: false, error }),
    )
    if (given.json) await io.write(`${JSON.stringify(result)}\n`)
    else if (result.records > 0)
      await io.write(
        `${[describeProduced(result), result.partitionerNote ?? [], result.validationNote ?? []].flat().join('\n')}\n`,
      )
    if (!outcome.isDone) throw explainEnd(outcome.error, result, cluster)
    // Otherwise a failure earlier in the pipeline would end with status 0.
    if (result.records === 0) throw new CommandFailure('Nothing was produced: standard input has no records.')
  },
})

interface ProduceJob extends ProduceContext, ProduceArguments {
  readonly cluster: CommandApi
  readonly onResult: (result: Omit<ProduceResult, 'topic'>) => void
}

async function runJob(job: ProduceJob): Promise<boolean> {
  const { readOnlyName } = job.cluster
  // The write guard would reject the records too, but only after the user has corrected them.
  if (readOnlyName !== undefined) throw readOnlyError(readOnlyName)
  return await withNotation(job, isAvroJson => (job.readsInput ? produceInput : produceArguments)(job, isAvroJson))
}

function explainEnd(error: unknown, result: ProduceResult, cluster: CommandApi): unknown {
  const written = describeIncomplete(result)
  if (error instanceof NotRunningFailure) return new CommandFailure(`The app has stopped. ${written}`)
  if (error instanceof CommandFailure) return error
  const failure = error === undefined ? undefined : toFailure(error)
  if (failure === undefined || failure.code === 'CANCELLED') return new CommandFailure(`Stopped. ${written}`)
  if (failure.code === 'BUG' || (failure.code === 'READ_ONLY' && result.records === 0)) return error
  return new CommandFailure(
    `${withoutControls(failure.message.replace(/\.$/, ''))}. ${written}`,
    undefined,
    listAdvice(failure, cluster),
  )
}

type TypedRecord = Omit<InputOf<'records.produceMany'>, 'connection' | 'count'>

/** Resolves with false if it was stopped. */
async function produceArguments(job: ProduceJob, isAvroJson: boolean | undefined): Promise<boolean> {
  const { given, io, cluster, onResult } = job
  const { generate = [], ...record } = await createTypedRecord(job, isAvroJson)
  if (given.count !== undefined || generate.length > 0) return await produceMany(job, { ...record, generate })
  io.signal.throwIfAborted()
  try {
    // Ctrl+C waits for the response, because a cancelled request may still be written.
    const { signal } = new AbortController()
    const { partition, offset, partitionerNote, validationNote } = await cluster.call(
      'records.produce',
      { ...record, fillPlaceholders: true },
      { signal },
    )
    onResult({
      records: 1,
      partitions: [{ partition, records: 1, firstOffset: offset, lastOffset: offset }],
      unconfirmed: 0,
      partitionerNote,
      validationNote,
    })
    return true
  } catch (error) {
    const { code, rejection } = toFailure(error)
    if (rejection === undefined && !certainRejections.has(code)) onResult({ records: 0, partitions: [], unconfirmed: 1 })
    throw error
  }
}

const certainRejections: ReadonlySet<string> = new Set(['BAD_INPUT', 'NOT_FOUND', 'READ_ONLY', 'REFUSED'])

async function createTypedRecord(
  { given, cluster, topic, headers }: ProduceJob,
  isAvroJson: boolean | undefined,
): Promise<TypedRecord> {
  const { key, value, subject, type } = given
  const toPart = (text: string | undefined) => (text === undefined ? null : { encoding: 'text' as const, text })
  const target = {
    topic,
    partition: given.partition ?? null,
    partitioner: given.partitioner ?? 'auto',
    headers: headers.map(({ name, text }) => ({ name, value: toPart(text) })),
  }
  if (!given.generate && subject === undefined && type === undefined)
    return { ...target, key: toPart(key), value: toPart(value), encode: !given['no-encode'], isAvroJson }
  const plan = await cluster.call('records.planWrite', {
    ...target,
    key: { text: given.generate ? key : (key ?? null) },
    value: { text: value, subject, type },
    isAvroJson,
    fillPlaceholders: true,
  })
  const generate = (['key', 'value'] as const).filter(part => plan[part]?.example !== undefined)
  return { ...target, key: plan.key?.input ?? null, value: plan.value?.input ?? null, generate }
}

async function produceMany({ given, io, cluster, onResult }: ProduceJob, record: TypedRecord): Promise<boolean> {
  let last: ProduceProgress | undefined
  const onItem = (progress: ProduceProgress) => {
    last = progress
    const { acked, sent, ranges, partitionerNote, validationNote } = progress
    onResult({
      records: acked,
      partitions: ranges ?? [],
      unconfirmed: ranges === undefined ? null : sent - acked,
      partitionerNote,
      validationNote,
    })
  }
  const request = { ...record, count: given.count ?? 1, ratePerSecond: given.rate ?? null }
  await runStoppable(
    io.signal,
    signal => cluster.run('records.produceMany', request, { signal, onItem }),
    async signal => last && (await cluster.call('records.endProduce', { run: last.run, outcome: 'stop' }, { signal })),
  )
  return last?.state === 'done'
}

const wholeValue = { key: null, value: 'whole', headers: null, partition: null, timestamp: null } as const

/** Resolves with false if it was stopped. */
async function produceInput(job: ProduceJob, isAvroJson: boolean | undefined): Promise<boolean> {
  const { given, io, cluster, topic, headers, onResult } = job
  const { key, partition, subject, type, format, rate: ratePerSecond } = given
  const run = randomUUID()
  const request = {
    topic,
    run,
    path: '-',
    format: 'jsonl',
    pipe: { key, headers, partition, subject, type, format, ratePerSecond, isFile: io.inputKind === 'file' },
    partitioner: given.partitioner ?? 'auto',
    keepPartition: given['keep-partitions'],
    keepTimestamp: given['keep-times'],
    encode: !given['no-encode'],
    reading: { fields: given['whole-value'] ? wholeValue : null, isAvroJson },
  } as const
  const feedFailed = new AbortController()
  let last: TransferProgress | undefined
  await runStoppable(
    AbortSignal.any([io.signal, feedFailed.signal]),
    async signal => {
      const onItem = (progress: TransferProgress) => {
        if (last === undefined) feedInput(job, run, signal).catch((error: unknown) => feedFailed.abort(error))
        last = progress
        const { records, ranges = [], unconfirmed = null, line = 1, done, notes, validationNote } = progress
        onResult({
          records,
          partitions: ranges,
          unconfirmed,
          partitionerNote: notes?.[0],
          validationNote,
          ...(!done && { nextLine: line }),
        })
      }
      await cluster.run('transfer.import', request, { signal, onItem })
    },
    signal => cluster.call('transfer.stopImport', { run }, { signal }),
  )
  if (last?.done !== true && !io.signal.aborted) feedFailed.signal.throwIfAborted()
  return last?.done === true
}

const chunkBytesMax = 1_048_576

async function feedInput({ io, cluster }: ProduceJob, run: string, ended: AbortSignal): Promise<void> {
  const signal = AbortSignal.any([ended, io.signal])
  const feed = (content: string | null) => cluster.call('transfer.feedImport', { run, content }, { signal: ended })
  for await (const chunk of untilAborted(io.input, signal))
    for (let start = 0; start < chunk.length; start += chunkBytesMax)
      if (!(await feed(Buffer.from(chunk.subarray(start, start + chunkBytesMax)).toString('base64')))) return
  if (!signal.aborted) await feed(null)
}
