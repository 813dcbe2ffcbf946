// Builds the views of the KRaft metadata log: the list of its records, and the cluster's state at any offset, through which the user
// can step. A *subject* names an object that records change, such as `topic orders` or `broker 2`. The state is shown in sections
// (brokers, topics, configs, …) with one item per subject, and an item's *facts* are its properties, as pairs of name and value.
import type { MetadataImage, TopicImage } from '../../../broker-core/broker/controller/image.ts'
import type {
  MetadataItem,
  MetadataSection,
  MetadataState,
  MetadataLogRecord,
  MetadataRecords,
} from '../../contract/views/metadata.ts'
import { findRecordIndex, type MetadataHistory } from './metadata-history.ts'
import {
  configText,
  quotaName,
  resourceText,
  subjectsOf,
  jsonOf,
  summarizeRecord,
  type TopicNamesById,
} from './record-descriptions.ts'

interface RecordsRequest {
  /** Only records before this offset. Null starts at the end of the log. */
  readonly before: number | null
  readonly subject: string | null
  /** A text that one of a record's subjects must contain. */
  readonly find?: string
  readonly count: number
}

/** Records of the metadata log, newest first: either all of them, or those that changed the requested subject. */
export function listMetadataRecords(
  history: MetadataHistory,
  { before, subject, find = '', count }: RecordsRequest,
): MetadataRecords {
  const names = collectTopicNames(history)
  const searchText = find.toLowerCase()
  const found: MetadataLogRecord[] = []
  let at = findRecordIndex(history.records, before ?? history.endOffset)
  // One record more than requested is collected, to find out whether there are earlier ones.
  while (at > 0 && found.length <= count) {
    at -= 1
    const { record, ...position } = history.records[at] as (typeof history.records)[number]
    const subjects = subjectsOf(record, names)
    if (subject !== null && !subjects.includes(subject)) continue
    if (searchText !== '' && !subjects.some(it => it.toLowerCase().includes(searchText))) continue
    found.push({ ...position, type: record.type, subjects, summary: summarizeRecord(record, names), json: jsonOf(record) })
  }
  return { records: found.slice(0, count), hasEarlier: found.length > count }
}

/** Names of all topics that exist or have existed. */
function collectTopicNames({ start, records }: MetadataHistory): TopicNamesById {
  const names = new Map([...start.topicsById].map(([id, { name }]) => [id, name]))
  for (const { record } of records) if (record.type === 'TopicRecord') names.set(record.topicId, record.name)
  return names
}

const itemsMax = 200
const factsMax = 50

/** The metadata of the cluster before an offset, or the current metadata if `before` is null. */
export function describeMetadataState(
  history: MetadataHistory,
  { before, find }: { readonly before: number | null; readonly find: string },
): MetadataState {
  const offset = Math.min(Math.max(before ?? history.endOffset, history.start.offset), history.endOffset)
  const image = history.imageBefore(offset)
  const { records, start } = history
  // `records` has only the records that change something. Those before this index have been applied to the image.
  const nextIndex = findRecordIndex(records, offset)
  const lastApplied = records[nextIndex - 1]
  /** Returns the offset of the state after the record at this index. For the index -1, that is the start of the history. */
  const offsetAfter = (index: number) => (records[index]?.offset ?? start.offset - 1) + 1
  return {
    offset,
    startOffset: history.start.offset,
    endOffset: history.endOffset,
    atMs: lastApplied?.atMs ?? null,
    // The offsets for stepping back and forward by one record.
    earlierOffset: lastApplied === undefined ? null : offsetAfter(nextIndex - 2),
    laterOffset: nextIndex < records.length ? offsetAfter(nextIndex) : null,
    changedUntil: offsetAfter(records.length - 1),
    changed: before === null || lastApplied === undefined ? [] : subjectsOf(lastApplied.record, collectTopicNames(history)),
    sections: buildSections(image).map(section => filterSection(section, find.toLowerCase())),
  }
}

interface UnfilteredSection {
  readonly kind: MetadataSection['kind']
  readonly names: readonly string[]
  /** Creates the item for `names[index]`. */
  readonly item: (index: number) => MetadataItem
}

/** Creates items only for the names that are shown, since a cluster can have tens of thousands of topics. */
function filterSection({ kind, names, item }: UnfilteredSection, find: string): MetadataSection {
  const items: MetadataItem[] = []
  let found = 0
  for (const [index, name] of names.entries()) {
    if (find !== '' && !name.toLowerCase().includes(find)) continue
    found += 1
    if (items.length < itemsMax) items.push(item(index))
  }
  return { kind, count: names.length, found, items }
}

