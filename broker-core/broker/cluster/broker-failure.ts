import { DiskError } from '../../kafka/env/disk.ts'
import { NewerLevelError } from '../controller/newer-levels.ts'

/** Records that a broker has failed, and why. Only the first error is kept, because later ones are its consequences. */
export interface BrokerFailure {
  /** Resolves with the error when the broker fails. */
  readonly failed: Promise<Error>
  readonly error: Error | undefined
  fail(reason: unknown): void
  /** Registers a callback for the first call of `fail`. */
  onFail(callback: (error: Error) => void): void
}

export function brokerFailure(): BrokerFailure {
  let error: Error | undefined
  let resolve: (error: Error) => void = () => {}
  const failed = new Promise<Error>(onResolve => (resolve = onResolve))
  const callbacks: ((error: Error) => void)[] = []
  return {
    failed,
    get error() {
      return error
    },
    fail(reason) {
      if (error !== undefined) return
      error = reason instanceof Error ? reason : new Error(String(reason))
      resolve(error)
      for (const callback of callbacks) callback(error)
    },
    onFail: callback => void callbacks.push(callback),
  }
}

/** Formats an error for the log. An unsupported feature level or a disk error is not a bug, so it gets no stack trace. */
export const failureText = (error: Error): string =>
  error instanceof NewerLevelError || error instanceof DiskError ? error.message : (error.stack ?? error.message)
