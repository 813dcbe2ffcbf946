// The worker's handlers for moving records: produce, import, export, copy, slices and the replay of dead-letter records.
// `context.sources` provides the Kafka client and the schemas of each connection. That pair is an `OpenSource`, here named `cluster`.
// Short calls share one pair, from `sources.open`. A long job gets its own from `sources.run`, which also takes the client id to use.
import { streamEmitted, keepNewestItem } from '../../base/calls/emitted.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import type { ExportProgress } from '../../contract/views/transfer.ts'
import { checkRequest } from '../../records/produce/write-check/check-request.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import { describeWriteSide } from './write-checks.ts'
import { createProduceRuns } from '../../records/produce/produce-many.ts'
import { produceOne } from '../../records/produce/produce-one.ts'
import type { DeadLetterReader } from '../../transfer/dead-letters/dead-letter-records.ts'
import { describeDeadLetter, probeDeadLetters, readDeadLetters } from '../../transfer/dead-letters/read-dead-letters.ts'
import { journalPath, ReplayJournal } from '../../transfer/dead-letters/replay-journal.ts'
import { planReplay } from '../../transfer/dead-letters/replay-plan.ts'
import { replayDeadLetters } from '../../transfer/dead-letters/replay.ts'
import { exportRecords } from '../../transfer/export/export.ts'
import { importRecords } from '../../transfer/import/import.ts'
import { previewImport } from '../../transfer/import/preview.ts'
import { exportKeys } from './export-keys.ts'
import type { OpenSource } from './sources.ts'
import {
  autoDecoders,
  createRequestDecoding,
  createHashSeed,
  scanClientId,
  openSource,
  type WorkerContext,
} from './worker-context.ts'
import { runCopyJob, runCopyPreview } from './copy-job.ts'
import { runSliceJob, runSlicePreview } from './slice-job.ts'

interface TopicRequest {
  readonly connection: string
  readonly topic: string
}

/** Runs a job, and streams the progress reports that it emits. A newer report replaces one that has not been read yet. */
const streamProgress = <Progress>(
  signal: AbortSignal,
  job: (emit: (progress: Progress) => void, runSignal: AbortSignal) => Promise<void>,
): AsyncGenerator<Progress, void> => streamEmitted<Progress>(signal, job, keepNewestItem)

/** Handlers that write records or files. The main process checks whether that is allowed, and passes absolute paths. */
export function transferWorkerCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  // Paths are already absolute, so `pathOf` has nothing to resolve.
  const produceRuns = createProduceRuns({ nowMs: Date.now, pathOf: path => path })
  /**
   * A write check compares new records with the format and the schemas that the topic already uses. `describeWriteSide` collects what
   * such a check needs from a connection: its clients, its registry and its decoders.
   */
  const openWriteCheck = ({ connection, topic }: TopicRequest, cluster: OpenSource) =>
    WriteCheck.open({ ...describeWriteSide(context, connection, cluster), topic })
  return {
    async 'records.produce'(request, { signal }) {
      const cluster = await sources.open(request.connection)
      return await produceOne(cluster.client, request, { nowMs: Date.now, signal, check: await openWriteCheck(request, cluster) })
    },
    async 'records.checkWrite'(request) {
      const check = await openWriteCheck(request, await sources.open(request.connection))
      return await checkRequest(check, request, Date.now())
    },
    'records.produceMany': (request, { signal }) =>
      sources.run(request.connection, scanClientId, async function* (cluster) {
        yield* produceRuns.start(cluster.client, request, signal, await openWriteCheck(request, cluster))
      }),
    // Commits or aborts the open transaction of a `records.produceMany` run.
    async 'records.endProduce'(request) {
      produceRuns.end(request)
      return await Promise.resolve(null)
    },
    'transfer.export': (request, { signal }) =>
      sources.run(request.connection, scanClientId, ({ client, schemas }) => {
        const { path, keys } = request
        const jobInput = { client, request, path, decoding: createRequestDecoding(context, request, schemas) }
        return streamProgress<ExportProgress>(signal, async (emit, runSignal) => {
          const exportJob = { ...jobInput, signal: runSignal, emit }
          // With `keys`, only the latest record of each key is exported.
          if (keys === undefined) await exportRecords(exportJob)
          else await exportKeys(exportJob, keys, createHashSeed())
        })
      }),
    // The preview of an import.
    async 'transfer.preview'(request, { signal }) {
      const cluster = await sources.open(request.connection)
      const { client, schemas } = cluster
      const check = await openWriteCheck(request, cluster)
      // `autoDecoders` detects the formats of keys and values, because this request names none.
      const decoding = createRequestDecoding(context, autoDecoders(request.topic), schemas)
      const { timeZone } = sources.get(request.connection)
      return await previewImport({ client, request, path: request.path, timeZone, decoding, check, signal })
    },
    'transfer.import': (request, { signal }) =>
      sources.run(request.connection, scanClientId, async function* (cluster) {
        const { timeZone } = sources.get(request.connection)
        const jobInput = {
          client: cluster.client,
          request,
          path: request.path,
          timeZone,
          check: await openWriteCheck(request, cluster),
        }
        yield* streamProgress(signal, (emit, runSignal) => importRecords({ ...jobInput, signal: runSignal, emit }))
      }),
  }
}

