// Runs a custom decoder, which is a JavaScript file of the user that exports `decode` and optionally `encode`, in a worker thread.
// That way, a call that hangs or uses too much memory can be stopped. The code that runs in the thread comes first, then its caller.
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads'
import type * as Fs from 'node:fs'
import type * as Vm from 'node:vm'

/** What `decode` and `encode` get as their second argument. */
export interface DecoderCallContext {
  readonly topic: string
  readonly part: 'key' | 'value' | 'header'
  /** Only for `decode`. */
  readonly headers?: readonly { readonly name: string; readonly value: Uint8Array | null }[]
  /** Only for `encode`: the JSON as it was typed. */
  readonly text?: string
}

export type ThreadRequest =
  | { readonly kind: 'load'; readonly url: string }
  | { readonly kind: 'decode'; readonly bytes: Uint8Array; readonly context: DecoderCallContext }
  | { readonly kind: 'encode'; readonly value: unknown; readonly context: DecoderCallContext }

export type ThreadResponse =
  | { readonly kind: 'loaded'; readonly canEncode: boolean }
  | { readonly kind: 'json' | 'text'; readonly text: string }
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array }
  | { readonly kind: 'failed'; readonly message: string; readonly stack: string }

interface ThreadData {
  readonly port: MessagePort
  /** Its only element is set to 1 once a response has been posted. */
  readonly responded: Int32Array
}

interface ThreadEnvironment extends ThreadData {
  readonly fs: typeof Fs
  readonly vm: typeof Vm
  readonly importFile: (url: string) => Promise<DecoderExports>
}

interface DecoderExports {
  readonly default?: DecoderExports
  readonly decode?: (bytes: Buffer, context: DecoderCallContext) => unknown
  readonly encode?: (value: unknown, context: DecoderCallContext) => unknown
}

/**
 * The source code of a decoder thread. It is assembled from the text of the functions below, so that no build needs a separate file for
 * it. Those functions can therefore use only each other, their arguments and Node's globals.
 */
const buildThreadProgram = (): string => `
  import * as fs from 'node:fs'
  import * as vm from 'node:vm'
  import { workerData } from 'node:worker_threads'
  ${[serveDecoder, isolateProcessApis, loadDecoder, handleCall, stringifyResult, failureResponse].join('\n')}
  ${serveDecoder.name}({ ...workerData, fs, vm, importFile: url => import(url) })`

function serveDecoder(environment: ThreadEnvironment): void {
  let decoder: DecoderExports = {}
  let respondToRunningCall: ((response: ThreadResponse) => void) | undefined
  const run = async (request: ThreadRequest): Promise<ThreadResponse> => {
    if (request.kind !== 'load') return await handleCall(decoder, request)
    decoder = await loadDecoder(request.url, environment)
    return { kind: 'loaded', canEncode: typeof decoder.encode === 'function' }
  }
  isolateProcessApis(environment)
  // An error in a callback of the decoder fails the running call, and leaves the thread alive.
  process.on('uncaughtException', error => respondToRunningCall?.(failureResponse(error)))
  environment.port.on('message', (request: ThreadRequest) => {
    const respondOnce = (response: ThreadResponse) => {
      // The call may already have been answered, after an uncaught exception.
      if (respondToRunningCall !== respondOnce) return
      respondToRunningCall = undefined
      environment.port.postMessage(response)
      Atomics.store(environment.responded, 0, 1)
      Atomics.notify(environment.responded, 0)
    }
    respondToRunningCall = respondOnce
    run(request).then(respondOnce, (error: unknown) => respondOnce(failureResponse(error)))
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
    if (error instanceof SyntaxError) vm.runInNewContext('throw error', { error }, { filename: 'node:brokerbench' })
    throw error
  })
  // TypeScript's CommonJS output turns `export default` into `default.default`.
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

/** Like `JSON.stringify`, but values that it would drop or reject are written the way the other formats show them. */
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

function failureResponse(error: unknown): ThreadResponse {
  try {
    const { name, message, stack } = Object(error) as Partial<Error>
    const kind = name === undefined || name === 'Error' ? '' : `${name}: `
    return { kind: 'failed', message: `${kind}${message ?? String(error)}`, stack: typeof stack === 'string' ? stack : '' }
  } catch {
    return { kind: 'failed', message: 'it threw something that is not an error', stack: '' }
  }
}

/** The thread was terminated during a call, and cannot be used again. */
interface ThreadStopped {
  readonly kind: 'stopped'
  readonly why: string
}

/** A thread that runs one decoder file. It does not keep the process from exiting. */
export interface DecoderThread {
  /** Blocks until the response arrives, because all decoding is synchronous. */
  send(request: ThreadRequest, timeoutMs: number): ThreadResponse | ThreadStopped
  end(): void
}

const pollIntervalMs = 10
/** Well below the heap limit, at which V8 may abort the whole process. */
const callMebibytesMax = 512
const heapMebibytesMax = 1_024

/** While `send` is blocking, it calls `onWait` once per poll interval. */
export function startDecoderThread(onWait: () => void): DecoderThread {
  const { port1: port, port2 } = new MessageChannel()
  const responded = new Int32Array(new SharedArrayBuffer(4))
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(buildThreadProgram())}`), {
    workerData: { port: port2, responded } satisfies ThreadData,
    transferList: [port2],
    execArgv: [],
    resourceLimits: { maxOldGenerationSizeMb: heapMebibytesMax },
  })
  // A dead thread does not respond, which the next call reports.
  worker.on('error', () => undefined)
  worker.unref()
  const end = () => {
    void worker.terminate()
    port.close()
  }
  return {
    end,
    send(request, timeoutMs) {
      Atomics.store(responded, 0, 0)
      port.postMessage(request)
      const why = waitForResponse(responded, timeoutMs, onWait)
      if (why === undefined) return receiveMessageOnPort(port)?.message as ThreadResponse
      end()
      return { kind: 'stopped', why }
    },
  }
}

/** Returns the reason if it gives up. It counts polls instead of measuring time, so that a system sleep does not look like a timeout. */
function waitForResponse(responded: Int32Array, timeoutMs: number, onWait: () => void): string | undefined {
  let initialBytes: number | undefined
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += pollIntervalMs) {
    onWait()
    Atomics.wait(responded, 0, 0, pollIntervalMs)
    if (Atomics.load(responded, 0) === 1) return undefined
    const bytes = process.memoryUsage.rss()
    initialBytes ??= bytes
    if (bytes - initialBytes > callMebibytesMax * 1_048_576) return `took more than ${callMebibytesMax} MiB of memory`
  }
  return `did not finish within ${Math.round(timeoutMs / 100) / 10} s`
}
