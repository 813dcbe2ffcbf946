import { expect, it } from 'vitest'
import { findAbsentMembers } from '../../../src-main/diagnosis/groups/absent-members.ts'
import type { GroupDiagnosisContext } from '../../../src-main/diagnosis/groups/group-context.ts'

const lastMs = 1_000_000

/** Overrides the state of a connected member that sent a heartbeat every 3 s until `lastMs`. */
interface Situation {
  readonly member?: object
  readonly connections?: number
  /** Whether the connection that fetched each of its partitions is still open. */
  readonly fetchers?: readonly boolean[]
  readonly clientActivity?: object
  readonly progress?: object
  readonly offsetsAgeMs?: number
}

function findAbsence(situation: Situation, elapsedMs: number): string | undefined {
  const { connections = 1, fetchers = [], offsetsAgeMs = 0 } = situation
  const connected = {
    end: null,
    disconnectedMs: null,
    joiningSinceMs: null,
    heartbeatIntervalMs: 3_000,
    sessionTimeoutMs: 60_000,
  }
  const activity = {
    member: { ...connected, lastMs, assigned: fetchers.map((_, partition) => ({ partition })), ...situation.member },
    client: { connections },
    position: ({ partition }: { partition: number }) => ({ isConnected: fetchers[partition] }),
  }
  const context = {
    nowMs: lastMs + elapsedMs - offsetsAgeMs,
    members: [{ activity }],
    clientActivity: { asOfMs: lastMs + elapsedMs, sinceMs: 0, resumedMs: 0, ...situation.clientActivity },
    progress: { startedMs: 0, watchedSinceMs: 0, ...situation.progress },
  }
  return findAbsentMembers(context as unknown as GroupDiagnosisContext)[0]?.how
}

const member = { disconnectedMs: lastMs }
const laterMs = lastMs + 5_000

it.each<[string, string, number, Situation]>([
  ['sent frequent heartbeats', 'silent', 10_000, {}],
  ['sent rare heartbeats', 'silent', 25_000, { member: { heartbeatIntervalMs: 10_000 } }],
  ['has no known heartbeat interval', 'silent', 30_000, { member: { heartbeatIntervalMs: null } }],
  ['has no known session timeout either', 'silent', 22_500, { member: { heartbeatIntervalMs: null, sessionTimeoutMs: null } }],
  ['was suspended with the computer', 'silent', 15_000, { clientActivity: { resumedMs: laterMs } }],
  ['has a new coordinator', 'silent', 15_000, { progress: { watchedSinceMs: laterMs } }],
  ['was first sampled later', 'silent', 10_000, { progress: { startedMs: laterMs, watchedSinceMs: laterMs } }],
  ['has offsets from 10 s ago', 'silent', 10_000, { offsetsAgeMs: 10_000 }],
  ['has closed all connections', 'gone', 2_500, { member, connections: 0 }],
  ['shares its client id, and has stopped fetching', 'gone', 2_500, { member, fetchers: [false, false] }],
  ['has lost only some connections', 'gone', 10_000, { member, fetchers: [false, true] }],
  ['shares its client id, and has no partitions', 'gone', 10_000, { member }],
])('a member that %s is %s after %i ms', (_, how, thresholdMs, situation) => {
  expect([findAbsence(situation, thresholdMs - 1), findAbsence(situation, thresholdMs)]).toEqual([undefined, how])
})

it.each<[string, Situation]>([
  ['has left', { member: { end: { how: 'left' } } }],
  ['is waiting for a rebalance', { member: { joiningSinceMs: lastMs } }],
  ['has offsets from before the computer slept', { offsetsAgeMs: 10_001 }],
])('a member that %s is not absent', (_, situation) => {
  expect(findAbsence(situation, 3_600_000)).toBeUndefined()
})
