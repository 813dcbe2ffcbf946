import { DiskError } from '../../kafka/env/disk.ts'
import { NewerLevelError } from '../controller/newer-levels.ts'

/** The unexpected end of a broker. The first reason counts, later ones are its consequences. */
export interface BrokerFailure {
  readonly failed: Promise<Error>
  readonly error: Error | undefined
  fail(reason: unknown): void
  /** Called once, when `fail` is called for the first time. */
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

/** For the log. A level that is too new or a disk that fails is no bug, so its sentence needs no stack trace. */
export const failureText = (error: Error): string =>
  error instanceof NewerLevelError || error instanceof DiskError ? error.message : (error.stack ?? error.message)
