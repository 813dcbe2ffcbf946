import { describe, expect, it, onTestFinished } from 'vitest'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import { feed } from '../../../../src-main/base/scheduling/watch.ts'
import type { WatchCondition } from '../../../../src-main/contract/calls/watches.ts'
import type { Gap } from '../../../../src-main/contract/coverage.ts'
import { type Lag, type LagTrend, toLag, unknownLag } from '../../../../src-main/contract/lag.ts'
import type { Diagnosis, Finding, GroupDiagnosis } from '../../../../src-main/contract/views/findings.ts'
import type { SetTailItem } from '../../../../src-main/contract/views/search.ts'
import type { WatchSources } from '../../../../src-main/monitoring/watches/probes.ts'
import { type ShowNotification, Watches } from '../../../../src-main/monitoring/watches/watches.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'

const problem: WatchCondition = { kind: 'problem' }
const caughtUp: WatchCondition = { kind: 'caught-up', group: 'billing' }
const highLag: WatchCondition = { kind: 'lag', group: 'billing', limit: 100 }
const match = { kind: 'match', topic: 'orders', filter: { kind: 'query', text: 'SECRET' } } as unknown as WatchCondition

const stuck = (group: string, sinceMs: number | null = 1) =>
  ({
    id: 'member-stuck',
    key: `SECRET ${group}`,
    level: 'risk',
    sentence: 'SECRET',
    sinceMs,
    about: { kind: 'group', group },
  }) as Finding

const healthy = {
  alarms: [] as Finding[],
  advice: [] as Finding[],
  lag: toLag(50),
  trend: 'steady' as LagTrend,
  commitsEveryMs: 5_000,
  isReachable: true,
  isListed: true,
  isHanging: false,
  sleptMs: 0,
  tailError: null as KafkaClientError['code'] | null,
}

function setUp(conditions: WatchCondition[], initial: Partial<typeof healthy> = {}, showNotification?: ShowNotification) {
  const time = new ManualTime()
  const cluster = { ...healthy, ...initial }
  const tail = feed<SetTailItem>(10)
  const tailEnd = new AbortController()
  const saved: unknown[] = []
  const openSources = (): WatchSources => ({
    getSample: () => ({
      asOfMs: time.nowMs(),
      groupsFailure: null,
      failure: cluster.isReachable ? null : { code: 'UNREACHABLE', message: 'SECRET' },
    }),
    hasTopic: () => cluster.isListed,
    async diagnose() {
      if (cluster.isHanging) await new Promise(() => undefined)
      return { findings: [...cluster.alarms, ...cluster.advice], alarmCount: cluster.alarms.length } as unknown as Diagnosis
    },
    async diagnoseGroup() {
      const { lag, trend, commitsEveryMs, isListed } = cluster
      return isListed ? ({ asOfMs: time.nowMs(), lag, trend, members: [{ commitsEveryMs }] } as unknown as GroupDiagnosis) : null
    },
    tail() {
      if (cluster.tailError !== null) throw new KafkaClientError(cluster.tailError)
      return tail.read(tailEnd.signal)
    },
  })
  const clock = { nowMs: () => time.nowMs() + cluster.sleptMs, monotonicMs: () => time.monotonicMs() }
  const watches = new Watches({ clock, timers: time, openSources, showNotification, save: targets => saved.push(targets) })
  tail.push({ kind: 'ready', from: [] })
  for (const condition of conditions)
    watches.start(condition.kind, condition, { connection: 'staging', connectionName: 'Staging' })
  onTestFinished(() => expect(JSON.stringify([watches.state.value, saved])).not.toContain('SECRET'))
  let reportedCount = 0
  return {
    watches,
    time,
    tailEnd,
    listStates: () => watches.state.value.watches.map(watch => watch.state),
    receive(offsets: number[], gaps: Partial<Gap>[] = []) {
      const rows = offsets.map(offset => ({ partition: 0, offset, key: 'SECRET' }))
      tail.push({ kind: 'rows', rows, skipped: [], coverage: { gaps } } as unknown as SetTailItem)
    },
    /** Changes the cluster, lets time pass, and returns the titles of the new notifications. */
    async run(seconds: number, change: Partial<typeof healthy> = {}) {
      Object.assign(cluster, change)
      await time.advance(seconds * 1_000)
      const added = watches.state.value.notifications.slice(reportedCount)
      reportedCount += added.length
      return added.map(notification => notification.title)
    },
  }
}

describe('a new problem', () => {
  it('is not one that was already open, also after an outage, nor advice', async () => {
    const alarms = [stuck('old', null)]
    const { run } = setUp([problem], { alarms })
    expect(await run(40, { advice: [stuck('advice')] })).toEqual([])
    expect(await run(2, { alarms: [{ ...stuck(''), id: 'unreachable' }] })).toEqual([])
    expect(await run(40, { alarms })).toEqual([])
  })

  it('is reported once per lifetime, although two windows watch it', async () => {
    const { run } = setUp([problem, problem])
    expect(await run(90, { alarms: [stuck('billing')] })).toEqual(['billing needs attention'])
    expect(await run(5, { alarms: [] })).toEqual([])
    expect(await run(40, { alarms: [stuck('billing')] })).toEqual([])
    await run(5, { alarms: [] })
    expect(await run(10, { alarms: [stuck('billing', 2)] })).toEqual(['billing needs attention'])
  })

  it.each([
    ['risk', 0],
    ['problem', 1],
  ] as const)('that has already ended, at the level %s, gives %i notifications', async (level, count) => {
    const { run } = setUp([problem])
    await run(2, { alarms: [{ ...stuck('billing'), level }] })
    expect(await run(60, { alarms: [] })).toHaveLength(count)
  })

  it('shares a notification with the rest of its storm, and a straggler is delayed but not lost', async () => {
    const { run, watches } = setUp([problem])
    const alarms = Array.from({ length: 51 }, (_, index) => stuck(`group-${index}`))
    for (const count of [1, 5, 20, 50]) expect(await run(3, { alarms: alarms.slice(0, count) })).toEqual([])
    expect(await run(5)).toEqual(['Staging needs attention'])
    expect(watches.state.value.notifications[0]?.body).toBe('Staging: 50 new findings (member-stuck).')
    expect(await run(20, { alarms })).toEqual([])
    expect(await run(20)).toEqual(['group-50 needs attention'])
  })
})

