import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { deliveryStates } from '../../../../broker-core/broker/coordinator/share-state/store.ts'
import { acknowledgementsOf } from '../../../../broker-core/broker/share/acknowledgements.ts'
import { Acquisition } from '../../../../broker-core/broker/share/acquisition.ts'
import { isDone } from '../../../../broker-core/broker/share/runs.ts'
import { Ledger } from '../../../../broker-core/broker/share/ledger.ts'
import type { RecordState } from '../../../../broker-core/kafka/model/records-in-flight.ts'
import {
  batchAttributeBits,
  batchBaseOffset,
  batchHeaderBytes,
  batchLastOffset,
  readBatchHeader,
  writeBatchHeader,
} from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'

const limits = { deliveryCountLimit: 4, recordLocksMax: 12 }
const lockMs = 3
const abortedProducer = 7

interface Batch {
  /** Offsets before it that compaction has removed. */
  readonly hole: number
  readonly size: number
  readonly kind: 'data' | 'marker' | 'aborted'
}

/** Headers are all that an acquisition reads. */
function logOf(batches: readonly Batch[]) {
  const bytes = new Uint8Array(batches.length * batchHeaderBytes)
  const hasRecord: boolean[] = []
  for (const [index, { hole, kind, size }] of batches.entries()) {
    hasRecord.push(...Array<boolean>(hole).fill(false))
    writeBatchHeader(bytes, index * batchHeaderBytes, {
      ...readBatchHeader(new Uint8Array(batchHeaderBytes)),
      baseOffset: hasRecord.length,
      sizeBytes: batchHeaderBytes,
      lastOffsetDelta: size - 1,
      recordCount: size,
      producerId: kind === 'data' ? 1 : abortedProducer,
      attributes: batchAttributeBits({ compression: 'none', transactional: true, control: kind === 'marker' }),
    })
    hasRecord.push(...Array<boolean>(size).fill(kind !== 'aborted'))
  }
  return { bytes, hasRecord }
}

interface ModelRecord {
  state: RecordState
  deliveryCount: number
  holder?: string | undefined
  lockEndMs?: number
}

/** The ledger beside a list with one entry for each offset, and a share coordinator that is another such list. */
class Scene {
  ledger = new Ledger({ startOffset: 0, stateBatches: [] })
  readonly log: ReturnType<typeof logOf>
  readonly rules: { deliveryCountLimit: number; keepsDeadLetters: boolean }
  readonly model: ModelRecord[]
  readonly stored = new Map<number, { deliveryState: number; deliveryCount: number }>()
  nowMs = 0

  constructor(batches: readonly Batch[], keepsDeadLetters: boolean) {
    this.log = logOf(batches)
    this.rules = { ...limits, keepsDeadLetters }
    this.model = this.log.hasRecord.map(has => ({ state: has ? 'available' : 'archived', deliveryCount: 0 }))
  }

  fetch(member: string, records: number, isStrict: boolean, isSent: boolean): void {
    const wanted = { records, bytes: 1e6, atLeastOneBatch: true, isStrict, batchSize: 3 }
    const acquisition = new Acquisition(this.ledger, limits, wanted, member)
    acquisition.offer(this.log.bytes, [{ producerId: abortedProducer, firstOffset: 0, lastOffset: 1e6 }])
    const taken = acquisition.ranges.flatMap(range => offsetsOf(range).map(offset => [offset, range.deliveryCount] as const))
    const available = [...this.model.entries()].filter(([, { state }]) => state === 'available')
    expect(taken).toEqual(available.slice(0, taken.length).map(([offset, { deliveryCount }]) => [offset, deliveryCount + 1]))
    const firstAvailable = available[0]?.[0] ?? Number.POSITIVE_INFINITY
    if (firstAvailable < this.ledger.startOffset + limits.recordLocksMax) expect(taken.length).toBeGreaterThan(0)
    if (isStrict) expect(taken.length).toBeLessThanOrEqual(records)
    if (taken.some(([, count]) => count === limits.deliveryCountLimit)) expect(taken).toHaveLength(1)
    const holds = (batch: Uint8Array) => taken.some(([at]) => at >= batchBaseOffset(batch, 0) && at <= batchLastOffset(batch, 0))
    expect(acquisition.chunks.flatMap(chunk => [...batchesIn(chunk)])).toEqual([...batchesIn(this.log.bytes)].filter(holds))
    if (!isSent) return this.ledger.takeBack(acquisition.lock)
    acquisition.lock.endMs = this.nowMs + lockMs
    for (const [offset, deliveryCount] of taken)
      this.model[offset] = { state: 'acquired', deliveryCount, holder: member, lockEndMs: this.nowMs + lockMs }
  }

