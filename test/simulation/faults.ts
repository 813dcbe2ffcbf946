import { type Damage, damages, loseFiles } from './lost-files.ts'
import { connectReader, readReplica } from './read-replica.ts'
import type { SimCluster } from '../helpers/simulation/sim-cluster.ts'
import type { SimWorld } from '../helpers/simulation/sim-env.ts'
import { type SeededRandom, seededRandom } from '../helpers/simulation/sim-random.ts'

/** One fault, as data, so that a plan can be printed, replayed and shortened. A `crash` is `kill -9`. */
export type Fault = { readonly atMs: number; readonly forMs: number } & (
  | { readonly kind: 'crash'; readonly broker: number }
  /**
   * Loses what was not synced. Only while all replicas are in sync: brokers do not wait for disks, so one of the copies may be
   * lost, but not two.
   */
  | { readonly kind: 'power-loss'; readonly broker: number; readonly survival: 'some' | 'nothing' }
  | { readonly kind: 'stop'; readonly broker: number }
  /** Writes (and with `io` also syncs) fail: the broker stops, and restarts when the disk works again. */
  | { readonly kind: 'disk'; readonly broker: number; readonly error: 'no-space' | 'io' }
  /** Files of one broker disappear while it is down. Like a power loss, only while all replicas are in sync. */
  | {
      readonly kind: 'lose-files'
      readonly broker: number
      readonly damage: Damage
      readonly choice: number
      readonly how: 'stop' | 'crash'
      /** `cluster`: all brokers go down together, and come back in any order. */
      readonly scope: 'broker' | 'cluster'
    }
  | { readonly kind: 'pause'; readonly broker: number }
  | { readonly kind: 'isolate'; readonly broker: number }
  | { readonly kind: 'cut'; readonly from: number; readonly to: number }
  | { readonly kind: 'reset'; readonly from: number; readonly to: number }
  | { readonly kind: 'slow'; readonly broker: number; readonly factor: number }
  | { readonly kind: 'clock-jump'; readonly broker: number; readonly byMs: number }
)

/** A short plan for CI. A random fault may last 20 s, during which the clients keep working. */
export const oneCrash: readonly Fault[] = [{ kind: 'crash', broker: 1, atMs: 1_500, forMs: 500 }]

export interface PlanOptions {
  /** Faults begin within this much virtual time. */
  readonly faultsMs?: number
  readonly kinds?: readonly Fault['kind'][]
}

export const usualKinds: readonly Fault['kind'][] = [
  'crash',
  'power-loss',
  'stop',
  'pause',
  'isolate',
  'cut',
  'reset',
  'slow',
  'clock-jump',
]

/** The faults of one seed, some seconds apart; some overlap the next ones. */
export function planOf(random: SeededRandom, ids: readonly number[], options: PlanOptions = {}): Fault[] {
  const plan: Fault[] = []
  const endMs = options.faultsMs ?? 30_000
  for (let atMs = random.between(200, 3_000); atMs < endMs; atMs += random.between(200, 5_000)) {
    plan.push(faultAt(Math.round(atMs), random, ids, random.pick(options.kinds ?? usualKinds)))
  }
  return plan
}

function faultAt(atMs: number, random: SeededRandom, ids: readonly number[], kind: Fault['kind']): Fault {
  const broker = random.pick(ids)
  const from = broker
  const to = random.pick(ids.filter(id => id !== broker))
  const forMs = Math.round(random.chance(0.3) ? random.between(8_000, 20_000) : random.between(100, 4_000))
  const when = { atMs, forMs }
  switch (kind) {
    case 'disk':
      return { ...when, kind, broker, error: random.pick(['no-space', 'io'] as const) }
    case 'power-loss':
      return { ...when, kind, broker, survival: random.chance(0.5) ? 'some' : 'nothing' }
    case 'lose-files': {
      const outage = {
        how: random.pick(['stop', 'crash'] as const),
        scope: random.pick(['broker', 'cluster', 'cluster'] as const),
      }
      return { ...when, ...outage, kind, broker, damage: random.pick(damages), choice: random.integer(1_000_000) }
    }
    case 'cut':
    case 'reset':
      return { ...when, kind, from, to }
    case 'slow':
      return { ...when, kind, broker, factor: Math.round(random.between(5, 200)) }
    case 'clock-jump':
      return { ...when, kind, broker, byMs: Math.round(random.between(-900_000, 900_000)) }
    default:
      return { ...when, kind, broker }
  }
}