/** Each section is given by its kind, its entries, a function that names an entry, and a function that describes it. */
function buildSections(image: MetadataImage): UnfilteredSection[] {
  return [
    createSection(
      'brokers',
      [...image.brokers.values()].sort((a, b) => a.brokerId - b.brokerId),
      it => `Broker ${it.brokerId}`,
      it => ({
        subject: `broker ${it.brokerId}`,
        facts: [
          ['state', it.fenced ? 'fenced' : it.inControlledShutdown ? 'shutting down' : 'active'],
          ['epoch', String(it.brokerEpoch)],
          ['rack', it.rack ?? 'none'],
          ...it.endpoints.map(({ listener, host, port }) => [listener, `${host}:${port}`] as const),
        ],
      }),
    ),
    createSection(
      'topics',
      sortByKey(image.topicsByName),
      ([name]) => name,
      ([name, topic]) => ({
        subject: `topic ${name}`,
        facts: listTopicFacts(topic),
      }),
    ),
    createSection(
      'configs',
      sortByKey(image.configs),
      ([key]) => formatConfigResource(key),
      ([key, values]) => ({
        subject: `config ${key}`,
        // `configText` returns `name=value`, with a secret value hidden. Only the value is used here.
        facts: [...values].map(([name, value]) => [name, configText({ name, value }).slice(name.length + 1)] as const),
      }),
    ),
    createSection(
      'features',
      sortByKey(image.features),
      ([name]) => name,
      ([name, level]) => ({
        subject: `feature ${name}`,
        facts: [['level', String(level)]],
      }),
    ),
    createSection(
      'controllers',
      [...image.controllers.values()].sort((a, b) => a.controllerId - b.controllerId),
      it => `Controller ${it.controllerId}`,
      it => ({
        subject: `controller ${it.controllerId}`,
        facts: it.endpoints.map(({ listener, host, port }) => [listener, `${host}:${port}`] as const),
      }),
    ),
    ...buildAccessSections(image),
  ]
}

const mechanismName = ({ mechanism }: { readonly mechanism: number }): string =>
  mechanism === 1 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512'

function buildAccessSections(image: MetadataImage): UnfilteredSection[] {
  const credentials = [...image.scramCredentials.values()]
  const listMechanisms = (user: string) => credentials.filter(it => it.name === user).map(mechanismName)
  return [
    createSection(
      'quotas',
      [...image.quotas],
      ([, { entity }]) => quotaName(entity),
      ([key, { values }]) => ({
        subject: `quota ${key}`,
        facts: [...values].map(([name, value]) => [name, String(value)] as const),
      }),
    ),
    createSection(
      'users',
      [...new Set(credentials.map(({ name }) => name))],
      name => name,
      name => ({
        subject: `user ${name}`,
        facts: [['mechanism', listMechanisms(name).join(', ')]],
      }),
    ),
    createSection(
      'acls',
      [...image.accessControlEntries.values()],
      it => `${it.principal} on ${it.resourceName}`,
      it => ({
        subject: `acl ${it.id}`,
        facts: [['host', it.host]],
      }),
    ),
    createSection(
      'tokens',
      [...image.delegationTokens.values()],
      it => it.tokenId,
      it => ({
        subject: `token ${it.tokenId}`,
        facts: [['owner', it.owner]],
      }),
    ),
    createSection(
      'producers',
      [image.nextProducerId],
      () => 'Next producer ID',
      next => ({
        subject: 'producer IDs',
        facts: [['next', String(next)]],
      }),
    ),
  ]
}

function createSection<T>(
  kind: MetadataSection['kind'],
  entries: readonly T[],
  getName: (entry: T) => string,
  describeEntry: (entry: T) => Omit<MetadataItem, 'name'>,
): UnfilteredSection {
  const item = (index: number): MetadataItem => {
    const entry = entries[index] as T
    const { subject, facts } = describeEntry(entry)
    return { subject, name: getName(entry), facts: facts.slice(0, factsMax) }
  }
  return { kind, names: entries.map(getName), item }
}

const sortByKey = <V>(map: ReadonlyMap<string, V>): (readonly [string, V])[] => [...map].sort(([a], [b]) => (a < b ? -1 : 1))

const listTopicFacts = ({ topicId, partitions }: TopicImage): MetadataItem['facts'] => [
  ['ID', topicId],
  ...partitions.map(
    it =>
      [
        `partition ${it.partition}`,
        `leader ${it.leader < 0 ? 'none' : it.leader} · replicas ${it.replicas.join(', ')} · in sync ${it.isr.join(', ') || 'none'} · epoch ${it.leaderEpoch}`,
      ] as const,
  ),
]

/** The key of a config resource is its numeric type and its name, as in `2:orders`. */
function formatConfigResource(key: string): string {
  const at = key.indexOf(':')
  return resourceText(Number(key.slice(0, at)), key.slice(at + 1))
}