  acknowledge(member: string, skip: number, codes: readonly number[]): void {
    const firstOffset =
      Math.max(
        0,
        this.model.findIndex(it => it.holder === member),
      ) + skip
    const range = { firstOffset, lastOffset: firstOffset + codes.length - 1 }
    const acknowledgements = acknowledgementsOf([{ ...range, acknowledgeTypes: codes }], true)
    if (typeof acknowledgements === 'string') throw new Error(acknowledgements)
    const isIgnored = (at: number) => at < this.ledger.startOffset || (at < this.ledger.endOffset && !this.log.hasRecord[at])
    const meant = offsetsOf(range).filter(at => !isIgnored(at))
    const isAllowed = meant.every(at => this.model[at]?.holder === member)
    expect(this.ledger.refusalOf(member, acknowledgements) === undefined).toBe(isAllowed)
    if (!isAllowed) return
    this.ledger.acknowledge(acknowledgements, this.rules, { memberId: member, sinceMs: 0, endMs: this.nowMs + lockMs })
    for (const at of meant) this.#apply(this.model[at]!, codes[at - firstOffset]!)
  }

  tick(): void {
    this.ledger.expireLocks(++this.nowMs, this.rules)
    for (const record of this.model) if (record.holder !== undefined && record.lockEndMs! <= this.nowMs) this.#apply(record, 2)
  }

  close(member: string): void {
    this.ledger.releaseAllOf(member, this.rules)
    for (const record of this.model) if (record.holder === member) this.#apply(record, 2)
  }

  archive(): void {
    const run = this.ledger.runs.find(({ state }) => state === 'archiving')
    if (run === undefined) return
    for (const offset of offsetsOf(run)) this.model[offset]!.state = 'archived'
    this.ledger.archive({ ...run })
  }

  store(succeeds: boolean): number {
    const { keep, startOffset, stateBatches, deliveryCompleteCount } = this.ledger.takeUnstored()
    expect(deliveryCompleteCount).toBe(this.model.slice(startOffset, this.ledger.endOffset).filter(isDone).length)
    if (!succeeds) keep()
    else for (const batch of stateBatches) for (const offset of offsetsOf(batch)) this.stored.set(offset, batch)
    return startOffset
  }

  changeLeader(): void {
    const startOffset = this.store(true)
    const stateBatches = [...this.stored]
      .filter(([offset]) => offset >= startOffset)
      .sort(([one], [other]) => one - other)
      .map(([offset, batch]) => ({ ...batch, firstOffset: offset, lastOffset: offset }))
    expect(stateBatches.map(it => it.deliveryState)).not.toContain(deliveryStates.acquired)
    this.ledger = new Ledger({ startOffset, stateBatches })
    for (const [offset, { deliveryCount, state }] of this.model.entries())
      if (state === 'acquired') this.model[offset] = { state: 'available', deliveryCount: deliveryCount - 1 }
  }

