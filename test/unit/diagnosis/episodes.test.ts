import { describe, expect, it } from 'vitest'
import { Episodes, type GroupSample } from '../../../src-main/diagnosis/episodes.ts'
import { FindingList } from '../../../src-main/diagnosis/finding-list.ts'
import { type Draft, toFinding } from '../../../src-main/diagnosis/finding.ts'
import { Harm } from '../../../src-main/diagnosis/harm.ts'
import { notRecovered } from '../../../src-main/diagnosis/lifetime.ts'
import { batch } from '../../helpers/fakes/fake-consumer.ts'
import { produceTo, staged } from './client-stage.ts'

const content = { evidence: '', cure: '', harmless: '', groups: ['billing'], clients: ['app'] }
const harm = Harm.fromState('records-lost', [{}])
const records = [{ topic: 'orders', partition: 0, offset: 5 }]
const aboutGroup = { kind: 'group', group: 'billing' } as const

const toLag = (seconds: number | null, topic = 'orders') => ({
  topic,
  partition: 0,
  recordsPastEnd: 0,
  lagMs: seconds === null ? null : seconds * 1_000,
  isBehind: seconds !== 0,
})

/** A group whose consumer has received records, and has just had trouble. */
function startEpisode() {
  const stage = staged()
  const consumer = stage.start().join().resume(0).fetch(0, batch(10))
  const lastMs = stage.nowMs()
  const common = {
    ...content,
    harm,
    lastMs,
    sinceMs: lastMs,
    occurrences: 2,
    about: { kind: 'clients', keys: [], records },
  } as const
  const eviction: Draft = { ...common, id: 'late-poll', sentence: 'app polls too late.' }
  const retryLoop: Draft = { ...common, id: 'poison-record', sentence: 'app keeps retrying.', recovery: notRecovered }
  const list = new FindingList()
  let episodes: Episodes | undefined

  function evaluate(drafts: readonly Draft[], lagSeconds: number | null, sample: Partial<GroupSample> = {}) {
    const nowMs = stage.nowMs()
    const findSample = () => ({
      asOfMs: nowMs,
      partitions: [toLag(lagSeconds)],
      history: [],
      resetMs: 0,
      isEmpty: false,
      isKeepingUp: false,
      ...sample,
    })
    episodes = new Episodes({ nowMs, activity: stage.traffic.activity('all'), findSample }, episodes)
    const judged = list.keepClosed(episodes.close(drafts))
    const { open, earlier } = list.update(
      [...judged, ...episodes.listPastCauses(judged, list.listOpen())],
      nowMs,
      () => 'recovery',
    )
    return { open: open.map(toFinding), earlier: earlier.map(toFinding), ids: open.map(it => it.id) }
  }
  /** Evaluates after 20 s in which the consumer has stayed in its group. */
  const evaluateNext: typeof evaluate = (...args) => {
    stage.pass(20_000)
    consumer.beat()
    return evaluate(...args)
  }
  return { stage, consumer, eviction, retryLoop, evaluate, evaluateNext }
}

describe('an eviction', () => {
  it.each<[string, (number | null)[], number[]]>([
    ['stays open through commits that leave a backlog', [300, 200, 30, 10], [1, 1, 1, 1]],
    ['closes when the group has caught up', [300, 30, 2], [1, 1, 0]],
    ['does not return in the next episode', [300, 0, 20, 9_000], [1, 0, 0, 0]],
    ['stays open while the age of the backlog is unknown', [null, null, 300, null, 30], [1, 1, 1, 1, 1]],
  ])('%s', (_, lagsSeconds, openCounts) => {
    const { eviction, evaluateNext } = startEpisode()
    expect(lagsSeconds.map(it => evaluateNext([eviction], it).ids.length)).toEqual(openCounts)
  })

  it('closes for a group with slow batches, once two commits have shown how long a batch takes', () => {
    const { consumer, eviction, evaluateNext } = startEpisode()
    const openCounts = [30, 22, 22].map((lagSeconds, turn) => {
      if (turn > 0) consumer.commit(turn)
      return evaluateNext([eviction], lagSeconds, { isKeepingUp: true }).ids.length
    })
    expect(openCounts).toEqual([1, 1, 0])
  })

  it.each([
    [4_000, ['late-poll']],
    [600, []],
  ])('an hour ago explains a lag of %i s for someone who was not watching: %j', (lagSeconds, ids) => {
    const { stage, eviction, evaluateNext } = startEpisode()
    evaluateNext([eviction], 300)
    stage.pass(3_600_000)
    expect(evaluateNext([eviction], lagSeconds).ids).toEqual(ids)
  })

  it('is not blamed for a backlog of unknown age after a later commit, until that age is known', () => {
    const { stage, consumer, eviction, evaluateNext } = startEpisode()
    stage.pass(1_000)
    consumer.commit(1)
    expect([null, 300].map(it => evaluateNext([eviction], it).ids)).toEqual([[], ['late-poll']])
  })

  it.each([
    ['is still catching up', 300, 0, 30, ['late-poll']],
    ['has caught up, and is replaying its topic', 0, 0, 9_000, []],
    ['was reset before its history begins', 9_000, 5_000, 9_000, []],
  ])(
    'is judged by the sampled history if nobody was watching a group that %s',
    (_, earlierSeconds, resetAfterMs, lagSeconds, ids) => {
      const { stage, eviction, evaluateNext } = startEpisode()
      const resetMs = resetAfterMs && stage.nowMs() + resetAfterMs
      stage.pass(60_000)
      const history = [{ atMs: stage.nowMs(), lagMs: earlierSeconds * 1_000 }]
      expect(evaluateNext([eviction], lagSeconds, { history, resetMs }).ids).toEqual(ids)
    },
  )

  it('does not take one long pause between commits for the length of a batch', () => {
    const { stage, consumer, eviction, evaluate, evaluateNext } = startEpisode()
    evaluate([eviction], 300)
    stage.repeat(2, 1_000, turn => consumer.commit(turn + 1))
    evaluateNext([eviction], 300)
    consumer.commit(3)
    expect(evaluate([eviction], 15, { isKeepingUp: true }).ids).toEqual(['late-poll'])
  })

  it('is not kept open by a topic that the group no longer consumes', () => {
    const { stage, eviction, evaluateNext } = startEpisode()
    const old = stage.start('old')
    old.topic = 'refunds'
    old.resume(0).close()
    expect(evaluateNext([eviction], 0, { partitions: [toLag(0), toLag(9_000, 'refunds')] }).ids).toEqual([])
  })

  it('stays open without lag until the consumer has returned', () => {
    const { stage, eviction, evaluate, evaluateNext } = startEpisode()
    stage.pass(20_000)
    expect([evaluate([eviction], 0).ids, evaluateNext([eviction], 0).ids]).toEqual([['late-poll'], []])
  })

  it('closes for a group that never commits when it has kept fetching for two poll intervals', () => {
    const { consumer, eviction, evaluateNext } = startEpisode()
    consumer.resume(-1)
    const openCounts = [1, 2, 3, 4].map(() => {
      consumer.fetch(10)
      return evaluateNext([eviction], 0, { partitions: [] }).ids.length
    })
    expect(openCounts).toEqual([1, 1, 1, 0])
  })
})

