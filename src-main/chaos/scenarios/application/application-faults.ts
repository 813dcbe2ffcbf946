// The faults that a chaos scenario applies to the user's application: killing, stopping, freezing, scaling out and replacing it.
// To hit an exact moment, such as the arrival of a commit, the brokers may be holding the application's requests when the fault begins.
// Each fault resolves with undefined if it went as planned, and otherwise with a sentence that says what did not happen.
import { coordinatorOf, describeGroup } from '../../../../broker-core/client/admin/describe-group.ts'
import { listGroups, removeMembers } from '../../../../broker-core/client/admin/groups.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { Api } from '../../../../broker-core/kafka/protocol/api.ts'
import { heartbeatApis } from '../../../../broker-core/kafka/protocol/group-heartbeats.ts'
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { ProtocolEvent } from '../../../../broker-core/traffic/journal/request-hold.ts'
import type { ApplicationFault } from '../scenario.ts'
import { type RequestHistory, isFromApplication } from '../verdicts/run-evidence.ts'

/** A frozen instance. When it is woken, it does not know yet that another instance has taken over its partitions. */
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
  /** When the application last exited on its own and was restarted. */
  readonly exitedAtMs: number | undefined
  /** Resolves when the instances are gone. */
  kill(): Promise<void>
  /** Asks the instances to shut down gracefully, and resolves when they are gone. */
  stop(): Promise<void>
  freeze(): Zombie
  /** Starts an instance beside the running ones, and returns a function that stops the older ones. */
  startSuccessor(): () => Promise<void>
  /** The instance gets its number in BROKERBENCH_INSTANCE: 1 for a restart or a zombie's replacement, and 2 for an additional instance. */
  start(instance: number): void
}

/** What an application fault needs from the running scenario. */
interface FaultContext {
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
  /** Returns the produce requests, fetches, commits and assignments that the brokers have recorded so far. */
  history(): RequestHistory
}

/** The numbers for `ApplicationControl.start`. */
const mainInstance = 1
const additionalInstance = 2

/**
 * Thrown if a second instance joins no group although the first one was working. The application then cannot run twice, so the run ends,
 * and a suite skips this scenario. If the application was already broken, the fault only reports what did not happen.
 */
export const secondInstanceFailure =
  'a second instance of the application did not start. This scenario runs two on one computer, which a fixed port or a lock prevents'

const faultDescriptions: Readonly<Record<ApplicationFault, string>> = {
  kill: 'The application is killed and restarted',
  stop: 'The application is stopped gracefully and restarted',
  freeze: 'The application is frozen until a replacement has taken over',
  start: 'A second instance of the application starts',
  replace: 'A new instance of the application starts, and then the old one is stopped gracefully',
}

const eventDescriptions: Readonly<Record<ProtocolEvent, string>> = {
  'before-commit': 'when a commit arrives',
  'after-commit': 'when a commit is stored but not yet acknowledged',
  'before-produce': 'when a produce request arrives',
  'after-produce': 'when a produce request is stored but not yet acknowledged',
  'after-fetch': 'right after a fetch',
  'before-transaction-end': 'just before a transaction commits',
  'after-transaction-end': 'when a transaction is committed but not yet acknowledged',
}

export const describeApplicationFault = (fault: ApplicationFault): string => `${faultDescriptions[fault]}.`
/** Adds the moment to a sentence: "The application is killed and restarted, when a commit arrives." */
export const withMoment = (sentence: string, event: ProtocolEvent | undefined): string =>
  event === undefined ? sentence : `${sentence.replace(/\.$/, '')}, ${eventDescriptions[event]}.`

/** Applies a fault, and waits until it is over. */
export async function playApplicationFault(fault: ApplicationFault, context: FaultContext): Promise<string | undefined> {
  if (fault === 'freeze') return await freeze(context)
  if (fault === 'start') return await addInstance(context, () => context.application.start(additionalInstance))
  if (fault === 'replace') return await replace(context)
  return await restart(fault, context)
}

