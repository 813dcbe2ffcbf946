// The worker's handlers for moving records: produce, export and the replay of dead-letter records.
// Most handlers first get a `cluster`, which has the Kafka client and the schemas of the request's connection:
// - A short call uses `sources.open`, whose client is shared by all short calls.
// - A long job runs inside `runWithOwnClient`, so that it does not slow down the others.
import { streamEmitted, keepNewestItem } from '../../base/calls/emitted.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import { refused } from '../../base/failures.ts'
import type { ReplayProgress } from '../../contract/views/dead-letters.ts'
import type { ExportProgress } from '../../contract/views/transfer.ts'
import { describeWriteSide } from './write-checks.ts'
import type { DeadLetterReader } from '../../transfer/dead-letters/dead-letter-records.ts'
import { findCustomHeadersProblem, openCustomHeaders, saveCustomHeaders } from '../../settings/dead-letter-headers.ts'
import { fetchAllTopics } from '../../sampling/topics/all-topics.ts'
import { findOpenDeadLetters } from '../../transfer/dead-letters/explain-dead-letter.ts'
import { openJournal } from '../../transfer/dead-letters/open-journal.ts'
import {
  assertHeadersExist,
  describeDeadLetter,
  describeHeaders,
  probeDeadLetters,
  readDeadLetters,
} from '../../transfer/dead-letters/read-dead-letters.ts'
import { journalPath, lockJournal, ReplayJournal } from '../../transfer/dead-letters/replay-journal.ts'
import { planReplay } from '../../transfer/dead-letters/replay-plan.ts'
import { replayDeadLetters } from '../../transfer/dead-letters/replay.ts'
import { exportRecords, exportTopicSet } from '../../transfer/export/export.ts'
import { exportKeys } from './export-keys.ts'
import { produceWorkerCalls } from './produce-calls.ts'
import type { OpenSource } from './sources.ts'
import {
  createRequestDecoding,
  createHashSeed,
  createSetDecodings,
  scanClientId,
  openSource,
  type WorkerContext,
} from './worker-context.ts'

interface TopicRequest {
  readonly connection: string
  readonly topic: string
}

/** Streams the items of a long job, and closes the job's client when it has ended. */
const runWithOwnClient = <Item>(
  { sources }: WorkerContext,
  connection: string,
  job: (cluster: OpenSource) => AsyncIterable<Item>,
): AsyncGenerator<Item, void> => sources.run(connection, scanClientId, job)

/**
 * Runs a job, and streams the progress reports that it emits. A newer report replaces one that has not been read yet. The job's
 * `runSignal` aborts if the call is cancelled, and also if the stream is no longer read.
 */
const streamProgress = <Progress>(
  signal: AbortSignal,
  job: (emit: (progress: Progress) => void, runSignal: AbortSignal) => Promise<void>,
): AsyncGenerator<Progress, void> => streamEmitted<Progress>(signal, job, keepNewestItem)

/** Handlers that write records or files. The main process checks whether that is allowed, and passes absolute paths. */
export function transferWorkerCalls(context: WorkerContext): Partial<Handlers> {
  return {
    ...produceWorkerCalls(context),
    'transfer.export': (request, { signal }) =>
      runWithOwnClient(context, request.connection, ({ client, schemas }) => {
        const { path, keys } = request
        const jobInput = { client, request, path, decoding: createRequestDecoding(context, request, schemas) }
        return streamProgress<ExportProgress>(signal, async (emit, runSignal) => {
          const exportJob = { ...jobInput, threads: context.threads, signal: runSignal, emit }
          // With `keys`, only the latest record of each key is exported.
          if (keys === undefined) await exportRecords(exportJob)
          else await exportKeys(exportJob, keys, createHashSeed())
        })
      }),
    'topicSet.export': (request, { signal }) =>
      runWithOwnClient(context, request.connection, ({ client, schemas }) => {
        const job = {
          client,
          request,
          path: request.path,
          threads: context.threads,
          createDecoding: createSetDecodings(context, request.decoders, schemas),
        }
        return streamProgress<ExportProgress>(signal, (emit, runSignal) => exportTopicSet({ ...job, signal: runSignal, emit }))
      }),
  }
}

/**
 * Handlers that read dead-letter records, and replay them to their original topic or to another one. The names of the calls say "send"
 * for a replay. Each dead-letter topic has a journal, which is a file that lists the records that have been replayed.
 */