describe('a cause that is over', () => {
  it('stays as a risk in the past tense until the group has caught up, and offers no record to skip', () => {
    const { retryLoop, evaluateNext } = startEpisode()
    expect(evaluateNext([retryLoop], 300).open).toMatchObject([{ level: 'problem', about: { records } }])
    const sentence = 'billing has not caught up since it was retrying a record.'
    for (const lagSeconds of [30, 10])
      expect(evaluateNext([], lagSeconds)).toMatchObject({
        open: [{ level: 'risk', sentence, about: { records: [] } }],
        earlier: [],
      })
    expect(evaluateNext([], 2)).toMatchObject({ open: [], earlier: [{ level: 'problem', sentence: retryLoop.sentence }] })
  })

  it.each([
    ['replaces the stall that it caused', 0, ['poison-record']],
    ['gives way to a later stall', 30_000, ['member-stuck', 'poison-record']],
  ])('%s', (_, delayMs, ids) => {
    const { stage, retryLoop, evaluateNext } = startEpisode()
    const stall: Draft = { ...content, id: 'member-stuck', sentence: '', about: aboutGroup, sinceMs: stage.nowMs() + delayMs }
    evaluateNext([retryLoop], 300)
    expect(evaluateNext([stall], 300).ids).toEqual(ids)
  })

  it('includes an eviction that has ended, which then hides no second fault', () => {
    const { stage, eviction, evaluateNext } = startEpisode()
    const secondFault: Draft = { ...content, id: 'never-commits', sentence: '', about: aboutGroup }
    expect(evaluateNext([eviction, secondFault], 300).ids).toEqual(['late-poll'])
    expect(evaluateNext([{ ...eviction, endedMs: stage.nowMs() }], 300).open).toMatchObject([
      { sentence: 'billing has not caught up since a member polled too late.' },
    ])
    expect(evaluateNext([{ ...eviction, endedMs: stage.nowMs() }, secondFault], 300).ids).toEqual(['never-commits'])
  })

  const crash = { ...content, id: 'member-gone', sentence: '', about: aboutGroup, sinceMs: Infinity } as const
  const behind: Draft = { ...crash, id: 'group-behind' }

  it('is the latest of several, but not a member that has crashed since', () => {
    const { eviction, retryLoop, evaluateNext } = startEpisode()
    const older: Draft = { ...eviction, closed: { atMs: 0, by: 'departure' } }
    evaluateNext([retryLoop, older], 300)
    evaluateNext([crash, older], 300)
    expect(evaluateNext([older], 300).ids).toEqual(['poison-record'])
  })

  it.each<[string, Draft[], Draft[]]>([
    ['the group is too slow anyway', [], [behind]],
    ['a broker was down', [{ ...crash, id: 'broker-down', groups: [] }], []],
  ])('is not a missing member if %s', (_, before, after) => {
    const { evaluateNext } = startEpisode()
    evaluateNext([crash, ...before], 300)
    expect(evaluateNext(after, 300).ids).toEqual(after.map(it => it.id))
  })

  it('gives way to a current cause', () => {
    const { eviction, retryLoop, evaluateNext } = startEpisode()
    evaluateNext([retryLoop], 300)
    expect(evaluateNext([eviction], 300)).toMatchObject({ ids: ['late-poll'], earlier: [{ id: 'poison-record' }] })
  })

  it.each([
    ['stays while records arrive for its crashed consumer', true, 60, ['member-gone']],
    ['ends when the group has neither a consumer nor new records', false, 60, []],
    ['ends when the group has been abandoned', true, 301, []],
    ['is not kept for a group without lag', true, 0, []],
  ])('%s', (_, isProducing, lagSeconds, ids) => {
    const { stage, consumer, evaluate } = startEpisode()
    consumer.close()
    evaluate([{ ...content, id: 'member-gone', sentence: '', about: aboutGroup }], 1)
    stage.pass(Math.max(60, lagSeconds) * 1_000)
    if (isProducing) produceTo(stage.connect('shop'), 'orders')
    expect(evaluate([], lagSeconds).ids).toEqual(ids)
  })
})