/** Handlers for copying records. The main process checks whether the target is writable. */
export function copyWorkerCalls(context: WorkerContext): Partial<Handlers> {
  /** The controller that stops each running copy, by the copy's id (`request.run`), which the main process always sets. */
  const stopControllers = new Map<string | undefined, AbortController>()
  return {
    'transfer.previewCopy': (request, { signal }) => runCopyPreview(context, request, signal),
    async *'transfer.copy'(request, { signal }) {
      const stop = new AbortController()
      stopControllers.set(request.run, stop)
      try {
        yield* runCopyJob(context, request, { cancelSignal: signal, stopSignal: stop.signal })
      } finally {
        stopControllers.delete(request.run)
      }
    },
    async 'transfer.stopCopy'({ run }) {
      stopControllers.get(run)?.abort()
      return await Promise.resolve(null)
    },
  }
}

/** Handlers that take a *slice*: an extract of a cluster's topics, which is written to files. */
export function sliceCalls(context: WorkerContext): Partial<Handlers> {
  return {
    'slices.preview': (request, { signal }) => runSlicePreview(context, request, signal),
    'slices.take': (request, { signal }) => runSliceJob(context, request, signal),
  }
}

/**
 * Handlers that read dead-letter records, and replay ("send") them to their original topic or to another one. A "reader" is the client,
 * the topic and the signal with which the records are read. A topic's "journal" is a file that lists the records that have been replayed.
 */
export function deadLetterCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  return {
    // Checks whether a topic has dead-letter records. `inBackground` limits how much this may download from a remote cluster.
    'deadLetters.probe': async ({ connection, topic }, { signal }) =>
      await probeDeadLetters({ client: (await openSource(sources, { connection, inBackground: true })).client, topic, signal }),
    'deadLetters.detail': async (request, { signal }) =>
      await describeDeadLetter(await openReader(context, request, signal), request.letter),
    'deadLetters.sent': async (request, { signal }) =>
      (await openJournal(context, request.connection, await openReader(context, request, signal))).entries(),
    'deadLetters.read': (request, { signal }) =>
      sources.run(request.connection, scanClientId, ({ client, schemas }) => {
        const decoding = createRequestDecoding(context, request, schemas)
        // Each item carries records, so all items are streamed, and not just the newest.
        return streamEmitted(signal, async (emit, runSignal) => {
          const reader = { ...request, client, signal: runSignal }
          const firstReplayAtMs = await findFirstReplayMs(context, request.connection, reader)
          await readDeadLetters({ ...reader, decoding, emit, firstReplayAtMs })
        })
      }),
    async 'deadLetters.plan'(request, { signal }) {
      const reader = await openReader(context, request, signal)
      const writeSide = describeWriteSide(context, request.connection, await sources.open(request.connection))
      const journal = await openJournal(context, request.connection, reader)
      return await planReplay({ ...request, ...reader, writeSide, journal })
    },
    'deadLetters.send': (request, { signal }) =>
      sources.run(request.connection, scanClientId, async function* (cluster) {
        const { connection, topic } = request
        const { client } = cluster
        const writeSide = describeWriteSide(context, connection, cluster)
        const journal = await openJournal(context, connection, { client, topic, signal })
        const replayJob = { ...request, client, writeSide, journal }
        yield* streamProgress(signal, (emit, runSignal) => replayDeadLetters({ ...replayJob, signal: runSignal, emit }))
      }),
  }
}

async function openReader({ sources }: WorkerContext, { connection, topic }: TopicRequest, signal: AbortSignal) {
  const { client } = await sources.open(connection)
  return { client, topic, signal }
}

async function openJournal({ sources }: WorkerContext, connection: string, reader: DeadLetterReader): Promise<ReplayJournal> {
  const { sentLetters: journalFolder } = sources.get(connection)
  return new ReplayJournal(await journalPath(journalFolder, reader))
}

/** Returns the time of the topic's first replay, or infinity if there has been none. */
async function findFirstReplayMs(context: WorkerContext, connection: string, reader: DeadLetterReader): Promise<number> {
  // An unreadable journal is ignored here, because `deadLetters.sent` reports it.
  const journal = await openJournal(context, connection, reader).catch(() => undefined)
  const replays = journal?.entries() ?? []
  return replays.reduce((earliestMs, it) => Math.min(earliestMs, it.atMs), Number.POSITIVE_INFINITY)
}
