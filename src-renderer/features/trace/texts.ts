import { formatCount, plural } from '../../../src-main/contract/text/numbers.ts'

export const texts = {
  title: 'Search all topics',
  what: 'Follow one trace, correlation ID or key through all topics: which record led to which, where the time went, and where it stopped.',
  how: 'Enter its text above, or choose “Trace” in the menu of a record.',
  text: 'Text to follow',
  placeholder: 'trace ID, correlation ID or key',
  in: 'Where to look',
  places: { headers: 'in headers', key: 'as the key', any: 'anywhere' },
  range: 'Time range',
  ranges: {
    around: '1 hour around the record',
    quarter: 'last 15 minutes',
    hour: 'last hour',
    day: 'last 24 hours',
    week: 'last 7 days',
    all: 'all records',
  },
  follow: 'Search',
  stop: 'Stop',

  reading: (read: number, topics: number, records: number) =>
    `${read} of ${plural(topics, 'topic')} searched, ${plural(records, 'record')} read`,
  stopped: 'Stopped.',
  done: (topics: number, records: number) => `${plural(topics, 'topic')} searched, ${plural(records, 'record')} read.`,
  full: (count: number) => `The first ${formatCount(count)} records found. Choose a shorter time range to see all.`,
  nothing: 'No record with this text was found',
  nothingHint: 'Choose a longer time range, or look anywhere.',
  nothingVisibleHint:
    'Choose a longer time range, or look anywhere. Topics on which this user lacks the permission Describe were not searched.',
  problems: (problems: readonly string[]) => `Some topics could not be read whole. ${problems.join(' · ')}`,

  summary: (records: number, topics: number, took: string) =>
    `${plural(records, 'record')} in ${plural(topics, 'topic')} within ${took}.`,
  slowest: (took: string, from: string, to: string) => ` The longest wait was ${took}, from ${from} to ${to}.`,
  steps: 'Records of the trace',
  named: 'A header names the record that led to it',
  byTime: 'Linked by time to the record before it',
  open: 'Open in Messages',
  record: (partition: number, offset: number) => `partition ${partition}, offset ${offset}`,
  noKey: 'no key',
  tombstone: 'tombstone',

  readers: 'Who has read it',
  nobodyReads: (topic: string) => `No group reads ${topic}: here it stops.`,
  nobodyVisible: (topic: string) => `No group that this user may see reads ${topic}. Others may.`,
  hasRead: (group: string) => `${group} has read it`,
  hasNotRead: (group: string, lag: string) => `${group} has not read it yet: lag ${lag}`,
} as const
