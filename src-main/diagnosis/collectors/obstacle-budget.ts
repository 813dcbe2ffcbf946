// Limits the requests that one round of the group diagnosis sends in a large cluster. Before a group is diagnosed, requests find out
// whether an obstacle, such as an open transaction, is holding it back. They cost bytes of traffic, and some of them are Fetch requests.
// Example: 1,000 bytes are left, and three groups need 600 each. The first two are selected, and the budget ends at -200 bytes.
import { type CheckCost, obstacleFetchesPerRound } from './followed-groups.ts'

/** The requests that one group needs. */
interface GroupRequests {
  readonly cost: CheckCost
  /** Whether the user is waiting for the result on the group's page. */
  readonly isPageOpen: boolean
}

/** What is left for the rest of the round. Both numbers can become negative. */
interface Balance {
  bytes: number
  fetches: number
}

/** A group whose page is open is still selected while the budget is overdrawn by less than this. */
const openPageOverdraftBytes = 1_000_000

/** Spends the budget on the groups in their order, and returns those that it covers. */
export function selectWithinBudget<Group>(
  groups: readonly Group[],
  availableBytes: number,
  estimateRequests: (group: Group) => GroupRequests,
): Group[] {
  const balance: Balance = { bytes: availableBytes, fetches: obstacleFetchesPerRound }
  const selected: Group[] = []
  for (const group of groups) {
    const requests = estimateRequests(group)
    if (!canAfford(balance, requests)) continue
    selected.push(group)
    balance.bytes -= requests.cost.bytes
    balance.fetches -= requests.cost.fetches
  }
  return selected
}

/** A group may cost more than is left. Otherwise a group with very many partitions would never be selected. */
function canAfford(balance: Balance, { cost, isPageOpen }: GroupRequests): boolean {
  // Every partition to check costs bytes, so a cost of 0 bytes means that there is nothing to fetch either.
  if (cost.bytes === 0) return true
  // Any positive balance is enough, whatever the group costs. The debt is paid off before later rounds can spend again.
  const hasBytesLeft = balance.bytes > (isPageOpen ? -openPageOverdraftBytes : 0)
  // The first group that needs fetches gets them, even if it needs more than a round allows.
  const isFirstToFetch = balance.fetches === obstacleFetchesPerRound
  return hasBytesLeft && (isFirstToFetch || cost.fetches <= balance.fetches)
}