export interface FaultInjector {
  /** Starts a fault and schedules its end. */
  apply(fault: Fault): void
  /** How many faults have cost a broker records or files so far. */
  readonly lossCount: number
}

/**
 * Injects faults. `isWhole` tells whether every replica is alive and in sync. Faults that go beyond the promise of acks=all are
 * skipped: brokers do not wait for disks, so after a power loss no second broker goes down until all replicas are in sync again.
 */
export function createFaultInjector(world: SimWorld, cluster: SimCluster, isWhole: () => boolean): FaultInjector {
  let isRecovering = false
  let hasUnreadDamage = false
  let lossCount = 0
  return {
    get lossCount() {
      return lossCount
    },
    apply(fault) {
      isRecovering &&= hasUnreadDamage || !isWhole()
      const losesData = fault.kind === 'power-loss' || fault.kind === 'lose-files'
      const goesDown = fault.kind === 'crash' || fault.kind === 'stop' || fault.kind === 'disk' || losesData
      if (goesDown && isRecovering) return
      if (losesData && !isWhole()) return
      isRecovering ||= losesData
      if (losesData) lossCount += 1
      if (fault.kind !== 'lose-files') return begin(fault, world, cluster)
      hasUnreadDamage = true
      void damageWhileDown(fault, world, cluster).then(() => (hasUnreadDamage = false))
    },
  }
}

function begin(fault: Exclude<Fault, { kind: 'lose-files' }>, world: SimWorld, cluster: SimCluster): void {
  const { network, time } = world
  const later = (end: () => void) => time.after(fault.forMs, undefined, end)
  switch (fault.kind) {
    case 'crash':
      cluster.crash(fault.broker, 'everything')
      later(() => startAgain(cluster, fault.broker))
      return
    case 'power-loss':
      cluster.crash(fault.broker, fault.survival)
      later(() => startAgain(cluster, fault.broker))
      return
    case 'stop':
      void cluster.stop(fault.broker).then(() => later(() => startAgain(cluster, fault.broker)))
      return
    case 'disk':
      cluster.breakDisk(fault.broker, fault.error)
      later(() => {
        cluster.crash(fault.broker, 'everything')
        startAgain(cluster, fault.broker)
      })
      return
    case 'pause': {
      const process = cluster.running(fault.broker)?.node.process
      process?.pause()
      later(() => process?.resume())
      return
    }
    case 'isolate': {
      const others = cluster.ids.filter(id => id !== fault.broker).map(nameOf)
      network.partition([nameOf(fault.broker)], others)
      later(() => network.heal())
      return
    }
    case 'cut':
      network.cut(nameOf(fault.from), nameOf(fault.to))
      later(() => network.heal())
      return
    case 'reset':
      network.reset(nameOf(fault.from), nameOf(fault.to))
      return
    case 'slow':
      network.setSlow(nameOf(fault.broker), fault.factor)
      later(() => network.setSlow(nameOf(fault.broker), 1))
      return
    case 'clock-jump':
      cluster.running(fault.broker)?.node.clock.jump(fault.byMs)
  }
}

async function damageWhileDown(fault: Fault & { kind: 'lose-files' }, world: SimWorld, cluster: SimCluster): Promise<void> {
  const { time } = world
  const ids = fault.scope === 'broker' ? [fault.broker] : cluster.ids
  for (const id of ids) cluster.running(id)?.node.process.resume()
  if (fault.how === 'stop') await Promise.all(ids.map(id => cluster.stop(id, { handsOver: fault.scope === 'broker' })))
  // A broker that was already stopping may not have ended yet.
  for (const id of ids) cluster.crash(id, 'everything')
  const damagedPartition = loseFiles(cluster.diskOf(fault.broker), `/broker-${fault.broker}`, fault.damage, fault.choice)
  const random = seededRandom(fault.choice).fork('order')
  for (const id of ids) time.after(fault.forMs * random.between(0.8, 1), undefined, () => startAgain(cluster, id))
  if (damagedPartition === undefined) return
  // Damage inside a file may be found only by a read, and the workloads do not read from followers.
  await readReplica(await connectReader(world, cluster, `reader-${fault.choice}`), damagedPartition, fault.broker)
}

const nameOf = (id: number): string => `broker-${id}`

function startAgain(cluster: SimCluster, id: number): void {
  if (!cluster.isRunning(id)) cluster.start(id)
}
