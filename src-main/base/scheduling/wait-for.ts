import { setTimeout as pause } from 'node:timers/promises'
import { FailureError } from '../../contract/failure.ts'

/** Far longer than any step takes. A run that waits longer fails, and says what it was waiting for. */
const defaultTimeoutMs = 60_000
const pollIntervalMs = 30

/** Polls until `check` returns anything but undefined. On timeout, throws an error that names `what`. */
export async function waitFor<T>(
  { signal }: { readonly signal: AbortSignal },
  what: string,
  check: () => Promise<T | undefined> | T | undefined,
  timeoutMs = defaultTimeoutMs,
): Promise<T> {
  const untilMs = performance.now() + timeoutMs
  for (;;) {
    signal.throwIfAborted()
    const result = await check()
    if (result !== undefined) return result
    if (performance.now() > untilMs) throw timeoutError(what, timeoutMs)
    await pause(pollIntervalMs)
  }
}

const timeoutError = (what: string, timeoutMs: number): FailureError =>
  new FailureError({
    code: 'REFUSED',
    message: `Timed out after ${timeoutMs / 1000} seconds while waiting for ${what}.`,
    hint: 'This machine may be busy. Run it again.',
  })
