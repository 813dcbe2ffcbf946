import { describe, expect, it } from 'vitest'
import { WatchedTotals } from './watched-totals.ts'
import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import { diagnoseGroup } from '../../../src-main/diagnosis/groups/diagnose-group.ts'
import { toOffsetSample } from '../../../src-main/diagnosis/groups/group-context.ts'
import type { Rebalance } from '../../../src-main/diagnosis/groups/group-input.ts'
import { GroupProgress } from '../../../src-main/sampling/progress/progress.ts'
import { toListedTrend } from '../../../src-main/diagnosis/groups/trend/lag-trend.ts'
import { bulk } from '../../helpers/project/bulk.ts'
import { seededRandom } from '../../helpers/simulation/sim-random.ts'
import { member, reading, startMs } from './group-samples.ts'

/** A consumer and its traffic. Times are in seconds. */
interface Application {
  /** The records that one partition receives in this second. */
  readonly produce: (second: number) => number
  readonly partitions?: number
  readonly recordsPerSecond?: number
  readonly recordsPerFetch?: number
  readonly commitInterval?: number
  readonly maxPollInterval?: number
  /** Applies to partition 0. */
  readonly isPaused?: (second: number) => boolean
  /** The consumer finishes its batch, commits and leaves. */
  readonly isStopped?: (second: number) => boolean
  /** The consumer leaves without committing. */
  readonly isDown?: (second: number) => boolean
  readonly restartsAt?: number
}

/** Imitates the Java client: it drains one fetched partition after the other, 500 records per poll, and commits only when it polls. */
class NaiveConsumer {
  readonly partitions
  memberId: string | null = null
  readonly #app: Application
  #fetched: { readonly partition: { position: number }; readonly end: number }[] = []
  #polledAt = 0
  #committedAt = 0
  #busyUntil = 0

  constructor(app: Application) {
    this.#app = app
    this.partitions = Array.from({ length: app.partitions ?? 3 }, () => ({ committed: 0, position: 0, end: 0 }))
  }

