import { describe, expect, it } from 'vitest'
import {
  FetchSessions,
  sessionEpochAfter,
  type FetchSessionRequest,
  type FetchTurn,
} from '../../../../broker-core/broker/server/fetch/fetch-session.ts'

const target = (topicId: string, partition = 0, fetchOffset = 0) => ({
  topic: '',
  topicId,
  byId: true,
  partition,
  currentLeaderEpoch: -1,
  fetchOffset,
  lastFetchedEpoch: -1,
  logStartOffset: 0,
  maxBytes: 1000,
})
const ask = (more: Partial<FetchSessionRequest>): FetchSessionRequest => ({
  sessionId: 0,
  sessionEpoch: 0,
  byId: true,
  isFollower: false,
  targets: [],
  forgotten: [],
  ...more,
})
const quiet = { errorCode: 0, highWatermark: 5, lastStableOffset: 5, logStartOffset: 0, hasNews: false }

function sessionsOf(slots = 10) {
  const time = { nowMs: 0 }
  let next = 0
  const sessions = new FetchSessions({
    slots,
    checkAllWithinMs: 5000,
    nowMs: () => time.nowMs,
    fraction: () => (next += 1) / 1000,
  })
  const open = (more: Partial<FetchSessionRequest> = {}) => sessions.turn(ask({ targets: [target('a')], ...more })) as FetchTurn
  return { sessions, time, open }
}
const entryOf = (turn: FetchTurn, topicId: string) => {
  const found = [...turn.entries()].find(entry => entry.target.topicId === topicId)
  if (found === undefined) throw new Error(`no ${topicId}`)
  return found
}
const isSent = (turn: FetchTurn, state: typeof quiet) => turn.partitions?.noteSent(entryOf(turn, 'a'), state, state.hasNews)
const keys = (turn: FetchTurn) =>
  [...turn.entries()].map(({ target: one }) => `${one.topicId}${one.partition}@${one.fetchOffset}`)

