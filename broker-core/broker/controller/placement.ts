// Assigns the replicas of new partitions to brokers. Leaders rotate over the live brokers. The replicas of one partition are spread over
// racks first, and then over brokers. Fenced brokers come last and never lead.
// Example: with three brokers and no racks, four partitions may get the replicas [1, 2, 3], [2, 3, 1], [3, 1, 2] and [1, 3, 2].

/** A registered broker, as far as placement needs it. */
export interface PlaceableBroker {
  readonly brokerId: number
  readonly rack: string | null
  readonly fenced: boolean
}

type Placement =
  | { readonly ok: true; readonly replicas: readonly (readonly number[])[] }
  | { readonly ok: false; readonly message: string }

/**
 * Chooses the replicas of new partitions, with the leader first. `fraction` returns a random number from 0 to below 1. It decides where the
 * rotations start, so that small topics do not all use the same brokers.
 */
export function placeReplicas(
  brokers: Iterable<PlaceableBroker>,
  request: { readonly partitions: number; readonly replicationFactor: number; readonly fraction: () => number },
): Placement {
  const { partitions, replicationFactor } = request
  const allBrokers = [...brokers]
  const problem = findPlacementProblem(allBrokers, replicationFactor)
  if (problem !== undefined) return { ok: false, message: problem }
  const racks = groupByRack(allBrokers, request.fraction)
  const randomStart = Math.floor(request.fraction() * racks.length)
  const liveRackCount = racks.filter(rack => rack.live.length > 0).length
  const replicas: number[][] = []
  for (let partitionIndex = 0; partitionIndex < partitions; partitionIndex++) {
    const rotation = { partitionIndex, randomStart, liveRackCount }
    replicas.push(pickBrokers(orderRacks(racks, rotation), rotation, replicationFactor))
  }
  return { ok: true, replicas }
}

function findPlacementProblem(brokers: readonly PlaceableBroker[], replicationFactor: number): string | undefined {
  if (replicationFactor <= 0) return `Invalid replication factor ${replicationFactor}: the replication factor must be positive.`
  if (brokers.every(broker => broker.fenced))
    return 'All brokers are currently fenced, or have all their log directories cordoned.'
  if (replicationFactor > brokers.length)
    return `The target replication factor of ${replicationFactor} cannot be reached because only ${brokers.length} broker(s) are registered.`
  return undefined
}

/** Determines how far the racks, and the brokers within them, have rotated for one partition. */
interface Rotation {
  /** Counts the new partitions, from 0. */
  readonly partitionIndex: number
  /** The position of the rotation for the first partition. */
  readonly randomStart: number
  /** The number of racks that have a live broker. Only these take turns as the leader's rack. */
  readonly liveRackCount: number
}

/** The ids of the brokers in one rack. */
interface Rack {
  readonly live: readonly number[]
  readonly fenced: readonly number[]
}

/** Returns the racks, starting with those that have a live broker. The list of each rack's brokers is rotated by a random amount. */
function groupByRack(brokers: readonly PlaceableBroker[], fraction: () => number): Rack[] {
  const byRack = new Map<string, PlaceableBroker[]>()
  const isRackless = brokers.every(broker => broker.rack === null)
  for (const broker of [...brokers].sort((a, b) => a.brokerId - b.brokerId)) {
    // Without racks each broker counts as a rack of its own, so that the same rotation goes over brokers.
    const name = isRackless ? String(broker.brokerId) : (broker.rack ?? '')
    byRack.set(name, [...(byRack.get(name) ?? []), broker])
  }
  const racks = [...byRack.values()].map(members => ({
    live: rotate(
      members.filter(broker => !broker.fenced).map(broker => broker.brokerId),
      fraction(),
    ),
    fenced: rotate(
      members.filter(broker => broker.fenced).map(broker => broker.brokerId),
      fraction(),
    ),
  }))
  return [...racks.filter(rack => rack.live.length > 0), ...racks.filter(rack => rack.live.length === 0)]
}

/** Rotates the list by a fraction of its length: by 0.5, [1, 2, 3, 4] becomes [3, 4, 1, 2]. */
const rotate = (ids: readonly number[], fraction: number): number[] => {
  const by = Math.floor(fraction * ids.length)
  return [...ids.slice(by), ...ids.slice(0, by)]
}

/** Orders the racks for one partition: the leader's rack, the other racks with live brokers, and then those with only fenced ones. */
function orderRacks(racks: readonly Rack[], { partitionIndex, randomStart, liveRackCount }: Rotation): Rack[] {
  const liveRacks = racks.slice(0, liveRackCount)
  const fencedRacks = racks.slice(liveRackCount)
  const leaderIndex = (randomStart + partitionIndex) % liveRackCount
  const followerRacks = [...liveRacks.slice(leaderIndex + 1), ...liveRacks.slice(0, leaderIndex)]
  // A round has as many partitions as there are racks. The followers shift with each round, because a leader would otherwise always have
  // the same followers.
  const round = Math.floor(partitionIndex / racks.length)
  const shift = followerRacks.length === 0 ? 0 : round % followerRacks.length
  return [liveRacks[leaderIndex] as Rack, ...followerRacks.slice(shift), ...followerRacks.slice(0, shift), ...fencedRacks]
}

/** Takes one live broker from each rack, then a second one from each, and so on. Fenced brokers follow in the same way. */
function pickBrokers(racks: readonly Rack[], rotation: Rotation, count: number): number[] {
  const chosen: number[] = []
  for (const state of ['live', 'fenced'] as const) {
    const largestRackSize = Math.max(...racks.map(rack => rack[state].length))
    for (let pass = 0; pass < largestRackSize && chosen.length < count; pass++) {
      for (const rack of racks) {
        const ids = rack[state]
        if (pass >= ids.length || chosen.length === count) continue
        const firstIndex = findFirstBrokerIndex(ids.length, rotation)
        chosen.push(ids[(firstIndex + pass) % ids.length] as number)
      }
    }
  }
  return chosen
}

/**
 * Returns which broker of a rack is taken first. This advances by one per partition, as the leader's rack does. With 2 racks of 2 brokers,
 * each rack would then always lead with the same broker. So it advances by one more whenever both rotations are back at their start.
 */
function findFirstBrokerIndex(rackSize: number, { partitionIndex, randomStart, liveRackCount }: Rotation): number {
  const partitionsPerCycle = leastCommonMultiple(liveRackCount, rackSize)
  const completedCycles = Math.floor(partitionIndex / partitionsPerCycle)
  return (randomStart + partitionIndex + completedCycles) % rackSize
}

const greatestCommonDivisor = (a: number, b: number): number => (b === 0 ? a : greatestCommonDivisor(b, a % b))
const leastCommonMultiple = (a: number, b: number): number => (a * b) / greatestCommonDivisor(a, b)
