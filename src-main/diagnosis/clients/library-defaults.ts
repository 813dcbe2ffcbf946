// Tells a setting that the application has chosen from one that it has left at its library's default.
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { FindingId } from '../../contract/finding-catalogue.ts'
import { modelApplications } from '../application-model.ts'
import type { Draft } from '../finding.ts'
import { clientName, identifyLibrary, isConnectorProducer, type Library } from '../libraries.ts'
import { type ClientContext, rowsOfClient } from './client-context.ts'

interface Defaults {
  readonly acks: number
  readonly isIdempotent: boolean
  readonly compresses?: true
  readonly rebalancesCooperatively?: true
  readonly commitsEachRecord?: true
}

const acksAll = -1

const currentDefaults: Readonly<Record<Library, Defaults>> = {
  Java: { acks: acksAll, isIdempotent: true },
  librdkafka: { acks: acksAll, isIdempotent: false },
  kafkajs: { acks: acksAll, isIdempotent: false },
  'franz-go': { acks: acksAll, isIdempotent: true, compresses: true, rebalancesCooperatively: true },
  sarama: { acks: 1, isIdempotent: false },
  'kafka-go': { acks: 0, isIdempotent: false, commitsEachRecord: true },
  '@platformatic/kafka': { acks: 1, isIdempotent: false },
  'kafka-python': { acks: acksAll, isIdempotent: true },
  aiokafka: { acks: 1, isIdempotent: false },
  'brokerbench/client': { acks: acksAll, isIdempotent: true },
}

function findDefaults(library: Library, client: ObservedClient): Defaults {
  // Only the early versions of Java and kafka-python do not report themselves.
  const version = client.software?.version ?? '0'
  const isBeforeVersion3 = Number.parseInt(version, 10) < 3
  if ((library === 'Java' || library === 'kafka-python') && isBeforeVersion3) return { acks: 1, isIdempotent: false }
  // Two versions did not apply the new default (KAFKA-13598), and Kafka Connect overrides it (KAFKA-13759).
  if (library === 'Java' && (/^3\.[01]\.0/.test(version) || isConnectorProducer(client)))
    return { acks: acksAll, isIdempotent: false }
  return currentDefaults[library]
}

/** `batch-timeout` and `started-at-end` are due to defaults too. They are left out, because they explain something that the user notices. */
const isDueToDefaults: Partial<Record<FindingId, (defaults: Defaults, usedAcks: readonly number[]) => boolean>> = {
  'weak-acks': (defaults, usedAcks) => usedAcks.every(acks => acks === defaults.acks || acks === acksAll),
  'no-idempotence': defaults => !defaults.isIdempotent,
  uncompressed: defaults => !defaults.compresses,
  'eager-rebalances': defaults => !defaults.rebalancesCooperatively,
  'commit-per-record': defaults => defaults.commitsEachRecord === true,
}

/** Sets `libraryDefault` if the draft is about one application, and only reports what its library does by default. */
export function markLibraryDefault(draft: Draft, { activity, clientOf, cumulative }: ClientContext): Draft {
  const isDefault = isDueToDefaults[draft.id]
  if (isDefault === undefined || draft.about.kind !== 'clients') return draft
  const clients = draft.about.keys.map(client => clientOf({ client }))
  const [first] = clients
  // The Metadata request that identifies a library may have gone to another broker, or have preceded a broker's restart.
  const library = first && identifyLibrary(cumulative?.clientOf({ client: first.key }) ?? first)?.library
  if (first === undefined || library === undefined) return draft
  const model = modelApplications(activity)
  const application = model.identifyProducer(first)
  const keepsDefault = (client: ObservedClient) => {
    const usedAcks = rowsOfClient(activity.produced, client.key).map(it => it.acks)
    return model.identifyProducer(client).key === application.key && isDefault(findDefaults(library, client), usedAcks)
  }
  if (!clients.every(keepsDefault)) return draft
  return { ...draft, libraryDefault: { application: application.name || clientName(first), library } }
}
