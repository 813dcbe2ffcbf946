// A Fetch request names no group, so a consumer's connection has to be inferred from when and where it began to fetch. The connections
// that fit are the consumer's *candidates*. Consumers that started together have the same candidates, and this file decides between them.
// Suppose that two consumers both have the connections A and B:
// - If both are in `billing`, then A and B belong to `billing`, and it does not matter which consumer has which.
// - If one is in `billing` and the other in `shipping`, each group has one of the connections. Both consumers keep both candidates.
// A consumer is dropped if neither rule applies. A consumer with a single candidate of its own is kept by the first rule.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientIdentity } from '../../../../broker-core/traffic/record-history/authors.ts'
import type { FetchConnection } from './partition-traffic.ts'

/** A consumer, which claims that one of the candidates is its connection. */
interface Claimant {
  readonly groupId: string
  readonly client: ClientIdentity
  readonly candidateConnections: readonly FetchConnection[]
}

interface ClientTests {
  /** Whether the client's library may fetch from one broker on several connections. */
  readonly opensSpareConnections: (client: ClientIdentity) => boolean
  /** Whether the application has chosen the client id, and only one group uses it. */
  readonly hasExclusiveClientId: (client: ClientIdentity) => boolean
}

/** A consumer and all others that have one of its candidates too. */
interface CandidateOverlap {
  readonly competingConsumers: readonly Claimant[]
  /** How many different candidates these consumers have in total. */
  readonly connectionCount: number
}

/** Takes the consumers in the order of their start. A consumer that turns out to have several connections is returned once for each. */
export function resolveSharedCandidates<Consumer extends Claimant>(
  allConsumers: readonly Consumer[],
  tests: ClientTests,
): Consumer[] {
  const consumers = narrowCandidates(allConsumers)
  const claimsByConnection = groupedBy(
    consumers.flatMap(consumer => consumer.candidateConnections.map(connection => ({ consumer, connection }))),
    it => it.connection,
  )
  const listClaimants = (connection: FetchConnection): Consumer[] =>
    claimsByConnection.get(connection)?.map(it => it.consumer) ?? []
  return consumers.flatMap((consumer): Consumer[] => {
    const competingConsumers = [...new Set(consumer.candidateConnections.flatMap(listClaimants))]
    const connectionCount = new Set(competingConsumers.flatMap(it => it.candidateConnections)).size
    const overlap: CandidateOverlap = { competingConsumers, connectionCount }
    if (areAllConnectionsOfGroup(consumer, overlap, tests)) {
      // Each connection goes to the consumer that started last.
      const ownConnections = consumer.candidateConnections.filter(it => listClaimants(it).at(-1) === consumer)
      return ownConnections.map(it => ({ ...consumer, candidateConnections: [it] }))
    }
    return isOneConnectionOfGroup(consumer, overlap, tests) ? [consumer] : []
  })
}

/** If a consumer has only one candidate, removes that connection from the candidates of the others. Repeats until nothing changes. */
function narrowCandidates<Consumer extends Claimant>(consumers: readonly Consumer[]): readonly Consumer[] {
  const taken = new Set(consumers.flatMap(it => (it.candidateConnections.length === 1 ? it.candidateConnections : [])))
  const narrowed = consumers.map((consumer): Consumer => {
    const freeConnections = consumer.candidateConnections.filter(it => !taken.has(it))
    // A consumer is never left without candidates. In particular, it keeps its own only candidate.
    const canNarrow = freeConnections.length > 0 && freeConnections.length < consumer.candidateConnections.length
    return canNarrow ? { ...consumer, candidateConnections: freeConnections } : consumer
  })
  const hasChanged = narrowed.some((it, index) => it !== consumers[index])
  return hasChanged ? narrowCandidates(narrowed) : consumers
}

/** The first rule: only the consumer's group claims the connections, and there is no extra one that could be an unrelated client's. */
function areAllConnectionsOfGroup(
  { client, groupId }: Claimant,
  { competingConsumers, connectionCount }: CandidateOverlap,
  tests: ClientTests,
): boolean {
  if (competingConsumers.some(it => it.groupId !== groupId)) return false
  const areExtraConnectionsItsOwn = tests.opensSpareConnections(client) && tests.hasExclusiveClientId(client)
  return connectionCount <= competingConsumers.length || areExtraConnectionsItsOwn
}

/** The second rule: exactly one of the connections is that of the consumer's group, although it is unknown which. */
function isOneConnectionOfGroup(
  { client, groupId }: Claimant,
  { competingConsumers, connectionCount }: CandidateOverlap,
  tests: ClientTests,
): boolean {
  const isOnlyOneOfItsGroup = competingConsumers.filter(it => it.groupId === groupId).length === 1
  // With fewer connections than consumers, some consumer is not fetching, and it may be this one. For a client that opens spare
  // connections, the count proves nothing.
  const hasConnectionForEach = connectionCount >= competingConsumers.length && !tests.opensSpareConnections(client)
  return isOnlyOneOfItsGroup && hasConnectionForEach
}
