import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { encodeTransactionMarker } from '../../broker-core/kafka/records/control-records.ts'
import type { Log } from '../../broker-core/broker/storage/log.ts'
import { append, codecs, createTestLog, testStorage, type TestStorage } from '../helpers/fakes/storage-env.ts'

export const startMs = 1_700_000_000_000

/** What happens to a log before a forecast. */
type Step =
  | {
      readonly kind: 'put'
      readonly keys: readonly number[]
      readonly tombstones: boolean
      readonly compression: 'none' | 'gzip' | 'zstd'
      /** 0 writes without a transaction. */
      readonly producer: number
    }
  | { readonly kind: 'end'; readonly producer: number; readonly committed: boolean }
  | { readonly kind: 'roll' }
  | { readonly kind: 'maintain' }
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'delete'; readonly share: number }

const producer = fc.integer({ min: 1, max: 2 })
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({
      kind: fc.constant('put' as const),
      keys: fc.array(fc.nat(12), { minLength: 1, maxLength: 8 }),
      tombstones: fc.boolean(),
      compression: fc.constantFrom('none' as const, 'gzip' as const, 'zstd' as const),
      producer: fc.constantFrom(0, 0, 0, 1, 2),
    }),
  },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('end' as const), producer, committed: fc.boolean() }) },
  { weight: 3, arbitrary: fc.constant({ kind: 'roll' as const }) },
  { weight: 3, arbitrary: fc.constant({ kind: 'maintain' as const }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('wait' as const), ms: fc.nat(2_000) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('delete' as const), share: fc.nat(50) }) },
)

export const steps = fc.array(step, { minLength: 10, maxLength: 50, size: 'max' })

export interface RandomLog {
  readonly env: TestStorage
  readonly directory: ReturnType<typeof createTestLog>['directory']
  readonly log: Log
}

/** Small segments and indexes, so that few records make many of them. */
export const smallSegments = {
  'segment.bytes': '1200',
  'segment.index.bytes': '400',
  'index.interval.bytes': '150',
  'file.delete.delay.ms': '0',
}

/** The log that results from `steps`. Some transactions stay open, and maintenance runs in between. */
export function randomLog(settings: Record<string, string>, taken: readonly Step[]): RandomLog {
  const env = testStorage(1, startMs)
  const { directory, log } = createTestLog(env, { ...smallSegments, ...settings })
  const sequences = new Map<number, number>()
  const open = new Set<number>()
  const one = { env, directory, log: log as Log }
  for (const [index, next] of taken.entries()) {
    if (next.kind === 'put') put(one, next, { index, sequences, open })
    else if (next.kind === 'end') endTransaction(one, next, open)
    else if (next.kind === 'wait') env.advance(next.ms)
    else if (next.kind === 'roll') one.log.roll()
    else if (next.kind === 'delete')
      log.advanceLogStartOffset(log.logStartOffset + Math.floor(((log.highWatermark - log.logStartOffset) * next.share) / 100))
    else {
      directory.runRetention()
      directory.runCompaction()
    }
    log.advanceHighWatermark(log.logEndOffset)
  }
  return one
}

interface Producers {
  readonly index: number
  readonly sequences: Map<number, number>
  readonly open: Set<number>
}

function put({ env, log }: RandomLog, put: Extract<Step, { kind: 'put' }>, { index, sequences, open }: Producers): void {
  const nowMs = env.clock.nowMs()
  const records = put.keys.map((key, at) => ({
    key: `k${key}`,
    value: put.tombstones && at % 2 === 0 ? null : `value ${index}.${at}`,
    timestampMs: nowMs - at,
  }))
  const { producer: producerId, compression } = put
  if (producerId === 0) return void append(log, records, { compression })
  const baseSequence = sequences.get(producerId) ?? 0
  append(log, records, { producerId, producerEpoch: 0, baseSequence, transactional: true, compression })
  sequences.set(producerId, baseSequence + records.length)
  open.add(producerId)
}

function endTransaction({ env, log }: RandomLog, end: Extract<Step, { kind: 'end' }>, open: Set<number>): void {
  if (!open.delete(end.producer)) return
  const marker = { producerId: end.producer, producerEpoch: 0, coordinatorEpoch: 0, committed: end.committed }
  const bytes = encodeTransactionMarker({ ...marker, timestampMs: env.clock.nowMs() }, codecs)
  const result = log.appendAsLeader(bytes, { leaderEpoch: 0, origin: 'coordinator' })
  if (!result.ok) throw new Error(result.rejection.message)
}

/** Writes the files of the log to a real folder, as they are on the simulated disk now. */
export function copyFiles({ env: { disk }, log }: RandomLog, folder: string): void {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  for (const name of disk.list(log.directory)) {
    const file = disk.open(`${log.directory}/${name}`, 'read')
    const bytes = new Uint8Array(file.size())
    file.readAt(bytes, 0)
    file.close()
    const path = join(folder, name)
    writeFileSync(path, bytes)
    // The extra half microsecond keeps the time from being truncated to just below its millisecond.
    const modifiedS = (disk.modifiedMs(`${log.directory}/${name}`) + 0.000_5) / 1_000
    utimesSync(path, modifiedS, modifiedS)
  }
}
