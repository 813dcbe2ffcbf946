// What the handlers in a worker process share, and how they get a client and a *decoding* (the key and value decoders for one topic).
// A *source* is a connection as the worker sees it. The *guard* protects against values whose decoding crashes the worker.
import type { Decoding, DecodingChoice, SchemaSources } from '../../formats/decoders/decoding.ts'
import type { DecodeGuard } from './decode-guard.ts'
import { guardedDecoding } from './guarded-decoding.ts'
import type { OpenSource, Sources } from './sources.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { oncePer } from '../../base/once.ts'
import { createBackgroundClients } from '../../records/reading/background-reads.ts'
import { attachScanCache } from '../../records/reading/cached-ranges.ts'
import type { RemoteCache } from '../../records/reading/verified-logs.ts'

/** The state that the handlers of a worker process share. */
export interface WorkerContext {
  readonly sources: Sources
  readonly guard: () => DecodeGuard
  /** The cache of the page that the current run belongs to. */
  readonly cache: () => RemoteCache | undefined
  /** Call this before a slow step, because the worker cannot respond to pings until the step is done. */
  readonly busy: (forMs: number) => void
  /** Values that survive a restart of the worker. Null deletes a value. The newest 1,024 are kept. */
  readonly memory: { get(name: string): unknown; set(name: string, value: unknown): void }
}

/** The time allowed for decoding a whole value, which depends on its size. Generous enough for slow machines. */
const msPerMebibyte = 500
const mebibyte = 1_048_576

export interface DecoderSelection {
  readonly topic: string
  readonly keyDecoder: DecodingChoice['key']
  readonly valueDecoder: DecodingChoice['value']
}

/** Creates the decoding that a request specifies. Values that have crashed a worker are not decoded. */
export function createRequestDecoding(
  { guard, busy }: WorkerContext,
  request: DecoderSelection,
  schemas: SchemaSources,
): Decoding {
  const decoding = guardedDecoding(
    { topic: request.topic, key: request.keyDecoder, value: request.valueDecoder, ...schemas },
    guard(),
  )
  let unannouncedBytes = 0
  /** Tells the main process that decoding will take a while, so that it does not consider the worker stuck. */
  const announceIfLarge = ({ length }: Pick<Uint8Array, 'length'>) => {
    if (length >= mebibyte) busy(Math.ceil((length / mebibyte) * msPerMebibyte))
  }
  return {
    ...decoding,
    // In each of these methods, the second argument is the bytes to decode.
    whole(...args) {
      announceIfLarge(args[1])
      return decoding.whole(...args)
    },
    checkFormat(...args) {
      // A page checks all its values in one step, so smaller ones add up.
      unannouncedBytes += args[1].length
      announceIfLarge({ length: unannouncedBytes })
      if (unannouncedBytes >= mebibyte) unannouncedBytes = 0
      return decoding.checkFormat(...args)
    },
    text(...args) {
      announceIfLarge(args[1])
      return decoding.text(...args)
    },
  }
}

export const autoDecoders = (topic: string): DecoderSelection => ({ topic, keyDecoder: 'auto', valueDecoder: 'auto' })

const backgroundClientOf = oncePer((client: KafkaClient) => createBackgroundClients(client)('worker'))

export interface SourceRequest {
  readonly connection: string
  /** For reads that the user did not ask for. On another cluster, their client has a budget for Fetch requests. */
  readonly inBackground?: boolean | undefined
}

export async function openSource(sources: Sources, { connection, inBackground }: SourceRequest): Promise<OpenSource> {
  const source = await sources.open(connection)
  return inBackground === true ? { ...source, client: chooseBackgroundClient(sources, connection, source.client) } : source
}

/** Returns a client with a download budget, except for the local cluster and log directories, which are read from this machine. */
export function chooseBackgroundClient(sources: Sources, connection: string, client: KafkaClient): KafkaClient {
  const { localData, directory } = sources.get(connection)
  const isRemote = localData === null && directory === null
  return isRemote ? backgroundClientOf(client) : client
}

/** The client id for long runs. */
export const scanClientId = 'brokerbench-scan'

/** Runs a scan of one topic with its own client, which reads through the cache of its page, if it has one. */
export function runScan<Item>(
  { sources, cache }: WorkerContext,
  { connection, topic }: { readonly connection: string; readonly topic: string },
  work: (source: OpenSource) => AsyncIterable<Item>,
): AsyncGenerator<Item, void> {
  const pageCache = cache()
  return sources.run(connection, scanClientId, source => {
    if (pageCache !== undefined) attachScanCache(source.client, topic, pageCache)
    return work(source)
  })
}

/** Returns a random seed for hashing keys. */
export const newSeed = (): number => Math.floor(Math.random() * 2 ** 32)
