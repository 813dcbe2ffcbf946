// The program that runs inside the worker thread of a custom decoder, which is a user's JavaScript file that exports `decode` and
// optionally `encode`. The main thread sends one request at a time, and blocks until it gets the response. The first request loads the
// file, and each later one calls `decode` or `encode`.
import type { MessagePort } from 'node:worker_threads'
import type * as Fs from 'node:fs'
import type * as Vm from 'node:vm'
import type { DecoderCallContext, ThreadRequest, ThreadResponse } from './decoder-thread.ts'

/** What the main thread passes to the worker as `workerData`. */
export interface DecoderThreadData {
  readonly port: MessagePort
  /** Shared memory on which the main thread waits. Its only element is set to 1 once a response has been posted. */
  readonly responded: Int32Array
}

interface ThreadEnvironment extends DecoderThreadData {
  readonly fs: typeof Fs
  readonly vm: typeof Vm
  readonly importFile: (url: string) => Promise<DecoderExports>
}

/** The exports of the user's file. */
interface DecoderExports {
  readonly default?: DecoderExports
  readonly decode?: (bytes: Buffer, context: DecoderCallContext) => unknown
  readonly encode?: (value: unknown, context: DecoderCallContext) => unknown
}

/**
 * The source code of a decoder thread. It is assembled from the text of the functions below, so that no build needs a separate file for
 * it. Those functions can therefore use only each other, their arguments and Node's globals.
 */
export const buildThreadProgram = (): string => `
  import * as fs from 'node:fs'
  import * as vm from 'node:vm'
  import { workerData } from 'node:worker_threads'
  ${[serveDecoder, isolateProcessApis, loadDecoder, handleCall, stringifyResult, failureResponse].join('\n')}
  ${serveDecoder.name}({ ...workerData, fs, vm, importFile: url => import(url) })`

/** The entry point of the thread. It sends exactly one response for each request. */
function serveDecoder(environment: ThreadEnvironment): void {
  const { port, responded } = environment
  let decoder: DecoderExports = {}
  let runningRequest: ThreadRequest | undefined

  const run = async (request: ThreadRequest): Promise<ThreadResponse> => {
    if (request.kind !== 'load') return await handleCall(decoder, request)
    decoder = await loadDecoder(request.url, environment)
    return { kind: 'loaded', canEncode: typeof decoder.encode === 'function' }
  }
  const respond = (request: ThreadRequest, response: ThreadResponse) => {
    // An uncaught exception may already have failed this request.
    if (request !== runningRequest) return
    runningRequest = undefined
    port.postMessage(response)
    Atomics.store(responded, 0, 1)
    Atomics.notify(responded, 0)
  }

  isolateProcessApis(environment)
  // An error in one of the decoder's callbacks, such as a timer, fails the running request and leaves the thread alive.
  process.on('uncaughtException', error => {
    if (runningRequest !== undefined) respond(runningRequest, failureResponse(error))
  })
  port.on('message', (request: ThreadRequest) => {
    runningRequest = request
    run(request).then(
      response => respond(request, response),
      (error: unknown) => respond(request, failureResponse(error)),
    )
  })
}

/** Keeps a decoder from exiting, and redirects what it prints to standard error, since the CLI and MCP print their results to stdout. */
function isolateProcessApis({ fs }: ThreadEnvironment): void {
  const print = (chunk: string | Uint8Array): boolean => {
    try {
      fs.writeSync(2, Buffer.from(chunk))
    } catch {
      // Standard error is closed.
    }
    return true
  }
  process.stdout.write = print
  process.stderr.write = print
  process.exit = code => {
    throw new Error(`it called process.exit(${code ?? ''})`)
  }
}

async function loadDecoder(url: string, { importFile, vm }: ThreadEnvironment): Promise<DecoderExports> {
  const exported = await importFile(url).catch((error: unknown): never => {
    // Node knows the line of a module's syntax error, but adds it to the stack only when the error leaves a script.
    // So the error is thrown again from a tiny script.
    if (error instanceof SyntaxError) vm.runInNewContext('throw error', { error }, { filename: 'node:brokerbench' })
    throw error
  })
  // `decode` may be a named export or part of the default export, which TypeScript's CommonJS output nests in `default.default`.
  const found = [exported.default, exported.default?.default, exported].find(it => typeof it?.decode === 'function')
  if (found === undefined) throw new Error('it exports no function decode')
  return found
}

async function handleCall(decoder: DecoderExports, request: Exclude<ThreadRequest, { kind: 'load' }>): Promise<ThreadResponse> {
  const toBuffer = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const headers = request.context.headers?.map(({ name, value }) => ({ name, value: value && toBuffer(value) }))
  const result = await (request.kind === 'decode'
    ? decoder.decode?.(toBuffer(request.bytes), { ...request.context, headers: headers ?? [] })
    : decoder.encode?.(request.value, request.context))
  if (result === undefined) throw new Error(`${request.kind} returned nothing`)
  if (typeof result === 'string') return { kind: 'text', text: result }
  if (result instanceof Uint8Array || result instanceof ArrayBuffer) return { kind: 'bytes', bytes: new Uint8Array(result) }
  if (request.kind === 'encode') throw new Error('encode must return a Buffer, a Uint8Array or a string')
  return { kind: 'json', text: stringifyResult(result, 0) }
}

/** Like `JSON.stringify`, but also writes bigints, NaN, infinities, bytes, maps and sets, in the way that the built-in decoders do. */
function stringifyResult(value: unknown, depth: number): string {
  if (depth > 500) throw new Error('the result of decode contains itself, or is nested too deeply')
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null'
  if (value instanceof Uint8Array) return `"0x${Buffer.from(value).toString('hex')}"`
  const stringifyChild = (part: unknown) => stringifyResult(part, depth + 1)
  if ('toJSON' in value && typeof value.toJSON === 'function') return stringifyChild((value as { toJSON(): unknown }).toJSON())
  if (Symbol.iterator in value && !(value instanceof Map))
    return `[${Array.from(value as Iterable<unknown>, stringifyChild).join(',')}]`
  const fields: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value)
  const shown = fields.filter(([, field]) => field !== undefined && typeof field !== 'function')
  return `{${shown.map(([name, field]) => `${JSON.stringify(String(name))}:${stringifyChild(field)}`).join(',')}}`
}

/** A script can throw anything, even an object whose properties throw when they are read. */
function failureResponse(error: unknown): ThreadResponse {
  try {
    const { name, message, stack } = Object(error) as Partial<Error>
    const kind = name === undefined || name === 'Error' ? '' : `${name}: `
    return { kind: 'failed', message: `${kind}${message ?? String(error)}`, stack: typeof stack === 'string' ? stack : '' }
  } catch {
    return { kind: 'failed', message: 'it threw something that is not an error', stack: '' }
  }
}
