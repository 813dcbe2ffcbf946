// Runs decoders that users supply as files. A JavaScript file exports `decode`, and optionally `encode`; it runs in a worker thread, while
// this thread blocks until the response arrives. Three things protect the app from code that hangs: each call has a timeout, after which
// the worker is stopped; the value that caused this is not tried again; and a decoder that is often slow is paused.
import { createHash } from 'node:crypto'
import { statSync } from 'node:fs'
import { basename } from 'node:path'
import { unescape } from 'node:querystring'
import { pathToFileURL } from 'node:url'
import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import type { Envelope } from '../../../contract/envelope.ts'
import type { CustomDecoderFile } from '../../../contract/views/app.ts'
import { parseWithBigInts } from '../../json/exact-json.ts'
import { DecodeError } from '../decoder.ts'
import { openAvroFile } from './avro-file.ts'
import {
  type DecoderThread,
  startDecoderThread,
  type DecoderCallContext,
  type ThreadResponse,
  type ThreadRequest,
} from './decoder-thread.ts'

/** The result of `decode`, as UTF-8 unless it was bytes. */
export interface CustomResult {
  readonly kind: 'json' | 'text' | 'bytes'
  readonly bytes: Uint8Array
}

/**
 * A decoder in a user's JavaScript file or Avro schema. It is loaded on first use and reloaded when the file changes. Every method
 * may throw DecodeError.
 */
export interface CustomDecoder {
  readonly fileName: string
  load(): { readonly canEncode: boolean }
  decode(bytes: Uint8Array, context: DecoderCallContext): CustomResult
  /** Describes the prefix before the data, such as a schema id. Only Avro schemas have this method; their `encode` omits the prefix. */
  envelope?(bytes: Uint8Array): Envelope | undefined
  /** If an Avro file defines several types, `schema` names the one to use. */
  encode(json: string, context: DecoderCallContext, schema?: string): Uint8Array
  close(): void
}

export interface CustomOptions {
  /** Called often while the decoder runs, since this process cannot respond to anything else meanwhile. */
  readonly onWait?: () => void
  readonly nowMs?: () => number
  /** The timeout of one call to `decode` or `encode`. */
  readonly callWithinMs?: number
}

const loadTimeoutMs = 10_000
const defaultCallTimeoutMs = 2_000
/** The timeout of a call grows by this much for each MiB of the value. */
const msPerMebibyte = 500
/** The file is checked for changes at most this often. */
const statIntervalMs = 250
const bytesPerMebibyte = 1_048_576

/** Returns a decoder that delegates to the file's current version, and opens the file again after it has been saved. */
export function customDecoder(path: string, options: CustomOptions = {}): CustomDecoder {
  const { nowMs = () => performance.now() } = options
  let current: { readonly stamp: string; readonly decoder: CustomDecoder } | undefined
  let checkedAtMs = 0
  const getCurrentDecoder = (): CustomDecoder => {
    if (current !== undefined && nowMs() - checkedAtMs < statIntervalMs) return current.decoder
    const stamp = readFileStamp(path)
    if (current?.stamp !== stamp) {
      current?.decoder.close()
      current = { stamp, decoder: openFile(path, { ...options, nowMs }) }
    }
    checkedAtMs = nowMs()
    return current.decoder
  }
  return {
    fileName: basename(path),
    load: () => getCurrentDecoder().load(),
    decode: (bytes, context) => getCurrentDecoder().decode(bytes, context),
    envelope: bytes => getCurrentDecoder().envelope?.(bytes),
    encode: (json, context, schema) => getCurrentDecoder().encode(json, context, schema),
    close: () => current?.decoder.close(),
  }
}

/** Returns a string that changes whenever the file is saved. */
function readFileStamp(path: string): string {
  try {
    const stats = statSync(path)
    if (stats.isFile()) return `${stats.ino} ${stats.size} ${stats.mtimeMs}`
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new DecodeError(code === 'ENOENT' ? `the decoder file ${path} does not exist` : `cannot read ${path}: ${message}`)
  }
  throw new DecodeError(`${path} is not a file: name the JavaScript file that exports decode`)
}

function openFile(path: string, options: CustomOptions & Pick<Required<CustomOptions>, 'nowMs'>): CustomDecoder {
  const isAvroSchema = /\.avsc$/i.test(path)
  if (isAvroSchema) return openAvroFile(path)
  return openScriptFile(path, { onWait: () => undefined, callWithinMs: defaultCallTimeoutMs, ...options })
}

