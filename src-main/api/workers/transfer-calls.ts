// The worker's handlers for moving records: produce, import, export, copy, slices and the replay of dead-letter records.
// `context.sources` provides the Kafka client and the schemas of each connection. That pair is an `OpenSource`, here named `cluster`.
// Short calls share one pair, from `sources.open`. A long job gets its own from `sources.run`, which also takes the client id to use.
import { setMaxListeners } from 'node:events'
import { basename, isAbsolute } from 'node:path'
import { streamEmitted, newest } from '../../base/calls/emitted.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { CopyProgress } from '../../contract/views/copy.ts'
import type { SliceProgress } from '../../contract/views/slices.ts'
import type { ExportProgress } from '../../contract/views/transfer.ts'
import { checkRequest } from '../../records/produce/write-check/check-request.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import { describeWriteSide } from './write-checks.ts'
import { createProduceRuns } from '../../records/produce/produce-many.ts'
import { produceOne } from '../../records/produce/produce-one.ts'
import type { CopyContext } from '../../transfer/copy/copy-context.ts'
import { copyRecords } from '../../transfer/copy/copy-records.ts'
import { withMasking } from '../../transfer/copy/masked-copy.ts'
import { previewCopy } from '../../transfer/copy/preview-copy.ts'
import type { DeadLetterReader } from '../../transfer/dead-letters/dead-letter-records.ts'
import { describeDeadLetter, probeDeadLetters, readDeadLetters } from '../../transfer/dead-letters/read-dead-letters.ts'
import { journalPath, ReplayJournal } from '../../transfer/dead-letters/replay-journal.ts'
import { planReplay } from '../../transfer/dead-letters/replay-plan.ts'
import { replayDeadLetters } from '../../transfer/dead-letters/replay.ts'
import { exportRecords } from '../../transfer/export/export.ts'
import { importRecords } from '../../transfer/import/import.ts'
import { previewImport } from '../../transfer/import/preview.ts'
import { previewSlice, toSliceSelection } from '../../transfer/slices/plan-slice.ts'
import { openMaskSource, createSliceMask } from '../../transfer/slices/slice-mask.ts'
import type { SliceSource } from '../../transfer/slices/slice-source.ts'
import { type TakeOptions, writeSlice } from '../../transfer/slices/take-slice.ts'
import { exportKeys } from './export-keys.ts'
import { loadSourceSecret } from './masking-calls.ts'
import type { OpenSource } from './sources.ts'
import {
  autoDecoders,
  createRequestDecoding,
  newSeed as createHashSeed,
  scanClientId,
  openSource,
  type WorkerContext,
} from './worker-context.ts'

/** Runs a job, and streams the progress reports that it emits. A newer report replaces one that has not been read yet. */
const streamProgress = <Progress>(
  signal: AbortSignal,
  job: (emit: (progress: Progress) => void, runSignal: AbortSignal) => Promise<void>,
): AsyncGenerator<Progress, void> => streamEmitted<Progress>(signal, job, newest)

