import {
  type Decoding,
  type DecodingChoice,
  type SchemaSources,
  type Part,
  newDecoding,
} from '../../formats/decoders/decoding.ts'
import type { DecodeGuard } from './decode-guard.ts'
import type { OpenSource, Sources } from './sources.ts'
import { createHash } from 'node:crypto'
import { openSync, writeSync } from 'node:fs'
import { decodePart, decodePreview, detectDecoder } from '../../formats/decoders/decode.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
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
const largeBytes = 1_048_576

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
  let checkedBytes = 0
  const announceIfLarge = ({ length }: Pick<Uint8Array, 'length'>) => {
    if (length >= largeBytes) busy(Math.ceil((length / largeBytes) * msPerMebibyte))
  }
  return {
    ...decoding,
    whole(...args) {
      announceIfLarge(args[1])
      return decoding.whole(...args)
    },
    checkFormat(...args) {
      // A page checks all its values in one step, so smaller ones add up.
      checkedBytes += args[1].length
      announceIfLarge({ length: checkedBytes })
      if (checkedBytes >= largeBytes) checkedBytes = 0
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

/** Reads from this machine have no budget. */
export function chooseBackgroundClient(sources: Sources, connection: string, client: KafkaClient): KafkaClient {
  const { localData, directory } = sources.get(connection)
  return localData === null && directory === null ? backgroundClientOf(client) : client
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

const skippedReason = 'decoding this value took too much time or memory: showing its bytes'
const skippedCheck = { result: { unknown: 'decoding this value took too much time or memory' } }

/**
 * Skips values that have crashed a worker before, and, if `guard` asks for it, notes which value is being decoded. Without either, returns the
 * plain decoding.
 */
function guardedDecoding(choice: DecodingChoice, guard: DecodeGuard): Decoding {
  if (guard.known.length === 0 && guard.notePath === null) return newDecoding(choice)
  const known = new Set(guard.known)
  const note = guard.notePath === null ? () => undefined : openNoteFile(guard.notePath)
  /** Returns undefined for a value that must not be decoded. */
  function runGuarded<T>(
    [part, bytes]: readonly [Part, Uint8Array, ...unknown[]],
    work: () => T,
    decoder = part === 'header' ? 'auto' : choice[part],
  ): { readonly result: T } | undefined {
    const name = identifyValue(`${choice.topic} ${part} ${decoder}`, bytes)
    if (known.has(name)) return undefined
    note(name)
    try {
      return { result: work() }
    } finally {
      note('')
    }
  }
  function runGuardedOrThrow<T>(input: readonly [Part, Uint8Array, ...unknown[]], work: () => T): T {
    const found = runGuarded(input, work)
    if (found === undefined) throw new DecodeError(skippedReason)
    return found.result
  }
  const canSample = (part: Part, bytes: Uint8Array) => runGuarded([part, bytes], () => detectDecoder(bytes), 'auto') !== undefined
  const decoding = newDecoding({ ...choice, canSample, isPlain: true })
  return {
    ...decoding,
    preview: (...input) =>
      runGuarded(input, () => decoding.preview(...input))?.result ?? { ...decodePreview(input[1], 'hex'), reason: skippedReason },
    whole: (...input) =>
      runGuarded(input, () => decoding.whole(...input))?.result ?? { ...decodePart(input[1], 'hex'), reason: skippedReason },
    text: (...input) => runGuardedOrThrow(input, () => decoding.text(...input)),
    checkFormat: (...input) => (runGuarded(input, () => decoding.checkFormat(...input)) ?? skippedCheck).result,
    classify: (...input) => runGuarded(input, () => decoding.classify(...input))?.result ?? { kind: 'other' },
    listKeyForms: (bytes, context) => runGuardedOrThrow(['key', bytes], () => decoding.listKeyForms(bytes, context)),
    spans: (...input) => runGuardedOrThrow(input, () => decoding.spans(...input)),
    compact: (...input) => runGuardedOrThrow(input, () => decoding.compact(...input)),
    isBinary: (...input) => runGuarded(input, () => decoding.isBinary(...input))?.result ?? true,
    isUnreadable: (...input) => runGuarded(input, () => decoding.isUnreadable(...input))?.result ?? true,
  }
}

/** Identifies a value by its bytes and by how they are decoded, wherever it occurs. */
const identifyValue = (decodedAs: string, bytes: Uint8Array): string =>
  `${bytes.length} ${createHash('sha256').update(decodedAs).update(bytes).digest('hex')}`

/** Notes the value being decoded, or an empty line. The write is synchronous, so that it survives a crash of this process. */
function openNoteFile(path: string): (name: string) => void {
  const file = openSync(path, 'w', 0o600)
  return name => void writeSync(file, `${name}\n`, 0)
}
