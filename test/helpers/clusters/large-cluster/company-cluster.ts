import { type ClusterSpec, type GroupBehavior, type GroupSpec, hashText, range, type TopicSpec } from './cluster-model.ts'

export interface CompanyOptions {
  /** Adds the healthy group `data-lake-archiver`, whose three members read every topic. */
  readonly hasGroupOnEveryTopic?: boolean
  /** A fifth of the groups keep rebalancing. */
  readonly hasRebalanceStorm?: boolean
}

const domains = 'billing catalog checkout crm fraud identity inventory logistics marketing payments search support'.split(' ')
const entities = 'account address cart customer invoice order parcel price product refund session shipment voucher'.split(' ')
const events = 'created updated deleted approved rejected enriched snapshots'.split(' ')
const regions = 'eu-central eu-north eu-west us-east us-west ca-central sa-east ap-south ap-east af-south'.split(' ')
const roles = 'service indexer notifier exporter auditor projector sync'.split(' ')
/** Ten on average. */
const partitionCounts = [6, 1, 12, 3, 24, 6, 1, 12, 3, 50, 6, 1, 12, 3, 25, 6, 8, 12, 3, 6]
/** Of every hundred topics, the last ones belong to a Streams application. */
const streamsTopicsFrom = 92
const troubles: readonly GroupBehavior[] = ['stuck', 'falling-behind', 'lost-records']

/**
 * At scale 1: 6 brokers, 10,000 topics, 100,000 partitions and 15,000 groups. 40 % of the topics are busy. About 15 % of the groups
 * are abandoned, and 36 are in trouble, with at least one of each kind at any scale. The result is the same every time.
 */
export function companyCluster(scale = 1, options: CompanyOptions = {}): Required<ClusterSpec> {
  const topics = range(Math.max(10, Math.round(10_000 * scale))).map(createTopic)
  const sources = topics.filter((_, index) => index % 100 < streamsTopicsFrom)
  const applications = range(Math.floor(topics.length / 100)).map(index => createStreamsGroup(index, topics))
  const groupCount = Math.max(15, Math.round(15_000 * scale)) - applications.length
  const groups = range(groupCount).map(index => createGroup(index, sources, options))
  addTrouble(groups, sources, troubles.length * Math.max(1, Math.round(12 * scale)))
  const archiver = { name: 'data-lake-archiver', topics: topics.map(topic => topic.name), members: 3 }
  return { brokers: 6, topics, groups: [...groups, ...applications, ...(options.hasGroupOnEveryTopic ? [archiver] : [])] }
}

/** Picks one word from each list. Different indexes give different results. */
function pickWords(index: number, lists: readonly (readonly string[])[]): string[] {
  let rest = index
  const words = lists.map(list => {
    const word = list[rest % list.length] ?? ''
    rest = Math.floor(rest / list.length)
    return word
  })
  return rest === 0 ? words : [...words, String(rest + 1)]
}

const nameApplication = (index: number): string => `${pickWords(index, [domains, entities]).join('-')}-aggregator`

function nameTopic(index: number): string {
  const position = index % 100
  if (position >= streamsTopicsFrom) {
    const application = nameApplication(Math.floor(index / 100))
    const store = `KSTREAM-AGGREGATE-STATE-STORE-${String(position - streamsTopicsFrom).padStart(10, '0')}`
    return `${application}-${store}-${position < streamsTopicsFrom + 2 ? 'repartition' : 'changelog'}`
  }
  const name = pickWords(index, [domains, entities, events, regions]).join('.')
  // Long names share their start and their end, and differ only in the middle.
  return index % 17 === 16 ? `com.example.platform.production.change-data-capture.${name}.compacted-avro.v2` : name
}

function createTopic(index: number): TopicSpec {
  const name = nameTopic(index)
  const partitions = partitionCounts[index % partitionCounts.length] ?? 1
  const configs = name.endsWith('-changelog') ? { 'cleanup.policy': 'compact' } : {}
  if (index % 5 !== 0 && index % 5 !== 2) return { name, partitions, configs, initialEnd: 1_000 + (hashText(name) % 50_000) }
  const recordsPerSecond = [0.2, 1, 2, 5, 20][hashText(name) % 5] ?? 1
  // Retention has deleted the first two of twelve hours.
  const start = recordsPerSecond * 7_200
  return { name, partitions, configs, recordsPerSecond, initialEnd: 6 * start, start: () => start }
}

function createStreamsGroup(index: number, topics: readonly TopicSpec[]): GroupSpec {
  const read = [0, streamsTopicsFrom, streamsTopicsFrom + 1].map(position => topics[100 * index + position]?.name ?? '')
  return { name: nameApplication(index), topics: read, members: 2, commitIntervalMs: 30_000 }
}

function createGroup(index: number, sources: readonly TopicSpec[], { hasRebalanceStorm }: CompanyOptions): GroupSpec {
  const name = pickWords(index, [domains, entities, roles, regions]).join('-')
  const first = hashText(`topics of ${name}`)
  const topics = range(1 + (index % 3)).map(step => sources[(first + step) % sources.length]?.name ?? '')
  const group = { name, topics, members: 1 + (first % 4) }
  const kind = index % 20
  if (kind >= 17) return { ...group, behavior: 'abandoned', initialLag: 1 + (first % 900) }
  if (kind >= 13) return { ...group, behavior: hasRebalanceStorm ? 'rebalancing' : 'healthy' }
  return { ...group, behavior: kind >= 11 ? 'caught-up' : 'healthy' }
}

/** Spreads the troubled groups over the list, so that no order of polling finds them early by luck. */
function addTrouble(groups: GroupSpec[], sources: readonly TopicSpec[], count: number): void {
  const busy = sources.filter(topic => (topic.recordsPerSecond ?? 0) > 0)
  for (const index of range(count)) {
    const position = Math.floor(((index + 0.5) * groups.length) / count)
    const name = groups[position]?.name ?? ''
    const topics = [busy[hashText(name) % busy.length]?.name ?? '']
    groups[position] = { name, topics, behavior: troubles[index % troubles.length] ?? 'stuck', members: 2 }
  }
}
