// Runs a user's JavaScript decoder: a file that exports `decode`, and optionally `encode`. The script runs in a worker thread, while this
// thread blocks until the response arrives. A call that exceeds its timeout is stopped by ending the worker.
import { basename } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseWithBigInts } from '../../json/exact-json.ts'
import { DecodeError } from '../decoder.ts'
import type { CustomDecoder, CustomOptions, CustomResult } from './custom-decoder.ts'
import { type DecoderThread, startDecoderThread, type ThreadRequest, type ThreadResponse } from './decoder-thread.ts'
import { SlowScriptBreaker, StoppedInputs } from './hang-protection.ts'
import { formatScriptError } from './script-error.ts'

/** The script is loaded on first use. Later changes to the file are not watched for: the caller opens the file again. */
export function openScriptFile(path: string, options: Required<CustomOptions>): CustomDecoder {
  const script = new Script(path, options)
  return {
    fileName: script.fileName,
    load: () => script.load(),
    close: () => script.stop(),
    decode(bytes, { headers = [], ...context }) {
      // The bytes are views into a fetch response. Sending a view to the worker would copy that whole response, so they are copied first.
      const copies = headers.map(({ name, value }) => ({ name, value: value && new Uint8Array(value) }))
      return script.call({ kind: 'decode', bytes: new Uint8Array(bytes), context: { ...context, headers: copies } }, bytes)
    },
    encode(text, context) {
      if (!script.load().canEncode) throw new DecodeError(`${script.fileName} exports no function encode`)
      const request: ThreadRequest = { kind: 'encode', value: parseWithBigInts(text), context: { ...context, text } }
      return script.call(request, Buffer.from(text)).bytes
    },
  }
}

/** The timeout of a call grows by this much for each MiB of the value. */
const msPerMebibyte = 500
const bytesPerMebibyte = 1_048_576

const loadTimeoutMs = 10_000
/** A file that failed to load is retried after this delay, because one of its imports may have been installed or fixed. */
const retryAfterLoadErrorMs = 5_000
/** The delay is longer if loading had to be stopped, because each attempt may block this thread until the timeout. */
const retryAfterStoppedLoadMs = 30_000

/** A worker thread that has loaded the script. */
type LoadedThread = DecoderThread & { readonly canEncode: boolean }

/** A response of the kind `stopped` means that the worker was ended, because it took too long or used too much memory. */
type ResponseOrStop = ReturnType<DecoderThread['send']>

type FailedResponse = Extract<ThreadResponse, { kind: 'failed' }>

class Script {
  readonly fileName: string
  readonly #path: string
  readonly #options: Required<CustomOptions>
  /** Rejects the inputs on which the script has hung before. */
  readonly #stoppedInputs = new StoppedInputs()
  /** Pauses the script if it is often slow. */
  readonly #breaker: SlowScriptBreaker
  #thread: LoadedThread | undefined
  #loadFailure: { readonly problem: string; readonly retryAtMs: number } | undefined

  constructor(path: string, options: Required<CustomOptions>) {
    this.fileName = basename(path)
    this.#path = path
    this.#options = options
    this.#breaker = new SlowScriptBreaker(this.fileName, options.callWithinMs, options.nowMs)
  }

  /** Calls `decode` or `encode`. `input` is the value in the request, as bytes. Throws DecodeError. */
  call(request: ThreadRequest, input: Uint8Array): CustomResult {
    this.#stoppedInputs.throwIfStoppedBefore(request.kind, input)
    this.#breaker.throwIfPaused()
    const response = this.#sendTimed(request, input.length)
    if (response.kind !== 'stopped') return toResult(response, this.fileName)
    this.stop()
    const problem = `${this.fileName}: ${request.kind} ${response.why}, and was stopped`
    this.#stoppedInputs.add(request.kind, input, problem)
    throw new DecodeError(problem)
  }

  /** Sends a request with a timeout, and tells the breaker how long it took. */
  #sendTimed(request: ThreadRequest, inputBytes: number): ResponseOrStop {
    const { nowMs, callWithinMs: baseTimeoutMs } = this.#options
    const thread = this.load()
    const startMs = nowMs()
    const sizeAllowanceMs = (inputBytes / bytesPerMebibyte) * msPerMebibyte
    const response = thread.send(request, baseTimeoutMs + sizeAllowanceMs)
    // The time allowed for the value's size is not counted, so that large values don't make a script seem slow.
    const countedMs = response.kind === 'stopped' ? baseTimeoutMs : nowMs() - startMs - sizeAllowanceMs
    this.#breaker.recordCall(countedMs)
    return response
  }

  /** Returns the running worker, or starts one and loads the script into it. Throws DecodeError. */
  load(): LoadedThread {
    if (this.#thread !== undefined) return this.#thread
    const { nowMs, onWait } = this.#options
    if (this.#loadFailure !== undefined && nowMs() < this.#loadFailure.retryAtMs) throw new DecodeError(this.#loadFailure.problem)
    const thread = startDecoderThread(onWait)
    const response = thread.send({ kind: 'load', url: pathToFileURL(this.#path).href }, loadTimeoutMs)
    if (response.kind === 'loaded') {
      this.#thread = { ...thread, canEncode: response.canEncode }
      return this.#thread
    }
    thread.end()
    const { problem, retryAfterMs } = describeLoadFailure(response, this.fileName)
    this.#loadFailure = { problem, retryAtMs: nowMs() + retryAfterMs }
    throw new DecodeError(problem)
  }

  /** Ends the worker. The next call starts a new one. */
  stop(): void {
    this.#thread?.end()
    this.#thread = undefined
  }
}

function toResult(response: ThreadResponse, fileName: string): CustomResult {
  if (response.kind === 'failed') throw new DecodeError(formatScriptError(response, fileName))
  if (response.kind === 'loaded') throw new Error('a decoder answered a call with its exports')
  return response.kind === 'bytes' ? response : { kind: response.kind, bytes: new TextEncoder().encode(response.text) }
}

function describeLoadFailure(
  response: ResponseOrStop,
  fileName: string,
): { readonly problem: string; readonly retryAfterMs: number } {
  if (response.kind === 'stopped')
    return { problem: `${fileName}: loading it ${response.why}`, retryAfterMs: retryAfterStoppedLoadMs }
  return { problem: formatScriptError(response as FailedResponse, fileName), retryAfterMs: retryAfterLoadErrorMs }
}
