// A "run" produces many records from a template, from the lines of a file, or generated from a schema, and streams its progress.
// A transactional run with the outcome `ask` keeps its transaction open after the last record, until `end` commits or aborts it.
import { randomBytes, randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { describeTransaction } from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ProduceProgress } from '../../contract/views/records.ts'
import { badInput, notFound } from '../../base/failures.ts'
import { seededRandom } from '../../base/random.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { createRecordFactory } from './record-factory.ts'
import { createRunProducer, rehearseRun, sendAll, toTransactionalId, type ProduceManyRequest } from './run.ts'
import { createRunCounts, type RunCounts } from './run-counts.ts'
import type { TemplateContext } from './template.ts'
import type { CheckedProducer } from './write-check/checked-producer.ts'
import { Rejection } from './write-check/rejection.ts'
import { openTypedGate, toCandidate } from './write-check/typed-record.ts'
import type { WriteGate } from './write-check/write-gate.ts'
import type { WriteCheck } from './write-check/write-check.ts'

const progressEveryMs = 250
const transactionPollMs = 1_000

export interface ProduceRunsOptions {
  readonly nowMs: () => number
  /** Converts the `file` of a request to the path that is opened. */
  readonly pathOf: (path: string) => string
}

export interface ProduceRuns {
  /** Sends the records of a run. Ends after the last record or when the signal aborts, which also aborts an open transaction. */
  start(
    client: KafkaClient,
    request: ProduceManyRequest,
    signal: AbortSignal,
    check: WriteCheck,
  ): AsyncGenerator<ProduceProgress, void>
  /** Stops a run, or commits or aborts its open transaction. Throws NOT_FOUND if it has none. */
  end(request: ParsedOf<'records.endProduce'>): void
}

type Outcome = 'commit' | 'abort'

/** Manages runs that each produce many records. */
export function createProduceRuns({ nowMs, pathOf }: ProduceRunsOptions): ProduceRuns {
  /** The runs that are waiting for the user to end their transaction, by run id. */
  const waitingRuns = new Map<string, (outcome: Outcome) => void>()
  const stopsByRun = new Map<string, AbortController>()
  const waitForOutcome = (runId: string, signal: AbortSignal): Promise<Outcome> =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted()
      const onAbort = () => {
        waitingRuns.delete(runId)
        reject(signal.reason as Error)
      }
      signal.addEventListener('abort', onAbort, { once: true })
      waitingRuns.set(runId, outcome => {
        signal.removeEventListener('abort', onAbort)
        waitingRuns.delete(runId)
        resolve(outcome)
      })
    })
  return {
    async *start(client, request, signal, check) {
      const runId = randomBytes(9).toString('base64url')
      const stop = new AbortController()
      const runSignal = AbortSignal.any([signal, stop.signal])
      const produceRun = await prepareRun(client, request, {
        runId,
        path: resolveFile(request, pathOf),
        nowMs,
        signal: runSignal,
        check,
      })
      stopsByRun.set(runId, stop)
      try {
        yield* executeRun(produceRun, outcome =>
          outcome === 'ask' ? waitForOutcome(runId, runSignal) : Promise.resolve(outcome),
        )
      } catch (error) {
        // The records in flight are still written, so the counts are final only when the producer has closed.
        const isStopped = runSignal.aborted && error === runSignal.reason
        const abortsTransaction = isStopped && request.transaction !== null
        if (abortsTransaction) await produceRun.producer.abortTransaction()
        await produceRun.producer.close().catch(() => undefined)
        yield reportProgress(produceRun, 'stopped', abortsTransaction ? 'aborted' : null)
        if (!isStopped || signal.aborted) throw error
      } finally {
        stopsByRun.delete(runId)
        stop.abort()
        // This also aborts an open transaction.
        await produceRun.producer.close().catch(() => undefined)
      }
    },
    end({ run: runId, outcome }) {
      if (outcome === 'stop') return stopsByRun.get(runId)?.abort()
      const decide = waitingRuns.get(runId)
      if (decide === undefined) throw notFound('this run has no open transaction')
      decide(outcome)
    },
  }
}

function resolveFile(request: ProduceManyRequest, pathOf: (path: string) => string): string | null {
  if (request.file === null) return null
  if (request.generate.includes('value'))
    throw badInput('values cannot be both generated and read from a file', 'Remove the file, or stop generating values.')
  const path = pathOf(request.file)
  if (!existsSync(path)) throw notFound(`${path} does not exist`)
  return path
}

interface ProduceRun {
  readonly runId: string
  readonly request: ProduceManyRequest
  readonly producer: CheckedProducer
  readonly counts: RunCounts
  readonly partitionerNote: string | undefined
  readonly gate: WriteGate
  send(): Promise<void>
  /** Whether the coordinator reports the transaction as aborted. False if it cannot be reached. */
  isAborted(): Promise<boolean>
}

