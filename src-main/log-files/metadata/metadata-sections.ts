// Turns the cluster's KRaft metadata (a `MetadataImage`) into the sections that the UI shows: brokers, topics, configs and so on.
// A section has one item for each object. An item has a name, a `subject` that links it to the records that have changed it, and `facts`,
// which are its properties as pairs of name and value.
// Example: the section `brokers` has an item "Broker 2", with the subject `broker 2` and facts such as `['state', 'fenced']`.
import type { MetadataImage, TopicImage } from '../../../broker-core/broker/controller/image.ts'
import type { MetadataItem, MetadataSection } from '../../contract/views/metadata.ts'
import { configText, quotaName, resourceText } from './record-descriptions.ts'

const itemsMax = 200
const factsMax = 50

interface UnfilteredSection {
  readonly kind: MetadataSection['kind']
  readonly names: readonly string[]
  /** Creates the item for `names[index]`. */
  readonly item: (index: number) => MetadataItem
}

/** Returns all sections, with only the items whose name contains the search text, ignoring case. */
export function listMetadataSections(image: MetadataImage, searchText: string): MetadataSection[] {
  return buildSections(image).map(section => filterSection(section, searchText.toLowerCase()))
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

interface SectionSource<Entry> {
  readonly kind: MetadataSection['kind']
  readonly entries: readonly Entry[]
  readonly getName: (entry: Entry) => string
  readonly describe: (entry: Entry) => Omit<MetadataItem, 'name'>
}

function createSection<Entry>({ kind, entries, getName, describe }: SectionSource<Entry>): UnfilteredSection {
  const item = (index: number): MetadataItem => {
    const entry = entries[index] as Entry
    const { subject, facts } = describe(entry)
    return { subject, name: getName(entry), facts: facts.slice(0, factsMax) }
  }
  return { kind, names: entries.map(getName), item }
}

function buildSections(image: MetadataImage): UnfilteredSection[] {
  return [
    createSection({
      kind: 'brokers',
      entries: [...image.brokers.values()].sort((a, b) => a.brokerId - b.brokerId),
      getName: it => `Broker ${it.brokerId}`,
      describe: it => ({
        subject: `broker ${it.brokerId}`,
        facts: [
          ['state', it.fenced ? 'fenced' : it.inControlledShutdown ? 'shutting down' : 'active'],
          ['epoch', String(it.brokerEpoch)],
          ['rack', it.rack ?? 'none'],
          ...it.endpoints.map(({ listener, host, port }) => [listener, `${host}:${port}`] as const),
        ],
      }),
    }),
    createSection({
      kind: 'topics',
      entries: sortByKey(image.topicsByName),
      getName: ([name]) => name,
      describe: ([name, topic]) => ({
        subject: `topic ${name}`,
        facts: listTopicFacts(topic),
      }),
    }),
    createSection({
      kind: 'configs',
      entries: sortByKey(image.configs),
      getName: ([key]) => formatConfigResource(key),
      describe: ([key, values]) => ({
        subject: `config ${key}`,
        // `configText` returns `name=value`, with a secret value hidden. Only the value is used here.
        facts: [...values].map(([name, value]) => [name, configText({ name, value }).slice(name.length + 1)] as const),
      }),
    }),
    createSection({
      kind: 'features',
      entries: sortByKey(image.features),
      getName: ([name]) => name,
      describe: ([name, level]) => ({
        subject: `feature ${name}`,
        facts: [['level', String(level)]],
      }),
    }),
    createSection({
      kind: 'controllers',
      entries: [...image.controllers.values()].sort((a, b) => a.controllerId - b.controllerId),
      getName: it => `Controller ${it.controllerId}`,
      describe: it => ({
        subject: `controller ${it.controllerId}`,
        facts: it.endpoints.map(({ listener, host, port }) => [listener, `${host}:${port}`] as const),
      }),
    }),
    ...buildAccessSections(image),
  ]
}

const mechanismName = ({ mechanism }: { readonly mechanism: number }): string =>
  mechanism === 1 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512'

function buildAccessSections(image: MetadataImage): UnfilteredSection[] {
  const credentials = [...image.scramCredentials.values()]
  const listMechanisms = (user: string) => credentials.filter(it => it.name === user).map(mechanismName)
  return [
    createSection({
      kind: 'quotas',
      entries: [...image.quotas],
      getName: ([, { entity }]) => quotaName(entity),
      describe: ([key, { values }]) => ({
        subject: `quota ${key}`,
        facts: [...values].map(([name, value]) => [name, String(value)] as const),
      }),
    }),
    createSection({
      kind: 'users',
      entries: [...new Set(credentials.map(({ name }) => name))],
      getName: name => name,
      describe: name => ({
        subject: `user ${name}`,
        facts: [['mechanism', listMechanisms(name).join(', ')]],
      }),
    }),
    createSection({
      kind: 'acls',
      entries: [...image.accessControlEntries.values()],
      getName: it => `${it.principal} on ${it.resourceName}`,
      describe: it => ({
        subject: `acl ${it.id}`,
        facts: [['host', it.host]],
      }),
    }),
    createSection({
      kind: 'tokens',
      entries: [...image.delegationTokens.values()],
      getName: it => it.tokenId,
      describe: it => ({
        subject: `token ${it.tokenId}`,
        facts: [['owner', it.owner]],
      }),
    }),
    createSection({
      kind: 'producers',
      entries: [image.nextProducerId],
      getName: () => 'Next producer ID',
      describe: next => ({
        subject: 'producer IDs',
        facts: [['next', String(next)]],
      }),
    }),
  ]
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
