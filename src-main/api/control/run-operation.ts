import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import type { Writable } from 'node:stream'
import { createContext, type Dispatcher } from '../../base/calls/handlers.ts'
import { cancelled, toFailure } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { valueOf } from '../../contract/encoded-json.ts'
import type { Failure } from '../../contract/failure.ts'

// Shared by the control socket and HTTP, which both run one operation per connection.

/** A connection beyond this number is closed, and so is one that has not sent its request in time. */
export const controlConnectionsMax = 64
export const controlRequestTimeoutMs = 10_000

export const createSecret = (): string => randomBytes(24).toString('base64url')

const hash = (text: string): Buffer => createHash('sha256').update(text).digest()

/** Compares in constant time. */
export const matchesSecret = (given: string, secret: string): boolean => timingSafeEqual(hash(given), hash(secret))

/**
 * Returns the result of a call, or the last item of a stream. Each item is written to `output` as a line of JSON, unless `formatItem`
 * returns undefined. A slow reader pauses the stream, and closing `output` cancels the operation.
 */
export async function runOperation(
  dispatcher: Dispatcher,
  { name, input }: { readonly name: string; readonly input?: unknown },
  output: Writable,
  formatItem: (item: unknown) => object | undefined,
): Promise<unknown> {
  const closed = new AbortController()
  output.once('close', () => closed.abort())
  const context = createContext('control', closed.signal)
  const { isStream } = await import('../../base/calls/dispatcher.ts')
  if (!(await isStream(name))) return valueOf(await dispatcher.call(name, input, context))
  let last: unknown
  for await (last of dispatcher.stream(name, input, context)) {
    const line = formatItem(last)
    if (line !== undefined && !output.write(`${JSON.stringify(line)}\n`)) await once(output, 'drain', { signal: closed.signal })
  }
  if (closed.signal.aborted) throw cancelled(closed.signal)
  return last
}

/** Unlike `toFailure`, keeps the message of an internal error, because callers outside the UI may not see the app's terminal. */
export function toDetailedFailure(error: unknown): Failure {
  const failure = toFailure(error)
  return failure.code === 'BUG' ? { ...failure, message: messageOf(error) } : failure
}
