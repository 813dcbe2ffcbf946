import { partitionName } from '../../broker-core/kafka/model/ids.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { createTopology, StreamsMember } from '../helpers/clients/streams-member.ts'
import { startJournal } from './journal-workload.ts'
import { onlyKafkaErrors, pause, simClient } from '../helpers/simulation/sim-clients.ts'
import type { RunningProcess } from '../helpers/simulation/sim-env.ts'
import type { SeededRandom } from '../helpers/simulation/sim-random.ts'
import type { Run, StartWorkload } from './workload.ts'

const groupId = 'counter'
const slots = 3
const sessionTimeoutMs = 4_000
const topology = createTopology(groupId, ['journal'], { replicationFactor: 3 })

export const streamsProperties = {
  'group.streams.min.session.timeout.ms': String(sessionTimeoutMs),
  'group.streams.session.timeout.ms': String(sessionTimeoutMs),
  'group.streams.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.initial.rebalance.delay.ms': '500',
  'group.streams.num.standby.replicas': '1',
}

interface Group {
  readonly run: Run
  readonly running: Set<StreamsMember>
  /** By input partition, who was last given its task. */
  readonly owners: Map<string, { readonly memberId: string; readonly epoch: number }>
  /** The members whose last round of commits was accepted. */
  readonly committing: Set<StreamsMember>
  isCalm: boolean
}

/**
 * A streams group whose members join, leave, crash and sleep. A deposed coordinator may still answer heartbeats, so a member's belief proves
 * nothing. Commits are replicated, and thus the test of ownership: none may be accepted once another member has been given the task.
 */
export const startStreams: StartWorkload = async run => {
  const journal = await startJournal(run)
  if (journal === undefined) return undefined
  const group: Group = { run, running: new Set(), owners: new Map(), committing: new Set(), isCalm: false }
  const scheduler = run.world.start({ name: 'members', disk: noDisk })
  for (let slot = 0; slot < slots; slot++) void fillSlot(group, scheduler, run.world.random.fork(`streams-${slot}`))
  const list = (role: 'activeTasks' | 'standbyTasks'): string =>
    [...group.running]
      .flatMap(member => member.tasks[role].flatMap(it => it.partitions.map(partition => `${it.subtopologyId}_${partition}`)))
      .sort()
      .join()
  const listAll = (...ids: string[]): string =>
    ids.flatMap(id => Array.from({ length: run.partitions }, (_, partition) => `${id}_${partition}`)).join()
  const isAssigned = (): boolean =>
    list('activeTasks') === listAll('0', '1') &&
    list('standbyTasks') === listAll('1') &&
    [...group.running].filter(it => group.committing.has(it) && it.partitions.length > 0).length === slots
  return {
    ...journal,
    stopProducing() {
      group.isCalm = true
      group.committing.clear()
      journal.stopProducing()
    },
    isConverged: () => journal.isConverged() && isAssigned(),
    describe: () => `${journal.describe()} active tasks: ${list('activeTasks')}; standbys: ${list('standbyTasks')}`,
  }
}

/** One member after another. Errors escape as unhandled rejections, which are violations. */
async function fillSlot(group: Group, scheduler: RunningProcess, random: SeededRandom): Promise<void> {
  const { world, cluster, history } = group.run
  for (;;) {
    const { env, process } = world.start({ name: `thread-${random.integer(1e9)}`, disk: noDisk })
    const client = await simClient(cluster.bootstrap, process.name, {
      env,
      history,
      random,
      topic: 'journal',
      isOver: () => false,
    })
    const member = new StreamsMember(client, groupId, process.name, topology)
    group.running.add(member)
    for (const endMs = world.time.nowMs() + random.between(3_000, 15_000); group.isCalm || world.time.nowMs() < endMs; ) {
      await sendHeartbeat(group, member)
      const isAsleep = !group.isCalm && random.chance(0.03)
      await pause(env, isAsleep ? random.between(sessionTimeoutMs, 2 * sessionTimeoutMs) : random.between(100, 900))
      await commitAll(group, member, false)
    }
    group.running.delete(member)
    if (random.chance(0.5) && (await member.leave().catch(onlyKafkaErrors)) === 'NONE') await commitAll(group, member, true)
    await pause(scheduler.env, 1)
    process.die()
    await pause(scheduler.env, random.between(50, 2_000))
  }
}

async function sendHeartbeat({ run, owners }: Group, member: StreamsMember): Promise<void> {
  const held = new Set(member.partitions.map(it => partitionName(it.topic, it.partition)))
  const error = await member.heartbeat().catch(onlyKafkaErrors)
  if (error !== undefined && !['NONE', 'UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH'].includes(error))
    run.history.violated(`a heartbeat of ${member.memberId} failed with ${error}`)
  const { memberId, epoch } = member
  for (const name of member.partitions.map(it => partitionName(it.topic, it.partition)))
    if (!held.has(name) && epoch >= (owners.get(name)?.epoch ?? 0)) owners.set(name, { memberId, epoch })
}

async function commitAll({ run, owners, committing }: Group, member: StreamsMember, hasLeft: boolean): Promise<void> {
  let isAccepted = true
  for (const at of member.partitions) {
    const name = partitionName(at.topic, at.partition)
    const owner = owners.get(name)?.memberId
    if ((await member.commit(at, 0).catch(onlyKafkaErrors)) !== 'NONE') isAccepted = false
    else if (hasLeft) run.history.violated(`${member.memberId} committed ${name} after it had left`)
    else if (owner !== member.memberId)
      run.history.violated(`${name} has two owners: ${member.memberId} committed it after ${owner} got it`)
  }
  if (isAccepted) committing.add(member)
  else committing.delete(member)
}
