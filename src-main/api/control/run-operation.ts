// Other programs can control a running app through a local socket or through HTTP. This file has what both share. Each connection runs
// one operation of the app's API, which is either a call with one result or a stream of items.
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import type { Writable } from 'node:stream'
import { createContext, type Dispatcher } from '../../base/calls/handlers.ts'
import { cancelled, toFailure } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { decodeIfEncoded } from '../../contract/encoded-json.ts'
import type { Failure } from '../../contract/failure.ts'

/** Connections beyond this number are closed. */
export const controlConnectionsMax = 64
/** A connection that has not sent its request within this time is closed. */
export const controlRequestTimeoutMs = 10_000

export const createSecret = (): string => randomBytes(24).toString('base64url')

const hash = (text: string): Buffer => createHash('sha256').update(text).digest()

/** Compares in constant time. */
export const matchesSecret = (given: string, secret: string): boolean => timingSafeEqual(hash(given), hash(secret))

/**
 * Returns the result of a call, or the last item of a stream. Each item is written to `output` as a line of JSON.
 * A slow reader pauses the stream, and closing `output` cancels the operation.
 */
export async function runOperation(
  dispatcher: Dispatcher,
  { name, input }: { readonly name: string; readonly input?: unknown },
  output: Writable,
  formatItem: (item: unknown) => object,
): Promise<unknown> {
  const closed = new AbortController()
  output.once('close', () => closed.abort())
  const context = createContext('control', closed.signal)
  const { isStream } = await import('../../base/calls/dispatcher.ts')
  if (!(await isStream(name))) return decodeIfEncoded(await dispatcher.call(name, input, context))
  let lastItem: unknown
  for await (const item of dispatcher.stream(name, input, context)) {
    lastItem = item
    const canWriteMore = output.write(`${JSON.stringify(formatItem(item))}\n`)
    if (!canWriteMore) await once(output, 'drain', { signal: closed.signal })
  }
  if (closed.signal.aborted) throw cancelled(closed.signal)
  return lastItem
}

/** Unlike `toFailure`, keeps the message of an internal error, because callers outside the UI may not see the app's terminal. */
export function toDetailedFailure(error: unknown): Failure {
  const failure = toFailure(error)
  return failure.code === 'BUG' ? { ...failure, message: messageOf(error) } : failure
}
