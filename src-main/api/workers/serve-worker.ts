// The main code of a worker process, which reads and decodes records for the main process. Each caller, such as a window of the UI, has a
// named *port*, and all ports share the one channel to the main process. Other messages manage the worker: pings, the settings of a
// connection (a *source*), the *guard* that lists values which crashed earlier workers, and values that those workers *remembered*.
// Streams use `emitted(signal, work, newest)`: it yields what `work` emits, and replaces an unread progress report by the newest one.
import { createDispatcher } from '../../base/calls/dispatcher.ts'
import { emitted, newest } from '../../base/calls/emitted.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import { servePort } from '../../base/calls/serve-port.ts'
import { toFailure, badInput } from '../../base/failures.ts'
import type { Failure } from '../../contract/failure.ts'
import type { Port, ToMain, ToWindow } from '../../contract/messages.ts'
import type { ComparisonItem } from '../../contract/views/comparison.ts'
import type { ScanItem } from '../../contract/views/search.ts'
import type { FieldStats } from '../../contract/views/stats.ts'
import { holdsBytes } from '../../contract/wire-format.ts'
import { type CustomDecoder, customDecoders } from '../../formats/decoders/custom/custom-decoder.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import { compareTopics } from '../../records/compare/compare-topics.ts'
import { createKeyTables } from '../../records/keys/serve-keys.ts'
import { readIntactRecord } from '../../records/reading/one-record.ts'
import { hasPoisonTerm, recordFilter } from '../../records/search/record-filter.ts'
import { scan } from '../../records/search/scan-loop.ts'
import { tail } from '../../records/search/tail.ts'
import { computeStats } from '../../records/stats/compute-stats.ts'
import { traceTopics } from '../../records/trace/trace-topics.ts'
import { connectCache } from './cache-channel.ts'
import { noGuard, type DecodeGuard } from './decode-guard.ts'
import { maskingWorkerCalls } from './masking-calls.ts'
import { remember, type FromWorker, type ToWorker } from './messages.ts'
import { pageCalls } from './page-calls.ts'
import type { ParentPort } from './parent-port.ts'
import { schemaCalls } from './schema-calls.ts'
import { openSources } from './sources.ts'
import { copyWorkerCalls, deadLetterCalls, sliceCalls, transferWorkerCalls } from './transfer-calls.ts'
import { autoDecoders, createRequestDecoding, newSeed, runScan, scanClientId, type WorkerContext } from './worker-context.ts'

/** Serves the calls of all ports to this process. The main process may kill it at any time. */
export function serveWorker(parent: ParentPort): void {
  let currentRun: { readonly guard: DecodeGuard; readonly hasCache: boolean } = { guard: noGuard, hasCache: false }
  const cache = connectCache(parent)
  const send = (message: FromWorker) => parent.post(message)
  const getDecoderAt = customDecoders({ onWait: createHeartbeat(send) })
  const sources = openSources(getDecoderAt, send)
  const rememberedValues = new Map<string, unknown>()
  const context = {
    sources,
    guard: () => currentRun.guard,
    cache: () => (currentRun.hasCache ? cache : undefined),
    busy: (forMs: number) => send({ kind: 'busy', forMs }),
    memory: {
      get: (name: string) => rememberedValues.get(name),
      set(name: string, value: unknown) {
        remember(rememberedValues, name, value)
        send({ kind: 'remember', name, value })
      },
    },
  }
  const handlers: Partial<Handlers> = {
    ...pageCalls(context),
    ...schemaCalls(context),
    ...maskingWorkerCalls(context),
    ...searchCalls(context),
    ...deadLetterCalls(context),
    ...transferWorkerCalls(context),
    ...sliceCalls(context),
    ...copyWorkerCalls(context),
    'decoders.add': async ({ path }) => await Promise.resolve(loadDecoder(getDecoderAt(path))),
  }
  // The main process has already checked the caller's transport and the permission to write, so every call counts as one from the UI.
  const dispatcher = createDispatcher({ transport: 'ui', loadHandlers: () => handlers })
  const ports = new Map<string, CallerPort>()
  const getPort = (name: string): CallerPort => {
    const existingPort = ports.get(name)
    if (existingPort !== undefined) return existingPort
    const port = createCallerPort(name, send, () => ports.delete(name))
    ports.set(name, port)
    servePort(port, { dispatcher, appVersion: '', toFailure: withDetails, report: () => undefined })
    return port
  }
  parent.onMessage(raw => {
    const message = raw as ToWorker
    if (message.kind === 'port') getPort(message.port).take(message.message)
    else if (message.kind === 'closed') ports.get(message.port)?.close()
    else if (message.kind === 'ping') send({ kind: 'pong' })
    else if (message.kind === 'guard') currentRun = message
    else if (message.kind === 'source') sources.set(message.connection, message.source)
    else if (message.kind === 'remembered') remember(rememberedValues, message.name, message.value)
  })
  // Loading is complete. From now on, a missed ping means that the worker is stuck.
  send({ kind: 'pong' })
}

const heartbeatEveryMs = 500

/**
 * This process cannot respond to pings while it waits for a custom decoder, so it sends pongs on its own. The decoder has its own timeout.
 */
function createHeartbeat(send: (message: FromWorker) => void): () => void {
  let sentAtMs = 0
  return () => {
    if (performance.now() - sentAtMs < heartbeatEveryMs) return
    sentAtMs = performance.now()
    send({ kind: 'pong' })
  }
}

/** Only checks that the file can be loaded. The main process adds it to the list. */
function loadDecoder(decoder: CustomDecoder): string {
  try {
    decoder.load()
    return decoder.fileName
  } catch (error) {
    throw error instanceof DecodeError ? badInput(error.message) : error
  }
}