interface RunOptions {
  readonly runId: string
  /** The file whose lines fill the template, if any. */
  readonly path: string | null
  readonly nowMs: () => number
  readonly signal: AbortSignal
  readonly check: WriteCheck
}

/** Checks the whole request before the first record is sent. */
async function prepareRun(client: KafkaClient, request: ProduceManyRequest, options: RunOptions): Promise<ProduceRun> {
  const { runId, path, nowMs, signal, check } = options
  // The encoders serialize the keys and values, for example with a schema from the registry.
  const encoders = await check.loadEncoders(request)
  const gate = await openTypedGate(check, request)
  const seed = request.seed ?? randomInt(2 ** 32)
  // The rehearsal has its own factory and random numbers, so that it creates the same records as the run.
  const createJob = () => {
    const createContent = createRecordFactory(request, encoders)
    const createRecord = async (context: TemplateContext) => {
      const verdict = await gate.admit(toCandidate(createContent(context), request))
      if (verdict instanceof Rejection) throw verdict.toError(`number ${formatCount(context.index + 1)}`)
      return verdict
    }
    return { request, createRecord, random: seededRandom(seed), nowMs, signal, path }
  }
  await rehearseRun(createJob())
  const producer = createRunProducer(client, request, runId)
  // `sendAll` updates these counts, and the progress reports read them.
  const counts = createRunCounts(() => performance.now())
  const isAborted = () =>
    describeTransaction(client, toTransactionalId(runId), { signal, timeoutMs: transactionPollMs }).then(
      // Fencing the producer aborts its transaction, and leaves the id in the state `Empty`.
      ({ state }) => ['PrepareAbort', 'CompleteAbort', 'Empty'].includes(state),
      () => false,
    )
  const partitionerNote = gate.findPartitionerNote(request)
  return {
    runId,
    request,
    producer,
    counts,
    partitionerNote,
    gate,
    isAborted,
    send: () => sendAll({ ...createJob(), producer, counts }),
  }
}

function reportProgress(
  { runId, request, counts, partitionerNote, gate: { validationNote } }: ProduceRun,
  state: ProduceProgress['state'],
  outcome: ProduceProgress['outcome'] = null,
): ProduceProgress {
  // With a file, the total is unknown (null), because the file may have fewer lines than requested.
  const total = request.file === null ? (request.count ?? 1) : null
  return {
    ...counts.progress({ run: runId, state, total, outcome }),
    ...(partitionerNote !== undefined && { partitionerNote }),
    ...(validationNote !== undefined && { validationNote }),
  }
}

/** Sends the records and ends their transaction, yielding the progress. */
async function* executeRun(
  run: ProduceRun,
  resolveOutcome: (requested: Outcome | 'ask') => Promise<Outcome>,
): AsyncGenerator<ProduceProgress, void> {
  const { request, producer, send } = run
  if (request.transaction !== null) producer.beginTransaction()
  const sendingAll = send()
  // A failure is thrown by the `await` below. Until then, it must not count as an unhandled rejection.
  sendingAll.catch(() => undefined)
  yield reportProgress(run, 'sending')
  while (await isPending(sendingAll, progressEveryMs)) yield reportProgress(run, 'sending')
  await sendingAll
  if (request.transaction === null) return yield reportProgress(run, 'done')
  const pendingOutcome = resolveOutcome(request.transaction.outcome)
  // The run may be cancelled during the next `yield`. That rejection must not count as unhandled either.
  pendingOutcome.catch(() => undefined)
  if (request.transaction.outcome === 'ask') yield reportProgress(run, 'waiting')
  // An administrator or the timeout may abort the transaction meanwhile. Without a record, the coordinator has none to report.
  const hasRecords = reportProgress(run, 'waiting').acked > 0
  while (await isPending(pendingOutcome, transactionPollMs))
    if (hasRecords && (await run.isAborted())) return yield reportProgress(run, 'done', 'aborted')
  const outcome = await pendingOutcome
  await (outcome === 'commit' ? producer.commitTransaction() : producer.abortTransaction())
  yield reportProgress(run, 'done', outcome === 'commit' ? 'committed' : 'aborted')
}

/** Whether the promise is still pending after `withinMs`. A rejection counts as settled. */
async function isPending(promise: Promise<unknown>, withinMs: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined
  const timedOut = new Promise<boolean>(resolve => {
    timer = setTimeout(() => resolve(true), withinMs)
  })
  const settled = promise.then(
    () => false,
    () => false,
  )
  try {
    return await Promise.race([settled, timedOut])
  } finally {
    clearTimeout(timer)
  }
}