  check(): void {
    const { endOffset, runs, startOffset } = this.ledger
    const each = runs.flatMap(run => offsetsOf(run).map(() => [run.state, run.deliveryCount, run.lock?.memberId]))
    expect(each).toEqual(this.model.slice(startOffset, endOffset).map(it => [it.state, it.deliveryCount, it.holder]))
    expect(this.model.slice(0, startOffset).every(isDone)).toBe(true)
    expect(this.model.slice(endOffset).every(it => it.deliveryCount === 0)).toBe(true)
    expect(runs.slice(0, 1).some(isDone)).toBe(false)
  }

  #apply(record: ModelRecord, code: number): void {
    if (code === 4) return void (record.lockEndMs = this.nowMs + lockMs)
    const givenUp = this.rules.keepsDeadLetters ? 'archiving' : 'archived'
    const released = record.deliveryCount < limits.deliveryCountLimit ? 'available' : givenUp
    record.state = (['archived', 'acknowledged', released, givenUp] as const)[code]!
    record.holder = undefined
  }
}

const offsetsOf = ({ firstOffset, lastOffset }: { firstOffset: number; lastOffset: number }) =>
  Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index)

const member = fc.constantFrom('a', 'b')
const often = <T>(arbitrary: fc.Arbitrary<T>) => ({ arbitrary, weight: 5 })
const mostly = fc.constantFrom(true, true, true, false)
const codes = fc.array(fc.constantFrom(0, 1, 1, 2, 2, 2, 2, 3, 4), { minLength: 1, maxLength: 3 })
const step = fc.oneof<fc.MaybeWeightedArbitrary<(scene: Scene) => unknown>[]>(
  often(fc.tuple(member, fc.integer({ min: 1, max: 6 }), fc.boolean(), mostly).map(it => (scene: Scene) => scene.fetch(...it))),
  often(fc.tuple(member, fc.constantFrom(0, 0, 1, 2), codes).map(it => (scene: Scene) => scene.acknowledge(...it))),
  often(fc.constant((scene: Scene) => scene.tick())),
  member.map(it => (scene: Scene) => scene.close(it)),
  fc.boolean().map(it => (scene: Scene) => scene.store(it)),
  fc.constant((scene: Scene) => scene.archive()),
  fc.constant((scene: Scene) => scene.changeLeader()),
)
const batch = fc.record({
  hole: fc.constantFrom(0, 0, 0, 2),
  size: fc.integer({ min: 1, max: 5 }),
  kind: fc.constantFrom<Batch['kind']>('data', 'data', 'data', 'marker', 'aborted'),
})

describe('the records in flight of a share partition', () => {
  it('SH-02 SH-04 SH-06 SH-14 SH-16 SH-17 SH-18 SH-20: behave like a list with an entry for each offset', () => {
    const [batches, steps] = [fc.array(batch, { minLength: 3, maxLength: 15 }), fc.array(step, { minLength: 40, maxLength: 90 })]
    const property = fc.property(batches, fc.boolean(), steps, (log, keepsDeadLetters, all) => {
      const scene = new Scene(log, keepsDeadLetters)
      for (const one of all) {
        one(scene)
        scene.check()
      }
    })
    fc.assert(property, { numRuns: 25 })
  })

  it('keeps a thousand records that were acknowledged one by one, behind a held one, in two runs', () => {
    const ledger = new Ledger({ startOffset: 0, stateBatches: [] })
    const lock = { memberId: 'a', sinceMs: 0, endMs: 1 }
    ledger.acquire({ firstOffset: 0, lastOffset: 1000 }, lock)
    for (let step = 0; step < 1000; step++) {
      const offset = 1 + ((step * 7) % 1000)
      ledger.acknowledge(
        [{ firstOffset: offset, lastOffset: offset, type: 'accept' }],
        { ...limits, keepsDeadLetters: false },
        lock,
      )
    }
    expect(ledger.runs.map(it => [it.firstOffset, it.lastOffset, it.state])).toEqual([
      [0, 0, 'acquired'],
      [1, 1000, 'acknowledged'],
    ])
  })
})