/** Kills or stops the application, and starts it again after the planned duration. */
async function restart(fault: 'kill' | 'stop', context: FaultContext): Promise<string | undefined> {
  const { application } = context
  if (fault === 'kill') {
    // The held requests die with the application, as if it had crashed at that moment.
    await application.kill()
    context.release('discard')
  } else {
    // A graceful shutdown may wait for the responses to the held requests, so they proceed before it is awaited.
    const stopped = application.stop()
    context.release('proceed')
    await stopped
  }
  await expireSessions(context.client)
  await context.waitForDuration()
  const restartedMs = Date.now()
  application.start(mainInstance)
  // The fault lasts until the application is back, so that deadlines do not include its startup time.
  const isBack = await context.waitFor(({ assignments, fetched, produced }) =>
    [...assignments, ...fetched, ...produced].some(it => isFromApplication(it) && it.atMs > restartedMs),
  )
  return isBack ? undefined : 'The application did not resume its work after the restart. --wait gives it more time to start.'
}

/** Freezes the application, lets a replacement take over its partitions, and then wakes the frozen instance as a zombie. */
async function freeze(context: FaultContext): Promise<string | undefined> {
  const hasJoined = watchForNewMember(context)
  const zombie = context.application.freeze()
  try {
    await expireSessions(context.client)
    context.release('proceed')
    const replacedMs = Date.now()
    context.application.start(mainInstance)
    const hasTakenOver = await context.waitForWork(replacedMs)
    const hasFailedToStart = !hasTakenOver && !hasJoined(context.history())
    if (hasFailedToStart && context.wasWorking) throw new Error(secondInstanceFailure)
    await context.waitForDuration()
    if (!hasTakenOver) return 'No replacement took over from the frozen application.'
  } finally {
    zombie.wake()
  }
  // The woken zombie may process stale records until it rejoins its group or exits, so wait for one of the two. If there has never
  // been an assignment, the application uses no group, and there is no rejoin to wait for.
  const { length: assignmentCount } = context.history().assignments
  const hasSettled =
    assignmentCount === 0 || (await context.waitFor(it => !zombie.isRunning || it.assignments.length > assignmentCount))
  return hasSettled ? undefined : 'The zombie neither rejoined its group nor exited, so it may still do harm.'
}

/** Returns all members that have had an assignment. The history identifies a member by the `nameHash` of its id. */
const listMembers = (context: FaultContext): Set<number> => new Set(context.history().assignments.map(it => it.member))

/** Returns a condition that becomes true once a member that is not known yet has received an assignment. */
function watchForNewMember(context: FaultContext): (history: RequestHistory) => boolean {
  const members = listMembers(context)
  return ({ assignments }) => assignments.some(it => !members.has(it.member))
}

/** A rolling restart: starts a new instance, waits for it to join, and then stops the old ones. */
async function replace(context: FaultContext): Promise<string | undefined> {
  const oldMembers = listMembers(context)
  let stopOld: (() => Promise<void>) | undefined
  const problem = await addInstance(context, () => {
    stopOld = context.application.startSuccessor()
  })
  if (problem !== undefined) return problem
  await context.waitForWork(Date.now())
  await stopOld?.()
  await expireSessions(context.client, memberId => oldMembers.has(nameHash(memberId)))
  return undefined
}

/** Calls `start` at once, and waits until the new instance has joined a group or has exited. */
async function addInstance(context: FaultContext, start: () => void): Promise<string | undefined> {
  const hasJoined = watchForNewMember(context)
  start()
  context.release('proceed')
  await context.waitFor(it => hasJoined(it) || !context.application.isNewestRunning)
  if (hasJoined(context.history())) return undefined
  if (context.wasWorking) throw new Error(secondInstanceFailure)
  return 'The second instance did not join a group.'
}

/**
 * Removes members from their groups now, instead of waiting for their session timeout (45 s by default). It covers all groups,
 * because the scenario's temporary cluster is used only by the application.
 */
export async function expireSessions(client: KafkaClient, isGone = (_memberId: string) => true): Promise<void> {
  for (const { groupId, type } of (await listGroups(client)).groups) {
    if (type === 'unknown') continue
    const members = (await describeGroup(client, groupId))?.members.filter(it => isGone(it.memberId)) ?? []
    if (type === 'classic') {
      if (members.length > 0) await removeMembers(client, groupId, members)
      continue
    }
    // In the newer group protocols, a member leaves with a heartbeat whose epoch is -1. It is sent here on the member's behalf.
    const api: Api<object> = heartbeatApis[type]
    for (const { memberId } of members) {
      const leave = { ...api.request.zero, groupId, memberId, memberEpoch: -1 }
      await client.retry(() => client.send(api, leave, coordinatorOf(groupId)))
    }
  }
}
