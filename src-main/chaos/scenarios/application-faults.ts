import { coordinatorOf, describeGroup } from '../../../broker-core/client/admin/describe-group.ts'
import { listGroups, removeMembers } from '../../../broker-core/client/admin/groups.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Api } from '../../../broker-core/kafka/protocol/api.ts'
import { heartbeatApis } from '../../../broker-core/kafka/protocol/group-heartbeats.ts'
import { nameHash } from '../../../broker-core/traffic/journal/journal.ts'
import type { ProtocolEvent } from '../../../broker-core/traffic/journal/request-hold.ts'
import type { ApplicationFault } from './scenario.ts'
import { type RequestHistory, isFromApplication } from './verdicts/run-evidence.ts'

export interface Zombie {
  readonly isRunning: boolean
  wake(): void
}

/** The application under test. `kill`, `stop` and `freeze` apply to all running instances. */
export interface ApplicationControl {
  /** True while an instance is running, or is about to be restarted. */
  readonly isRunning: boolean
  /** Whether the instance that was started last is still running. */
  readonly isNewestRunning: boolean
  /** When it last exited on its own and was restarted. */
  readonly exitedAtMs: number | undefined
  /** Resolves when the instances are gone. */
  kill(): Promise<void>
  /** The same, but asks them to shut down first. */
  stop(): Promise<void>
  freeze(): Zombie
  /** Starts an instance beside the running ones, and returns a function that stops those. */
  startSuccessor(): () => Promise<void>
  /** A restarted instance and the replacement of a zombie have the number 1. */
  start(instance: number): void
}

/** What an application fault needs from the timeline. */
interface FaultStage {
  readonly application: ApplicationControl
  readonly client: KafkaClient
  /** False if the application had stopped working before this fault. */
  readonly wasWorking: boolean
  /** Lets the requests that the brokers are holding proceed, or discards them. */
  release(held: 'proceed' | 'discard'): void
  /** Waits for the planned duration of the fault, counted from its start. */
  waitForDuration(): Promise<void>
  /** Waits until the application has done its work since this time. Returns false if it does not. */
  waitForWork(sinceMs: number): Promise<boolean>
  waitFor(condition: (history: RequestHistory) => boolean): Promise<boolean>
  history(): RequestHistory
}

/** Ends a run, and makes a suite skip its scenario. */
export const secondInstanceFailure =
  'a second instance of the application did not start. This scenario runs two on one computer, which a fixed port or a lock prevents'

const actions: Readonly<Record<ApplicationFault, string>> = {
  kill: 'The application is killed and restarted',
  stop: 'The application is stopped gracefully and restarted',
  freeze: 'The application is frozen until a replacement has taken over',
  start: 'A second instance of the application starts',
  replace: 'A new instance of the application starts, and then the old one is stopped gracefully',
}

const moments: Readonly<Record<ProtocolEvent, string>> = {
  'before-commit': 'when a commit arrives',
  'after-commit': 'when a commit is stored but not yet acknowledged',
  'before-produce': 'when a produce request arrives',
  'after-produce': 'when a produce request is stored but not yet acknowledged',
  'after-fetch': 'right after a fetch',
  'before-transaction-end': 'just before a transaction commits',
  'after-transaction-end': 'when a transaction is committed but not yet acknowledged',
}

export const describeApplicationFault = (fault: ApplicationFault): string => `${actions[fault]}.`
export const withMoment = (sentence: string, event: ProtocolEvent | undefined): string =>
  event === undefined ? sentence : `${sentence.replace(/\.$/, '')}, ${moments[event]}.`

/** Plays a fault to its end. Returns why it missed the application, if it did. */
export async function playApplicationFault(fault: ApplicationFault, stage: FaultStage): Promise<string | undefined> {
  const { application } = stage
  if (fault === 'freeze') return await freeze(stage)
  if (fault === 'start') return await addInstance(stage, () => application.start(2))
  if (fault === 'replace') return await replace(stage)
  if (fault === 'kill') {
    await application.kill()
    stage.release('discard')
  } else {
    const stopped = application.stop()
    stage.release('proceed')
    await stopped
  }
  await expireSessions(stage.client)
  await stage.waitForDuration()
  const restartedMs = Date.now()
  application.start(1)
  // The fault lasts until the application is back, so that deadlines do not include its startup time.
  const isBack = await stage.waitFor(({ assignments, fetched, produced }) =>
    [...assignments, ...fetched, ...produced].some(it => isFromApplication(it) && it.atMs > restartedMs),
  )
  return isBack ? undefined : 'The application did not resume its work after the restart. --wait gives it more time to start.'
}

async function freeze(stage: FaultStage): Promise<string | undefined> {
  const hasJoined = watchForNewMember(stage)
  const zombie = stage.application.freeze()
  try {
    await expireSessions(stage.client)
    stage.release('proceed')
    const replacedMs = Date.now()
    stage.application.start(1)
    const hasTakenOver = await stage.waitForWork(replacedMs)
    if (!hasTakenOver && !hasJoined(stage.history()) && stage.wasWorking) throw new Error(secondInstanceFailure)
    await stage.waitForDuration()
    if (!hasTakenOver) return 'No replacement took over from the frozen application.'
  } finally {
    zombie.wake()
  }
  // Whatever a zombie does with its stale records, it does before it rejoins its group or exits.
  const { length } = stage.history().assignments
  const hasSettled = length === 0 || (await stage.waitFor(it => !zombie.isRunning || it.assignments.length > length))
  return hasSettled ? undefined : 'The zombie neither rejoined its group nor exited, so it may still do harm.'
}

const listMembers = (stage: FaultStage): Set<number> => new Set(stage.history().assignments.map(it => it.member))

function watchForNewMember(stage: FaultStage): (history: RequestHistory) => boolean {
  const members = listMembers(stage)
  return ({ assignments }) => assignments.some(it => !members.has(it.member))
}

async function replace(stage: FaultStage): Promise<string | undefined> {
  const oldMembers = listMembers(stage)
  let stopOld: (() => Promise<void>) | undefined
  const miss = await addInstance(stage, () => (stopOld = stage.application.startSuccessor()))
  if (miss !== undefined) return miss
  await stage.waitForWork(Date.now())
  await stopOld?.()
  await expireSessions(stage.client, memberId => oldMembers.has(nameHash(memberId)))
  return undefined
}

async function addInstance(stage: FaultStage, start: () => void): Promise<string | undefined> {
  const hasJoined = watchForNewMember(stage)
  start()
  stage.release('proceed')
  await stage.waitFor(it => hasJoined(it) || !stage.application.isNewestRunning)
  if (hasJoined(stage.history())) return undefined
  if (stage.wasWorking) throw new Error(secondInstanceFailure)
  return 'The second instance did not join a group.'
}

/** Does now what the session timeout would do after 45 s by default. All groups of a temporary cluster belong to the application. */
export async function expireSessions(client: KafkaClient, isGone = (_memberId: string) => true): Promise<void> {
  for (const { groupId, type } of (await listGroups(client)).groups) {
    if (type === 'unknown') continue
    const members = (await describeGroup(client, groupId))?.members.filter(it => isGone(it.memberId)) ?? []
    if (type === 'classic') {
      if (members.length > 0) await removeMembers(client, groupId, members)
      continue
    }
    const api: Api<object> = heartbeatApis[type]
    for (const { memberId } of members) {
      const leave = { ...api.request.zero, groupId, memberId, memberEpoch: -1 }
      await client.retry(() => client.send(api, leave, coordinatorOf(groupId)))
    }
  }
}