/** Runs the current version of a JavaScript file. */
function openScriptFile(path: string, options: Required<CustomOptions>): CustomDecoder {
  const fileName = basename(path)
  const thread = createLazyThread(path, options)
  const breaker = createCircuitBreaker(fileName, options)
  const stoppedCalls = new StoppedCalls()
  /** Sends a request with a timeout, and tells the circuit breaker how long it took. */
  const sendTimed = (request: ThreadRequest, inputBytes: number) => {
    const { send } = thread.load()
    const startMs = options.nowMs()
    const sizeAllowanceMs = (inputBytes / bytesPerMebibyte) * msPerMebibyte
    const response = send(request, options.callWithinMs + sizeAllowanceMs)
    // The time allowed for the value's size is not counted, so that large values don't make a decoder seem slow.
    const countedMs = response.kind === 'stopped' ? options.callWithinMs : options.nowMs() - startMs - sizeAllowanceMs
    breaker.recordCall(countedMs)
    return response
  }
  const call = (request: ThreadRequest, input: Uint8Array): CustomResult => {
    stoppedCalls.throwIfStoppedBefore(request, input)
    breaker.throwIfPaused()
    const response = sendTimed(request, input.length)
    if (response.kind !== 'stopped') return toResult(response, fileName)
    // The call timed out or the worker died. The next call starts a new worker.
    thread.end()
    const problem = `${fileName}: ${request.kind} ${response.why}, and was stopped`
    stoppedCalls.add(request, input, problem)
    throw new DecodeError(problem)
  }
  return {
    fileName,
    load: thread.load,
    close: thread.end,
    decode(bytes, { headers = [], ...context }) {
      // The bytes are views into a fetch response. Sending a view to the worker would copy that whole response, so they are copied first.
      const copies = headers.map(({ name, value }) => ({ name, value: value && new Uint8Array(value) }))
      return call({ kind: 'decode', bytes: new Uint8Array(bytes), context: { ...context, headers: copies } }, bytes)
    },
    encode(text, context) {
      if (!thread.load().canEncode) throw new DecodeError(`${fileName} exports no function encode`)
      return call({ kind: 'encode', value: parseWithBigInts(text), context: { ...context, text } }, Buffer.from(text)).bytes
    },
  }
}

const stoppedCallsMax = 1_000

/** Remembers the inputs on which the worker had to be stopped, so that they fail at once instead of hanging again. */
class StoppedCalls {
  readonly #problemsByHash = new Map<string, string>()