  tick(second: number): void {
    const { produce, maxPollInterval = 300, commitInterval = 5, isStopped, restartsAt = Infinity } = this.#app
    for (const partition of this.partitions) partition.end += produce(second)
    const isDown = this.#app.isDown?.(second) === true
    if (isDown || second - this.#polledAt >= maxPollInterval) this.memberId = null
    if (isDown || second < this.#busyUntil) return
    const isClosing = isStopped?.(second) === true || (this.#polledAt < restartsAt && second >= restartsAt)
    if (this.memberId === null) {
      for (const partition of this.partitions) partition.position = partition.committed
      this.#fetched = []
      this.#committedAt = second
    } else if (isClosing || second - this.#committedAt >= commitInterval) {
      for (const partition of this.partitions) partition.committed = partition.position
      this.#committedAt = second
    }
    this.memberId = isClosing ? null : (this.memberId ?? `m${second}`)
    this.#polledAt = second
    this.#busyUntil = second + (isClosing ? 8 : this.#poll(second) / (this.#app.recordsPerSecond ?? 10))
  }

  #poll(second: number): number {
    const { isPaused, recordsPerFetch = 1_000 } = this.#app
    for (const partition of this.partitions.slice(isPaused?.(second) ? 1 : 0))
      if (!this.#fetched.some(it => it.partition === partition))
        this.#fetched.push({ partition, end: Math.min(partition.end, partition.position + recordsPerFetch) })
    let records = 0
    for (const { partition, end } of this.#fetched) {
      const taken = Math.min(500 - records, end - partition.position)
      partition.position += taken
      records += taken
    }
    this.#fetched = this.#fetched.filter(it => it.partition.position < it.end)
    return records
  }
}

/** Diagnoses the group every second, as on a remote cluster. Its coordinator moves after 950 s. */
function watch(seconds: number, app: Application): GroupDiagnosis[] {
  const consumer = new NaiveConsumer(app)
  const progress = new GroupProgress()
  const totals = new WatchedTotals()
  const rebalances: Rebalance[] = []
  const toMembers = (id: string | null) => (id === null ? [] : [member(id)])
  return Array.from({ length: seconds }, (_, second) => {
    const previousId = consumer.memberId
    consumer.tick(second)
    const { memberId, partitions } = consumer
    const joined = toMembers(memberId)
    if (memberId !== previousId)
      rebalances.push({
        atMs: startMs + second * 1_000,
        reason: '',
        joined,
        left: toMembers(previousId),
        membersAfter: joined.length,
      })
    const offsets = partitions.map(it => [it.committed, it.end, memberId] as const)
    const detail = reading(second, offsets, { coordinatorId: second < 950 ? 1 : 2 })
    progress.add(toOffsetSample(detail))
    totals.add(detail)
    return diagnoseGroup({ detail, progress, rebalances, totals: totals.list(), hasRecordsFrom: () => true })
  })
}

/** Expects exactly these changes of the findings, each no later than the given second. */
function expectChanges(diagnoses: readonly GroupDiagnosis[], ...expected: [ids: string, bySecond: number][]): void {
  const ids = diagnoses.map(({ findings }) => findings.map(it => it.id).join())
  const changes = [...ids.entries()].filter(([second, id]) => id !== (ids[second - 1] ?? ''))
  expect(
    changes.map(([second, id], index) => [id, Math.max(second, expected[index]?.[1] ?? 0)]),
    JSON.stringify(changes),
  ).toEqual(expected)
}

const burstAt = (at: number, records: number) => (second: number) => (second === at ? records : second % 2)

describe.each(Array.from({ length: bulk(1, 12) }, (_, index) => index + 1))('with seed %i', seed => {
  it('bursts and a clean restart cause no finding at 100 ms per record', () => {
    const random = seededRandom(seed)
    const trickle = random.between(0, 0.7)
    const burstSeconds = Math.ceil(random.between(0, 10))
    const burstRate = random.between(100, 1_200) / burstSeconds
    const isBurst = (second: number) => (second + 540) % 600 < burstSeconds
    const produce = (second: number) => Math.floor((isBurst(second) ? burstRate : trickle) + random.between(0, 1))
    const recordsPerFetch = Math.floor(random.between(200, 3_000))
    expectChanges(watch(1_200, { produce, recordsPerFetch, restartsAt: random.between(100, 1_100) }))
  })

  it('committing sparse records once a minute causes no finding', () => {
    const random = seededRandom(seed)
    const produce = (second: number) => Number(second < 300 ? second % 60 === 55 : random.between(0, 60) < 1)
    expectChanges(watch(700, { produce, commitInterval: 60, restartsAt: random.between(400, 600) }))
  })

  it('a slow consumer is reported once, across a restart', () => {
    const random = seededRandom(seed)
    const rate = random.between(5, 10)
    const produce = () => Math.floor(rate + random.between(0, 1))
    expectChanges(watch(1_000, { produce, restartsAt: random.between(600, 800) }), ['group-behind', 480])
  })
})

it('lets a partition wait for the long turns of its neighbours', () => {
  expectChanges(watch(500, { produce: burstAt(30, 2_500), recordsPerFetch: 5_000 }))
})

it.each([
  ['keep up', 50, { produce: () => 1 }],
  ['take turns at a backlog', 700, { produce: burstAt(30, 20_000) }],
  ['share each batch of a backlog', 340, { produce: burstAt(30, 20_000), recordsPerFetch: 100 }],
  ['are a single partition with a backlog', 940, { produce: burstAt(30, 20_000), partitions: 2 }],
])('reports a paused partition until it is resumed, if its neighbours %s', (_, bySecond, app) => {
  const diagnoses = watch(1_200, { ...app, isPaused: second => second >= 30 && second < 960 })
  expectChanges(diagnoses, ['member-stuck', bySecond], ['', 1_199])
  expect(diagnoses.slice(190, 960).filter(it => /will be gone/.test(it.verdict.rest)).length).toBe(0)
  const stuck = diagnoses[959] as GroupDiagnosis
  expect(stuck.verdict.main).toBe('g is stuck on t-0.')
  expect(toListedTrend({ lag: stuck.lag, lagMs: null }, stuck, undefined).secondsToCatchUp).toBeNull()
})

it.each([
  [300, 185, 335],
  [40, 300, 300],
])(
  'keeps reporting a consumer that is evicted every %i s, also if it does not return',
  (maxPollInterval, bySecond, explainedSecond) => {
    const recordsPerSecond = 500 / (maxPollInterval + 10)
    const produce = (second: number) => (second === 30 ? 1_000 : 0)
    const diagnoses = watch(1_300, { produce, maxPollInterval, recordsPerSecond, isStopped: second => second > 900 })
    expectChanges(diagnoses, ['member-stuck', bySecond])
    expect(diagnoses.slice(explainedSecond, 900).every(it => /probably .* max\.poll\.interval\.ms/.test(it.verdict.rest))).toBe(
      true,
    )
    expect(diagnoses[900]?.findings[0]?.about).toEqual({ kind: 'group', group: 'g' })
  },
)

it('keeps a stall open across one restart, without suspecting an eviction', () => {
  const diagnoses = watch(200, { produce: () => 1, isPaused: second => second >= 30, restartsAt: 100 })
  expectChanges(diagnoses, ['member-stuck', 50])
  expect(diagnoses.at(-1)?.verdict.rest).toMatch(/^No commits for 2 min .* outlasted 2 rebalances\.(?!.*max\.poll)/)
})

it('reports a crash loop that spends most of its time backing off, until it commits, without suspecting an eviction', () => {
  const isDown = (second: number) => second >= 30 && second < 360 && second % 12 >= 4
  const diagnoses = watch(420, { produce: () => 1, recordsPerSecond: 1_000, isDown })
  expectChanges(diagnoses, ['member-stuck', 205], ['', 365])
  expect(diagnoses[300]?.verdict.rest).toMatch(/^No commits for 4 min 3\d s(?!.*max\.poll)/)
})

it('does not take a job that commits during each short run for a crash loop', () => {
  expectChanges(watch(420, { produce: () => 1, isDown: second => second % 20 >= 8 }))
})