/** Keeps the stack trace of an internal error. The main process logs it, and hides it from the UI. */
function withDetails(error: unknown): Failure {
  const failure = toFailure(error)
  if (failure.code !== 'BUG') return failure
  return { ...failure, message: error instanceof Error ? (error.stack ?? error.message) : String(error) }
}

/** The worker's end of one caller's port. All ports share the channel to the main process. */
interface CallerPort extends Port<unknown, ToWindow> {
  /** Passes a message from the caller to the port's listener. */
  take(message: ToMain): void
}

function createCallerPort(name: string, send: (message: FromWorker) => void, forgetPort: () => void): CallerPort {
  const closeListeners = new Set<() => void>([forgetPort])
  let messageListener: (message: unknown) => void = () => undefined
  return {
    take: message => messageListener(message),
    send(message) {
      // A result without binary data is sent as JSON text, which the main process passes on without parsing it.
      if (message.kind !== 'ok' || holdsBytes(message.value)) send({ kind: 'port', port: name, message })
      else send({ kind: 'json', port: name, id: message.id, text: JSON.stringify(message.value) })
    },
    onMessage(listener) {
      messageListener = listener
    },
    onClose: listener => void closeListeners.add(listener),
    close() {
      for (const listener of closeListeners) listener()
      closeListeners.clear()
    },
    bufferedBytes: () => 0,
  }
}

/** Handlers that read many records or run a filter. The main process runs each in a dedicated worker, and limits their number. */
const searchCalls = (context: WorkerContext) => {
  const { sources } = context
  const keyTables = createKeyTables({ nowMs: Date.now, busy: context.busy })
  return {
    'records.scan': (request, { signal }) =>
      runScan(context, request, ({ client, schemas }) => {
        const decoding = createRequestDecoding(context, request, schemas)
        return emitted(signal, (emit, runSignal) => scan({ client, request, decoding, signal: runSignal, emit }), newestProgress)
      }),
    'records.stats': (request, { signal }) =>
      runScan(context, request, ({ client, schemas }) => {
        const source = { client, request, decoding: createRequestDecoding(context, request, schemas) }
        return emitted<FieldStats>(
          signal,
          async (emit, runSignal) => emit(await computeStats({ ...source, signal: runSignal, onProgress: emit })),
          newest,
        )
      }),
    'records.compare': (request, { signal }) =>
      sources.run(request.connection, scanClientId, firstSource =>
        sources.run(request.to.connection, scanClientId, secondSource => {
          const first = { client: firstSource.client, decoding: createRequestDecoding(context, request, firstSource.schemas) }
          const secondDecoding = createRequestDecoding(context, request.to, secondSource.schemas)
          const second = { client: secondSource.client, decoding: secondDecoding }
          const run = async (emit: (item: ComparisonItem) => void, runSignal: AbortSignal) => {
            const onProgress = (progress: number) => emit({ state: 'running', progress })
            emit(await compareTopics({ request, first, second, signal: runSignal, onProgress, busy: context.busy }))
          }
          return emitted(signal, run, newest)
        }),
      ),
    async 'records.testFilter'(request, { signal }) {
      const { client, schemas } = await sources.open(request.connection)
      const decoding = createRequestDecoding(context, request, schemas)
      const filter = recordFilter(request.filter, decoding)
      const { record } = await readIntactRecord(client, request, signal)
      if (hasPoisonTerm(request.filter)) await decoding.loadUsualFormats()
      await decoding.prepare([record])
      return runFilter(() => filter.matches(request.partition, record))
    },
    'records.tail': (request, { signal }) =>
      sources.run(request.connection, 'brokerbench', ({ client, schemas }) =>
        tail({ client, request, signal, decoding: createRequestDecoding(context, request, schemas), from: request.from }),
      ),
    'trace.follow': (request, { signal }) =>
      sources.run(request.connection, scanClientId, ({ client, schemas }) => {
        const decodingFor = (topic: string) => createRequestDecoding(context, autoDecoders(topic), schemas)
        return emitted(signal, (emit, runSignal) =>
          traceTopics({ client, request, decodingOf: decodingFor, signal: runSignal, emit }),
        )
      }),
    'keys.read': (request, { signal }) =>
      runScan(context, request, ({ client, schemas }) =>
        keyTables.read({ client, request, decoding: createRequestDecoding(context, request, schemas), signal, seed: newSeed() }),
      ),
    'keys.page': request => keyTables.page(request),
    'storage.compactionForecast': (request, { signal }) =>
      sources.run(request.connection, scanClientId, async function* ({ client, files }) {
        const { runCompactionForecast } = await import('../../storage-inspection/forecast/worker-forecast.ts')
        const { directory } = sources.get(request.connection)
        const logSource = { client, files, directory }
        yield* emitted(
          signal,
          (emit, runSignal) => runCompactionForecast(request, { ...logSource, signal: runSignal, emit }),
          newest,
        )
      }),
  } satisfies Partial<Handlers>
}

/** Replaces an unread progress report by a newer one. Hits are never dropped. */
const newestProgress = (unreadItem: ScanItem, newItem: ScanItem): ScanItem | undefined =>
  unreadItem.kind === 'progress' && newItem.kind !== 'hits' ? newItem : undefined

/** Reports an error in the user's expression, or in decoding this record, as bad input. */
function runFilter(matches: () => boolean): boolean {
  try {
    return matches()
  } catch (error) {
    // Errors from the filter's context are not instances of this context's Error, so only their text is used.
    throw badInput(`the filter failed on this record: ${String((error as { message?: unknown } | null)?.message ?? error)}`)
  }
}