describe('a group', () => {
  it.each<[number, LagTrend]>([
    [0, 'caught-up'],
    [40, 'keeping-up'],
  ])('has caught up at a lag of %i and the trend %s', async (records, trend) => {
    const { run, time } = setUp([caughtUp])
    expect(await run(30)).toEqual([])
    expect(await run(60, { lag: toLag(records), trend })).toEqual(['billing has caught up'])
    expect(time.timerCount).toBe(0)
  })

  it('has not caught up while a new backlog awaits its first commit', async () => {
    const { run } = setUp([caughtUp], { lag: toLag(90_000), trend: 'keeping-up', commitsEveryMs: 60_000 })
    expect(await run(62)).toEqual([])
    expect(await run(30, { trend: 'shrinking' })).toEqual([])
  })

  it.each<Lag>([unknownLag, { kind: 'at-least', records: 0 }])('has not caught up with the lag %j', async lag => {
    const { run } = setUp([caughtUp, highLag], { lag, trend: 'keeping-up' })
    expect(await run(60)).toEqual(['Watching billing was interrupted'])
  })

  it('exceeds its limit once during a sawtooth, and again after it has recovered', async () => {
    const { run } = setUp([highLag], { lag: toLag(100), commitsEveryMs: 90_000 })
    expect(await run(5)).toEqual([])
    expect(await run(5, { lag: toLag(101) })).toEqual(['The lag of billing is above 100'])
    for (const records of [0, 120, 10, 130]) expect(await run(80, { lag: toLag(records) })).toEqual([])
    await run(190, { lag: toLag(0) })
    expect(await run(20, { lag: { kind: 'at-least', records: 500 } })).toEqual(['The lag of billing is above 100'])
  })
})

describe('a match', () => {
  it('is reported once per burst, with its first record', async () => {
    const { run, receive, watches } = setUp([match])
    for (const offset of [10, 20, 30, 40]) {
      receive([offset, offset + 1])
      await run(offset === 30 ? 30 : 20)
    }
    expect(watches.state.value.notifications).toMatchObject([{ evidence: { offset: 10 } }, { evidence: { offset: 40 } }])
  })

  it('is still reported if the watch was started during a leader outage', async () => {
    const { run, receive, listStates } = setUp([match], { tailError: 'LEADER_NOT_AVAILABLE' })
    expect(await run(60)).toEqual(['Watching orders was interrupted'])
    expect(await run(5, { tailError: null })).toEqual(['A match in orders may have been missed'])
    expect(listStates()).toEqual(['watching'])
    receive([10])
    expect(await run(5)).toHaveLength(1)
  })

  it.each(['TOPIC_AUTHORIZATION_FAILED', 'UNKNOWN_TOPIC_OR_PARTITION'] as const)(
    'cannot be watched after %s',
    async tailError => {
      expect(await setUp([match], { tailError }).run(5)).toEqual(['No longer watching orders'])
    },
  )

  it('may be missed if records are not searched, or the tail stops', async () => {
    const { run, receive, tailEnd } = setUp([match])
    receive([], [{ reason: 'limit', partitions: [] }, { reason: 'open-transaction' }])
    expect(await run(20)).toEqual([])
    for (const records of [1, 2]) receive([], [{ reason: 'filter-failed', records, message: 'SECRET' }])
    expect(await run(20)).toEqual(['A match in orders may have been missed'])
    receive([], [{ reason: 'unreachable' }])
    expect(await run(20)).toEqual(['Watching orders was interrupted'])
    tailEnd.abort()
    expect(await run(1)).toEqual(['No longer watching orders'])
  })
})

describe('an interruption', () => {
  it('is reported once for all watches of an unstable cluster', async () => {
    const { run, listStates } = setUp([problem, highLag])
    expect(await run(8, { isReachable: false })).toEqual([])
    expect(await run(60)).toEqual(['Watching Staging and 1 more was interrupted'])
    expect(listStates()).toEqual(['interrupted', 'interrupted'])
    for (const isReachable of [true, false, true]) expect(await run(40, { isReachable })).toEqual([])
    expect(listStates()).toEqual(['watching', 'watching'])
    await run(30)
    expect(await run(20, { isReachable: false })).toHaveLength(1)
  })

  it.each([{ sleptMs: 3_600_000 }, { isHanging: true }])('is caused by %j', async change => {
    expect(await setUp([problem]).run(60, change)).toEqual(['Watching Staging was interrupted'])
  })

  it('ends the watches of a deleted group or topic, but only the user ends one silently', async () => {
    const { run, watches, time } = setUp([problem, caughtUp, highLag, match])
    const titles = await run(20, { isListed: false })
    expect(titles.toSorted()).toEqual(['No longer watching billing', 'No longer watching orders'])
    watches.stop('problem')
    expect(await run(20, { isReachable: false })).toEqual([])
    expect(time.timerCount).toBe(0)
  })
})

it.each([true, false])('one window shows a notification unless the system has (%s)', async isShown => {
  const { run, watches } = setUp([caughtUp], { lag: toLag(0) }, async () => isShown)
  await run(1)
  expect([watches.claim(1), watches.claim(1)]).toEqual([isShown ? null : 'show', null])
})
