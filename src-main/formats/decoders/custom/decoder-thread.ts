// Runs a custom decoder, which is a JavaScript file of the user that exports `decode` and optionally `encode`, in a worker thread.
// That way, a call that hangs or uses too much memory can be stopped. This file starts the thread, and makes blocking calls to it.
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { buildThreadProgram, type DecoderThreadData } from './thread-program.ts'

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
/** A call is stopped once the process has grown by this much. That is well below the heap limit, at which V8 may abort the process. */
const callMebibytesMax = 512
const heapMebibytesMax = 1_024

/** While `send` is blocking, it calls `onWait` once per poll interval. */
export function startDecoderThread(onWait: () => void): DecoderThread {
  const { port1: port, port2 } = new MessageChannel()
  // The worker posts its response to the port, and then sets this shared flag to 1, which wakes up this thread.
  const responded = new Int32Array(new SharedArrayBuffer(4))
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(buildThreadProgram())}`), {
    workerData: { port: port2, responded } satisfies DecoderThreadData,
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
      const whyStopped = waitForResponse(responded, timeoutMs, onWait)
      if (whyStopped === undefined) return receiveMessageOnPort(port)?.message as ThreadResponse
      end()
      return { kind: 'stopped', why: whyStopped }
    },
  }
}

/**
 * Returns undefined once the response has arrived, or else the reason why the call must be stopped. It counts polls instead of measuring
 * time, so that a system sleep does not look like a timeout.
 */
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