/** Handlers that write records or files. The main process checks whether that is allowed, and passes absolute paths. */
export function transferWorkerCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  // Paths are already absolute, so `pathOf` has nothing to resolve.
  const produceRuns = createProduceRuns({ nowMs: Date.now, pathOf: path => path })
  /**
   * A write check compares new records with the format and the schemas that the topic already uses. `describeWriteSide` collects what
   * such a check needs from a connection: its clients, its registry and its decoders.
   */
  const openWriteCheck = ({ connection, topic }: { readonly connection: string; readonly topic: string }, cluster: OpenSource) =>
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
  /** The controller that stops each running copy, by the copy's id (`request.run`). */
  const stopControllers = new Map<string | undefined, AbortController>()
  return {
    async 'transfer.previewCopy'(request, { signal }) {
      const unthrottledRequest = { ...request, ratePerSecond: null }
      // The preview is wrapped as a stream with one item, because `withBothClients` only runs streams.
      const previews = withBothClients(context, unthrottledRequest, async function* (clients) {
        yield await previewCopy(await prepareCopy(context, clients, { signal, isPreview: true }))
      })
      for await (const preview of previews) return preview
      throw new Error('the preview ended without a response')
    },
    async *'transfer.copy'(request, { signal }) {
      const stop = new AbortController()
      stopControllers.set(request.run, stop)
      try {
        yield* withBothClients(context, request, clients => {
          const runCopy = async (emit: (progress: CopyProgress) => void, runSignal: AbortSignal) => {
            const copy = await prepareCopy(context, clients, { signal: combineSignals(runSignal, stop.signal), isPreview: false })
            await copyRecords(copy, { emit })
          }
          return streamProgress(signal, runCopy)
        })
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

interface CopyClients {
  /** The request, with the clients of its source and its target. */
  readonly copy: Omit<CopyContext, 'signal'> & { readonly request: ParsedOf<'transfer.copy'> }
  readonly sourceSchemas: OpenSource['schemas']
}

/** Runs the stream `work` with dedicated clients for the source and the target of a copy. */
function withBothClients<Item>(
  context: WorkerContext,
  request: ParsedOf<'transfer.copy'>,
  work: (clients: CopyClients) => AsyncIterable<Item>,
): AsyncGenerator<Item, void> {
  const { sources } = context
  return sources.run(request.connection, scanClientId, from =>
    sources.run(request.to.connection, scanClientId, to => {
      const decoding = createRequestDecoding(context, request, from.schemas)
      const source = describeWriteSide(context, request.connection, from)
      const target = describeWriteSide(context, request.to.connection, to)
      return work({ copy: { source, target, request, decoding }, sourceSchemas: from.schemas })
    }),
  )
}

/** Sets up masking if the request asks for it. Masking replaces sensitive values with pseudonyms, which are derived from a secret. */
function prepareCopy(
  context: WorkerContext,
  { copy, sourceSchemas }: CopyClients,
  { signal, isPreview }: { readonly signal: AbortSignal; readonly isPreview: boolean },
): Promise<CopyContext> {
  const secret = () => loadSourceSecret(context, copy.request.connection)
  return withMasking({ ...copy, signal }, sourceSchemas, { secret, isPreview })
}

/** The combined signal has no limit on listeners, because each request to a broker adds one, which Node would report as a leak. */
function combineSignals(...signals: AbortSignal[]): AbortSignal {
  const combinedSignal = AbortSignal.any(signals)
  setMaxListeners(0, combinedSignal)
  return combinedSignal
}

/**
 * Handlers that take a *slice*: an extract of a cluster's topics. It is written to a bundle file, or to a staging folder from which the
 * main process imports it. The main process passes absolute paths.
 */
export function sliceCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  const toSliceSource = (connection: string, { client }: OpenSource): SliceSource => {
    const { name, registry, directory } = sources.get(connection)
    // The full path of a directory would reveal details of this computer to the recipient of the bundle.
    return { name: isAbsolute(name) ? basename(name) : name, client, registry, directory }
  }
  return {
    'slices.preview': async (request, { signal }) =>
      await previewSlice(
        toSliceSelection(request),
        toSliceSource(request.connection, await sources.open(request.connection)),
        signal,
      ),
    'slices.take': (request, { signal }) =>
      sources.run(request.connection, 'brokerbench-slice', cluster => {
        // The main process sets `stagingFolder` whenever the target is not a bundle, so the default is never used.
        const { target, masking, stagingFolder = '' } = request
        const destination = target.kind === 'bundle' ? target : { stagingFolder }
        const createDecoding = (topic: string) => createRequestDecoding(context, autoDecoders(topic), cluster.schemas)
        const takeSlice = async (emit: (progress: SliceProgress) => void, runSignal: AbortSignal) => {
          const source = toSliceSource(request.connection, cluster)
          // `writeSlice` calls this before it writes anything. Through `scan`, masking can read the selected records in advance.
          const prepareMask: TakeOptions['maskFor'] = async scan => {
            if (masking === null) return undefined
            const maskRequest = { masking, secret: loadSourceSecret(context, request.connection) }
            return await createSliceMask(await openMaskSource(source, runSignal, cluster.schemas), maskRequest, scan)
          }
          const options = { signal: runSignal, onProgress: emit, decodingOf: createDecoding, maskFor: prepareMask }
          const { groups, bytesPerSecond } = request
          emit(await writeSlice({ ...toSliceSelection(request), groups, bytesPerSecond }, source, destination, options))
        }
        return streamProgress(signal, takeSlice)
      }),
  }
}

/** Handlers that read dead-letter records, and replay them to their original topic or to another one. */
export function deadLetterCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  /** A reader is just the client, the topic and the signal with which dead-letter records are read. */
  const openReader = async (
    { connection, topic }: { readonly connection: string; readonly topic: string },
    signal: AbortSignal,
  ) => ({
    client: (await sources.open(connection)).client,
    topic,
    signal,
  })
  /** The journal records which dead-letter records have already been replayed. */
  const openJournal = async (connection: string, reader: DeadLetterReader) => {
    const { sentLetters: journalFolder } = sources.get(connection)
    return new ReplayJournal(await journalPath(journalFolder, reader))
  }
  return {
    // Checks whether a topic has dead-letter records. `inBackground` limits how much this may download from a remote cluster.
    'deadLetters.probe': async ({ connection, topic }, { signal }) =>
      await probeDeadLetters({ client: (await openSource(sources, { connection, inBackground: true })).client, topic, signal }),
    'deadLetters.detail': async (request, { signal }) =>
      await describeDeadLetter(await openReader(request, signal), request.letter),
    'deadLetters.sent': async (request, { signal }) =>
      (await openJournal(request.connection, await openReader(request, signal))).entries(),
    'deadLetters.read': (request, { signal }) =>
      sources.run(request.connection, scanClientId, ({ client, schemas }) => {
        const decoding = createRequestDecoding(context, request, schemas)
        // Each item carries records, so all items are streamed, and not just the newest.
        return streamEmitted(signal, async (emit, runSignal) => {
          const reader = { ...request, client, signal: runSignal }
          // An unreadable journal is ignored here, because `deadLetters.sent` reports it.
          const replays = (await openJournal(request.connection, reader).catch(() => undefined))?.entries() ?? []
          const firstReplayAtMs = replays.reduce((earliestMs, it) => Math.min(earliestMs, it.atMs), Number.POSITIVE_INFINITY)
          await readDeadLetters({ ...reader, decoding, emit, firstReplayAtMs })
        })
      }),
    async 'deadLetters.plan'(request, { signal }) {
      const reader = await openReader(request, signal)
      const writeSide = describeWriteSide(context, request.connection, await sources.open(request.connection))
      return await planReplay({ ...request, ...reader, writeSide, journal: await openJournal(request.connection, reader) })
    },
    'deadLetters.send': (request, { signal }) =>
      sources.run(request.connection, scanClientId, async function* (cluster) {
        const { connection, topic } = request
        const { client } = cluster
        const writeSide = describeWriteSide(context, connection, cluster)
        const replayJob = { ...request, client, writeSide, journal: await openJournal(connection, { client, topic, signal }) }
        yield* streamProgress(signal, (emit, runSignal) => replayDeadLetters({ ...replayJob, signal: runSignal, emit }))
      }),
  }
}
