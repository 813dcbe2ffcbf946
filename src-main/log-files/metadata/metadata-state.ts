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
  readonly before: number | null
  readonly subject: string | null
  readonly find?: string
  readonly count: number
}

/** Records of the metadata log, newest first: either all of them, or those that built one part of the state. */
export function listMetadataRecords(
  history: MetadataHistory,
  { before, subject, find = '', count }: RecordsRequest,
): MetadataRecords {
  const names = topicNames(history)
  const searchText = find.toLowerCase()
  const found: MetadataLogRecord[] = []
  let at = findRecordIndex(history.records, before ?? history.endOffset)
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
function topicNames({ start, records }: MetadataHistory): TopicNamesById {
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
  const next = findRecordIndex(records, offset)
  const last = records[next - 1]
  const after = (index: number) => (records[index]?.offset ?? start.offset - 1) + 1
  return {
    offset,
    startOffset: history.start.offset,
    endOffset: history.endOffset,
    atMs: last?.atMs ?? null,
    earlierOffset: last === undefined ? null : after(next - 2),
    laterOffset: next < records.length ? after(next) : null,
    changedUntil: after(records.length - 1),
    changed: before === null || last === undefined ? [] : subjectsOf(last.record, topicNames(history)),
    sections: sectionsOf(image).map(section => filterSection(section, find.toLowerCase())),
  }
}

interface WholeSection {
  readonly kind: MetadataSection['kind']
  readonly names: readonly string[]
  readonly item: (index: number) => MetadataItem
}

/** Creates items only for the names that are shown, since a cluster can have tens of thousands of topics. */
function filterSection({ kind, names, item }: WholeSection, find: string): MetadataSection {
  const items: MetadataItem[] = []
  let found = 0
  for (const [index, name] of names.entries()) {
    if (find !== '' && !name.toLowerCase().includes(find)) continue
    found += 1
    if (items.length < itemsMax) items.push(item(index))
  }
  return { kind, count: names.length, found, items }
}

function sectionsOf(image: MetadataImage): WholeSection[] {
  return [
    section(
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
    section(
      'topics',
      sorted(image.topicsByName),
      ([name]) => name,
      ([name, topic]) => ({
        subject: `topic ${name}`,
        facts: topicFacts(topic),
      }),
    ),
    section(
      'configs',
      sorted(image.configs),
      ([key]) => configName(key),
      ([key, values]) => ({
        subject: `config ${key}`,
        facts: [...values].map(([name, value]) => [name, configText({ name, value }).slice(name.length + 1)] as const),
      }),
    ),
    section(
      'features',
      sorted(image.features),
      ([name]) => name,
      ([name, level]) => ({
        subject: `feature ${name}`,
        facts: [['level', String(level)]],
      }),
    ),
    section(
      'controllers',
      [...image.controllers.values()].sort((a, b) => a.controllerId - b.controllerId),
      it => `Controller ${it.controllerId}`,
      it => ({
        subject: `controller ${it.controllerId}`,
        facts: it.endpoints.map(({ listener, host, port }) => [listener, `${host}:${port}`] as const),
      }),
    ),
    ...accessSections(image),
  ]
}

const mechanismName = ({ mechanism }: { readonly mechanism: number }): string =>
  mechanism === 1 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512'

function accessSections(image: MetadataImage): WholeSection[] {
  const credentials = [...image.scramCredentials.values()]
  return [
    section(
      'quotas',
      [...image.quotas],
      ([, { entity }]) => quotaName(entity),
      ([key, { values }]) => ({
        subject: `quota ${key}`,
        facts: [...values].map(([name, value]) => [name, String(value)] as const),
      }),
    ),
    section(
      'users',
      [...new Set(credentials.map(({ name }) => name))],
      name => name,
      name => ({
        subject: `user ${name}`,
        facts: [
          [
            'mechanism',
            credentials
              .filter(it => it.name === name)
              .map(mechanismName)
              .join(', '),
          ],
        ],
      }),
    ),
    section(
      'acls',
      [...image.accessControlEntries.values()],
      it => `${it.principal} on ${it.resourceName}`,
      it => ({
        subject: `acl ${it.id}`,
        facts: [['host', it.host]],
      }),
    ),
    section(
      'tokens',
      [...image.delegationTokens.values()],
      it => it.tokenId,
      it => ({
        subject: `token ${it.tokenId}`,
        facts: [['owner', it.owner]],
      }),
    ),
    section(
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

function section<T>(
  kind: MetadataSection['kind'],
  all: readonly T[],
  nameOf: (one: T) => string,
  itemOf: (one: T) => Omit<MetadataItem, 'name'>,
): WholeSection {
  const item = (index: number): MetadataItem => {
    const one = all[index] as T
    const { subject, facts } = itemOf(one)
    return { subject, name: nameOf(one), facts: facts.slice(0, factsMax) }
  }
  return { kind, names: all.map(nameOf), item }
}

const sorted = <V>(map: ReadonlyMap<string, V>): (readonly [string, V])[] => [...map].sort(([a], [b]) => (a < b ? -1 : 1))

const topicFacts = ({ topicId, partitions }: TopicImage): MetadataItem['facts'] => [
  ['ID', topicId],
  ...partitions.map(
    it =>
      [
        `partition ${it.partition}`,
        `leader ${it.leader < 0 ? 'none' : it.leader} · replicas ${it.replicas.join(', ')} · in sync ${it.isr.join(', ') || 'none'} · epoch ${it.leaderEpoch}`,
      ] as const,
  ),
]

function configName(key: string): string {
  const at = key.indexOf(':')
  return resourceText(Number(key.slice(0, at)), key.slice(at + 1))
}
