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
 * Chooses replicas for new partitions. Leaders rotate over the live brokers. The replicas of one partition are spread over racks
 * first, then over brokers. Fenced brokers come last and never lead. `fraction` returns a random number from 0 to below 1, which decides
 * where the rotation starts, so that small topics do not all use the same brokers.
 */
export function placeReplicas(
  brokers: Iterable<PlaceableBroker>,
  request: { readonly partitions: number; readonly replicationFactor: number; readonly fraction: () => number },
): Placement {
  const { partitions, replicationFactor } = request
  const all = [...brokers]
  if (replicationFactor <= 0) {
    return { ok: false, message: `Invalid replication factor ${replicationFactor}: the replication factor must be positive.` }
  }
  if (!all.some(broker => !broker.fenced)) {
    return { ok: false, message: 'All brokers are currently fenced, or have all their log directories cordoned.' }
  }
  if (replicationFactor > all.length) {
    const message = `The target replication factor of ${replicationFactor} cannot be reached because only ${all.length} broker(s) are registered.`
    return { ok: false, message }
  }
  const racks = groupByRack(all, request.fraction)
  const firstTurn = Math.floor(request.fraction() * racks.length)
  const liveRackCount = racks.filter(rack => rack.live.length > 0).length
  const replicas: number[][] = []
  for (let index = 0; index < partitions; index++) {
    const turn = firstTurn + index
    const round = Math.floor(index / racks.length)
    // Racks and the brokers within them both advance by one per partition. With 2 racks of 2 brokers, each rack would then always lead
    // with the same broker. So the brokers advance by one more whenever both rotations are back at their start.
    const findFirstBroker = (rackSize: number) => turn + Math.floor(index / leastCommonMultiple(liveRackCount, rackSize))
    replicas.push(pickBrokers(orderRacks(racks, turn, round), findFirstBroker, replicationFactor))
  }
  return { ok: true, replicas }
}

const greatestCommonDivisor = (a: number, b: number): number => (b === 0 ? a : greatestCommonDivisor(b, a % b))
const leastCommonMultiple = (a: number, b: number): number => (a * b) / greatestCommonDivisor(a, b)

/** The ids of the brokers in one rack. */
interface Rack {
  readonly live: readonly number[]
  readonly fenced: readonly number[]
}

/** Each rack's brokers start at a random one. The racks that have a live broker come first. */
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

/**
 * Orders the racks for one partition: the leader's rack, the other racks with live brokers, and then the rest. `turn` increases with each
 * partition, and selects the leader's rack. `round` increases after as many partitions as there are racks.
 */
function orderRacks(racks: readonly Rack[], turn: number, round: number): Rack[] {
  const liveRacks = racks.filter(rack => rack.live.length > 0)
  const fencedRacks = racks.slice(liveRacks.length)
  const leaderIndex = turn % liveRacks.length
  const followerRacks = [...liveRacks.slice(leaderIndex + 1), ...liveRacks.slice(0, leaderIndex)]
  // Followers shift with each round; otherwise the same two brokers would always share their partitions.
  const shift = followerRacks.length === 0 ? 0 : round % followerRacks.length
  return [liveRacks[leaderIndex] as Rack, ...followerRacks.slice(shift), ...followerRacks.slice(0, shift), ...fencedRacks]
}

/** Takes one live broker from each rack, then a second one from each, and so on. Fenced brokers follow in the same way. */
function pickBrokers(racks: readonly Rack[], findFirstBroker: (rackSize: number) => number, count: number): number[] {
  const chosen: number[] = []
  for (const state of ['live', 'fenced'] as const) {
    const largestRackSize = Math.max(...racks.map(rack => rack[state].length))
    for (let pass = 0; pass < largestRackSize && chosen.length < count; pass++) {
      for (const rack of racks) {
        const ids = rack[state]
        if (pass >= ids.length || chosen.length === count) continue
        chosen.push(ids[(findFirstBroker(ids.length) + pass) % ids.length] as number)
      }
    }
  }
  return chosen
}