  add(request: ThreadRequest, input: Uint8Array, problem: string): void {
    setNewest(this.#problemsByHash, hashCall(request, input), problem, stoppedCallsMax)
  }

  throwIfStoppedBefore(request: ThreadRequest, input: Uint8Array): void {
    // Most decoders are never stopped, and their inputs need no hashing.
    if (this.#problemsByHash.size === 0) return
    const problem = this.#problemsByHash.get(hashCall(request, input))
    if (problem !== undefined) throw new DecodeError(problem)
  }
}

const hashCall = ({ kind }: ThreadRequest, input: Uint8Array): string =>
  createHash('sha256').update(kind).update(input).digest('base64')

function toResult(response: ThreadResponse, fileName: string): CustomResult {
  if (response.kind === 'failed') throw new DecodeError(formatFailure(response, fileName))
  if (response.kind === 'loaded') throw new Error('a decoder answered a call with its exports')
  return response.kind === 'bytes' ? response : { kind: response.kind, bytes: new TextEncoder().encode(response.text) }
}

/** A file that failed to load is retried after this delay, because one of its imports may have been installed or fixed. */
const retryAfterLoadErrorMs = 5_000
/** The delay is longer if loading had to be stopped, because each attempt may block this thread until the timeout. */
const retryAfterStoppedLoadMs = 30_000

/** Starts the thread and loads the file on first use, and again after the thread was ended. */
function createLazyThread(path: string, { onWait, nowMs }: Required<CustomOptions>) {
  let running: (DecoderThread & { readonly canEncode: boolean }) | undefined
  let failure: { readonly problem: string; readonly retryAtMs: number } | undefined
  return {
    load: () => {
      if (running !== undefined) return running
      if (failure !== undefined && nowMs() < failure.retryAtMs) throw new DecodeError(failure.problem)
      const thread = startDecoderThread(onWait)
      const response = thread.send({ kind: 'load', url: pathToFileURL(path).href }, loadTimeoutMs)
      if (response.kind === 'loaded') {
        running = { ...thread, canEncode: response.canEncode }
        return running
      }
      thread.end()
      const { problem, retryAfterMs } = describeLoadFailure(response, basename(path))
      failure = { problem, retryAtMs: nowMs() + retryAfterMs }
      throw new DecodeError(problem)
    },
    end: () => {
      running?.end()
      running = undefined
    },
  }
}

function describeLoadFailure(
  response: ReturnType<DecoderThread['send']>,
  fileName: string,
): { readonly problem: string; readonly retryAfterMs: number } {
  if (response.kind === 'stopped')
    return { problem: `${fileName}: loading it ${response.why}`, retryAfterMs: retryAfterStoppedLoadMs }
  return { problem: formatFailure(response as FailedResponse, fileName), retryAfterMs: retryAfterLoadErrorMs }
}

const slowCallWindowMs = 30_000
const pauseMs = 30_000

/**
 * A decoder that hangs on every value must not make a page take minutes. If its slow calls add up to three timeouts within 30 s, it is
 * paused for 30 s. A call is slow if it takes an eighth of the timeout or more.
 */
function createCircuitBreaker(fileName: string, { nowMs, callWithinMs }: Required<CustomOptions>) {
  const slowCallMs = callWithinMs / 8
  let slowCalls: { readonly atMs: number; readonly tookMs: number }[] = []
  let pausedUntilMs = Number.NEGATIVE_INFINITY
  return {
    throwIfPaused() {
      if (nowMs() >= pausedUntilMs) return
      throw new DecodeError(
        `${fileName} was too slow for several values, and is paused for ${pauseMs / 1_000} s or until you save it`,
      )
    },
    recordCall(tookMs: number) {
      if (tookMs < slowCallMs) return
      const atMs = nowMs()
      slowCalls = [...slowCalls.filter(call => atMs - call.atMs < slowCallWindowMs), { atMs, tookMs }]
      const totalMs = slowCalls.reduce((sum, call) => sum + call.tookMs, 0)
      if (totalMs >= 3 * callWithinMs) pausedUntilMs = atMs + pauseMs
    },
  }
}

type FailedResponse = Extract<ThreadResponse, { kind: 'failed' }>

const messageCharsMax = 500

const notEvalFrame = /(?!.*\(eval at )/
/** Matches `    at `, optionally followed by `async ` and by a function's name with its opening parenthesis. */
const framePrefix = /\s+at (?:async )?(?:.*? \()?/
/** Matches a file URL, or a path that starts with a slash, a drive letter or two backslashes. */
const absoluteFile = /(?<file>(?:file:\/\/|\/|[A-Za-z]:\\|\\\\).*?)/
const lineAndColumn = /:(?<line>\d+)(?::\d+\)?)?/
/**
 * Matches a path or file URL with a line number, in a stack frame (`    at decode (file:///app/orders.js:3:9)`) or in the first line of
 * a syntax error's stack (`/app/orders.js:3`). Frames of `eval` are left out.
 */
const stackLocation = new RegExp(
  `^${notEvalFrame.source}(?:${framePrefix.source})?${absoluteFile.source}${lineAndColumn.source}$`,
  'gm',
)

/** Formats an error like `orders.js, line 3: the message`. Prefers the innermost frame in the user's own files to one in a package. */
function formatFailure({ message, stack }: FailedResponse, fileName: string): string {
  const locations = [...stack.matchAll(stackLocation)].map(match => match.groups as Record<'file' | 'line', string>)
  const location = locations.find(({ file }) => !file.includes('node_modules')) ?? locations[0]
  const where = location === undefined ? fileName : `${toFileName(location.file)}, line ${location.line}`
  return `${where}: ${message.replace(/\s*\n\s*/g, ' ').slice(0, messageCharsMax)}`
}

const toFileName = (file: string): string => (file.startsWith('file:') ? unescape(basename(file)) : basename(file))

/** Looks up a configured decoder by name. Throws DecodeError for an unknown name. */
export type FindCustomDecoder = (name: string) => CustomDecoder

const threadsMax = 16

/** Creates this process's cache of decoders. Only the 16 most recently used keep their threads. */
export function customDecoders(options: CustomOptions = {}): (path: string) => CustomDecoder {
  const decodersByPath = new Map<string, CustomDecoder>()
  return path => {
    const decoder = decodersByPath.get(path) ?? customDecoder(path, options)
    // Inserting the entry again moves it to the end of the map, which is thus ordered by last use.
    decodersByPath.delete(path)
    decodersByPath.set(path, decoder)
    const leastRecentlyUsed = [...decodersByPath].slice(0, -threadsMax)
    for (const [oldPath, oldDecoder] of leastRecentlyUsed) {
      oldDecoder.close()
      decodersByPath.delete(oldPath)
    }
    return decoder
  }
}

export function createDecoderLookup(
  files: readonly CustomDecoderFile[],
  decoderAt: (path: string) => CustomDecoder,
): FindCustomDecoder {
  return name => {
    const file = files.find(it => it.name === name)
    if (file === undefined) throw new DecodeError(`there is no custom decoder ${name}: add its file in the settings`)
    return decoderAt(file.path)
  }
}