export function deadLetterCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  const findFolder = ({ connection }: TopicRequest) => sources.get(connection).sentLetters
  return {
    // Checks whether a topic has dead-letter records.
    async 'deadLetters.probe'(request, { signal }) {
      // `inBackground` limits how much this may download from a remote cluster.
      const { client } = await openSource(sources, { connection: request.connection, inBackground: true })
      // Unlike `createReader`, this tolerates unreadable custom headers, so that the tab appears and reports them.
      const { topic } = request
      return await probeDeadLetters({ client, topic, signal, customHeaders: openCustomHeaders(findFolder(request))(topic) })
    },
    'deadLetters.headers': async (request, { signal }) => await describeHeaders(await openReader(context, request, signal)),
    async 'deadLetters.setHeaders'(request, { signal }) {
      if (request.headers !== null) await assertHeadersExist(await openReader(context, request, signal), request.headers)
      saveCustomHeaders(findFolder(request), request.topic, request.headers)
      return null
    },
    // Describes one record, whose id is `request.letter`.
    async 'deadLetters.detail'(request, { signal }) {
      const reader = await openReader(context, request, signal)
      return await describeDeadLetter(reader, request.letter)
    },
    // Lists the earlier replays.
    async 'deadLetters.sent'(request, { signal }) {
      const reader = await openReader(context, request, signal)
      const journal = await openJournal(findFolder(request), reader)
      return journal.entries()
    },
    async 'deadLetters.findOpen'(request, { signal }) {
      const { client } = await sources.open(request.connection)
      const journalFolder = findFolder(request)
      return await findOpenDeadLetters(request, await fetchAllTopics(client, { signal }), {
        client,
        signal,
        journalFolder,
        findCustomHeaders: openCustomHeaders(journalFolder),
      })
    },
    async 'deadLetters.close'(request, { signal }) {
      const reader = await openReader(context, request, signal)
      const { topic: to, ...witness } = request.resent
      const lock = await lockJournal(findFolder(request), reader)
      try {
        const journal = new ReplayJournal(await journalPath(findFolder(request), reader))
        const atMs = reader.client.env.clock.nowMs()
        journal.add({ state: 'sent', atMs, to, letters: [request.letter], ...(witness.offset >= 0 && { witness }) })
        return null
      } finally {
        lock.release()
      }
    },
    'deadLetters.read': (request, { signal }) =>
      runWithOwnClient(context, request.connection, ({ client, schemas }) => {
        const decoding = createRequestDecoding(context, request, schemas)
        // Unlike progress reports, each item carries records, so none may replace another.
        return streamEmitted(signal, async (emit, runSignal) => {
          const reader = { ...request, ...createReader(context, request, client, runSignal) }
          // A record that is older than the first replay cannot be a replayed one that has failed again.
          const firstReplayAtMs = await findFirstReplayMs(findFolder(request), reader)
          await readDeadLetters({ ...reader, decoding, emit, firstReplayAtMs })
        })
      }),
    // Works out what a replay would do. `writeSide` has what is needed to check the records against their target topic.
    async 'deadLetters.plan'(request, { signal }) {
      const reader = await openReader(context, request, signal)
      const cluster = await sources.open(request.connection)
      const writeSide = describeWriteSide(context, request.connection, cluster)
      const journal = await openJournal(findFolder(request), reader, request.letters)
      return await planReplay({ ...request, ...reader, writeSide, journal })
    },
    'deadLetters.send': (request, { signal }) =>
      runWithOwnClient(context, request.connection, async function* (cluster) {
        const reader = createReader(context, request, cluster.client, signal)
        const writeSide = describeWriteSide(context, request.connection, cluster)
        yield* streamProgress<ReplayProgress>(signal, async (emit, runSignal) => {
          const lock = await lockJournal(findFolder(request), reader)
          try {
            const journal = await openJournal(findFolder(request), reader, request.letters)
            await replayDeadLetters({ ...request, ...reader, writeSide, journal, signal: runSignal, emit })
          } finally {
            lock.release()
          }
        })
      }),
  }
}

function createReader(
  { sources }: WorkerContext,
  { connection, topic }: TopicRequest,
  client: DeadLetterReader['client'],
  signal: AbortSignal,
): DeadLetterReader {
  const folder = sources.get(connection).sentLetters
  const problem = findCustomHeadersProblem(folder)
  if (problem !== undefined)
    throw refused(
      problem,
      'Update Brokerbench if a newer release wrote it. Otherwise, correct it, or delete it and name the headers again.',
    )
  return { client, topic, signal, customHeaders: openCustomHeaders(folder)(topic) }
}

/** Returns what is needed to read a dead-letter topic with the shared client. */
async function openReader(context: WorkerContext, request: TopicRequest, signal: AbortSignal): Promise<DeadLetterReader> {
  const { client } = await context.sources.open(request.connection)
  return createReader(context, request, client, signal)
}

/** Returns the time of the topic's first replay, or infinity if there has been none. */
async function findFirstReplayMs(journalFolder: string, reader: DeadLetterReader): Promise<number> {
  // An unreadable journal is ignored here, because `deadLetters.sent` reports it.
  const journal = await journalPath(journalFolder, reader)
    .then(path => new ReplayJournal(path))
    .catch(() => undefined)
  const replays = journal?.entries() ?? []
  return replays.reduce((earliestMs, it) => Math.min(earliestMs, it.atMs), Number.POSITIVE_INFINITY)
}
