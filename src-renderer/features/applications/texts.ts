import type { TopicUse } from '../../../src-main/contract/views/applications.ts'
import { formatAgo, formatCountShort, formatRate, plural } from '../../../src-main/contract/text/numbers.ts'
import type { Side } from './map-nodes.ts'

const nouns = { writers: 'application', topics: 'topic', readers: 'application' } as const

export const texts = {
  title: 'Client map',
  uses: (count: number, noun: string, verb: string, topics: number) =>
    `${plural(count, noun)} ${verb}${count === 1 ? 's' : ''} ${plural(topics, 'topic')}.`,
  withFindings: (name: string, count: number) => (count === 1 ? `${name} has findings.` : `${count} applications have findings.`),
  since: (time: string) => `Seen by the brokers since ${time}.`,
  noWriters: 'Kafka does not tell who writes, or who reads without a group. Only the local cluster can show these.',
  unused: (count: number) => `Left out: ${plural(count, 'topic')} without a known writer or reader.`,
  forgotten: 'There were so many clients that the oldest are forgotten.',
  lacksGroups: 'Some groups could not be read, and are missing.',
  limited: 'The cluster lists only the groups that this user may describe.',
  foldedNote: 'Boxes with a double edge stand for several names. The table has them all.',
  none: 'No application seen yet.',
  noneDetail: 'A client appears here when it writes or reads. Start one, or start the sample shop on the Overview page.',
  noGroups: 'No group to show.',
  noMatch: 'No application or topic has such a name',
  find: 'Find an application or topic',
  view: 'View',
  views: [
    { value: 'map', label: 'Map' },
    { value: 'table', label: 'Table' },
  ],
  sides: { writers: 'Writers', topics: 'Topics', readers: 'Readers' },
  folded: (side: Side, count: number) => plural(count, nouns[side]),
  others: 'Others',
  group: 'group',
  clientId: 'client',
  noGroup: 'no group',
  also: { writers: 'also reads', readers: 'also writes' },
  noUse: { writes: 'no writer seen', reads: 'no known reader' },
  open: (name: string) => `Open ${name}`,
  findingsOf: (count: number, name: string) => `${plural(count, 'finding')} about ${name}`,
  rate: ({ perSecond, idleSinceMs }: Pick<TopicUse, 'perSecond' | 'idleSinceMs'>, nowMs: number) =>
    idleSinceMs === null ? formatRate(perSecond) : formatAgo(idleSinceMs, nowMs),
  behind: (lag: number) => `${formatCountShort(lag)} behind`,
  table: { name: 'Who writes and reads', rowNoun: 'row' },
  columns: { application: 'Application', does: 'Does', topic: 'Topic', rate: 'Records', lag: 'Behind', kind: 'Kind' },
  rateHint: 'Records per second, recently; or when a writer last wrote',
} as const