describe('fetch sessions', () => {
  it('FS-01: a full fetch with epoch 0 opens a session, and the response is complete', () => {
    const { sessions, open } = sessionsOf()
    const turn = open()
    expect(turn.sessionId).toBeGreaterThan(0)
    expect(isSent(turn, quiet)).toBe(true)
    expect(sessions.count).toBe(1)
  })

  it('FS-02: epoch -1 closes the session and opens none', () => {
    const { sessions, open } = sessionsOf()
    const { sessionId } = open()
    const turn = sessions.turn(ask({ sessionId, sessionEpoch: -1, targets: [target('a')] })) as FetchTurn
    expect(turn.sessionId).toBe(0)
    expect(sessions.count).toBe(0)
  })

  it('FS-03: an incremental fetch keeps, adds, replaces and removes partitions', () => {
    const { sessions, open } = sessionsOf()
    const { sessionId } = open({ targets: [target('a'), target('b')] })
    const second = sessions.turn(ask({ sessionId, sessionEpoch: 1, targets: [target('b', 0, 7), target('c')] })) as FetchTurn
    expect(keys(second)).toEqual(['a0@0', 'b0@7', 'c0@0'])
    const forgotten = [{ topic: '', topicId: 'a', partition: 0 }]
    const third = sessions.turn(ask({ sessionId, sessionEpoch: 2, forgotten })) as FetchTurn
    expect(keys(third)).toEqual(['b0@7', 'c0@0'])
  })

  it('FS-03: only changes are sent', () => {
    const { sessions, open } = sessionsOf()
    const first = open()
    const { sessionId } = first
    isSent(first, quiet)
    const second = sessions.turn(ask({ sessionId, sessionEpoch: 1 })) as FetchTurn
    expect(isSent(second, quiet)).toBe(false)
    for (const change of [
      { highWatermark: 6 },
      { lastStableOffset: 6 },
      { logStartOffset: 1 },
      { hasNews: true },
      { errorCode: 3 },
    ]) {
      expect(isSent(second, { ...quiet, ...change }), JSON.stringify(change)).toBe(true)
      isSent(second, quiet)
    }
  })

  it('FS-03: the end of an error is sent', () => {
    const { open } = sessionsOf()
    const turn = open()
    isSent(turn, { ...quiet, errorCode: 6 })
    expect(isSent(turn, quiet)).toBe(true)
  })

  it('FS-04: unknown id, wrong epoch, and ids mixed with names', () => {
    const { sessions, open } = sessionsOf()
    const { sessionId } = open()
    expect(sessions.turn(ask({ sessionId: sessionId + 1, sessionEpoch: 1 }))).toBe('FETCH_SESSION_ID_NOT_FOUND')
    expect(sessions.turn(ask({ sessionId, sessionEpoch: 2 }))).toBe('INVALID_FETCH_SESSION_EPOCH')
    expect(sessions.turn(ask({ sessionId, sessionEpoch: 1, byId: false }))).toBe('FETCH_SESSION_TOPIC_ID_ERROR')
    expect(sessions.turn(ask({ sessionId, sessionEpoch: 1 }))).toBeTypeOf('object')
  })

  it('FS-06: the cache is limited; a new client gets no session while all are recent', () => {
    const { sessions, open } = sessionsOf(2)
    open()
    open()
    expect(open().sessionId).toBe(0)
    expect(sessions.count).toBe(2)
  })

  it('FS-06: an idle session is replaced, and a follower replaces that of a consumer', () => {
    const { sessions, time, open } = sessionsOf(1)
    const { sessionId } = open()
    expect(open({ isFollower: true }).sessionId).toBeGreaterThan(0)
    expect(sessions.turn(ask({ sessionId, sessionEpoch: 1 }))).toBe('FETCH_SESSION_ID_NOT_FOUND')
    expect(open({ isFollower: true }).sessionId).toBe(0)
    time.nowMs = 120_001
    expect(open().sessionId).toBeGreaterThan(0)
  })

  it('FS-06: a session older than two minutes is replaced by a larger one, the smallest first, even if it is in use', () => {
    const { sessions, time, open } = sessionsOf(2)
    const use = (sessionId: number, sessionEpoch: number) => sessions.turn(ask({ sessionId, sessionEpoch }))
    const large = open({ targets: ['a', 'b', 'c'].map(topicId => target(topicId)) })
    const small = open({ targets: [target('a'), target('b')] })
    const newcomer = ['a', 'b', 'c'].map(topicId => target(topicId))
    expect(open({ targets: newcomer }).sessionId).toBe(0)
    for (const nowMs of [100_000, 120_001]) {
      time.nowMs = nowMs
      for (const { sessionId } of [large, small]) expect(use(sessionId, nowMs === 100_000 ? 1 : 2)).toBeTypeOf('object')
    }
    expect(open({ targets: newcomer.slice(0, 2) }).sessionId).toBe(0)
    expect(open({ targets: newcomer }).sessionId).toBeGreaterThan(0)
    expect(use(small.sessionId, 3)).toBe('FETCH_SESSION_ID_NOT_FOUND')
    expect(use(large.sessionId, 3)).toBeTypeOf('object')
    expect(open({ targets: newcomer }).sessionId).toBe(0)
  })

  it('FS-07: partitions with data go to the end of the order', () => {
    const { sessions, open } = sessionsOf()
    const first = open({ targets: [target('a'), target('b'), target('c')] })
    isSent(first, { ...quiet, hasNews: true })
    const second = sessions.turn(ask({ sessionId: first.sessionId, sessionEpoch: 1 })) as FetchTurn
    expect(keys(second)).toEqual(['b0@0', 'c0@0', 'a0@0'])
  })

  it('FS-08: a session without partitions is closed', () => {
    const { sessions, open } = sessionsOf()
    const { sessionId } = open()
    const turn = sessions.turn(
      ask({ sessionId, sessionEpoch: 1, forgotten: [{ topic: '', topicId: 'a', partition: 0 }] }),
    ) as FetchTurn
    expect(turn.sessionId).toBe(0)
    expect(sessions.count).toBe(0)
  })

  it('FS-05: the epoch rises by one and wraps from its largest value to 1', () => {
    expect(sessionEpochAfter(1)).toBe(2)
    expect(sessionEpochAfter(2147483646)).toBe(2147483647)
    expect(sessionEpochAfter(2147483647)).toBe(1)
  })
})
