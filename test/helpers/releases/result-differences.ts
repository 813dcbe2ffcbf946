import type { ListedChange } from './compare-results.ts'

interface Difference {
  /** Today's result. */
  readonly now: unknown
  readonly reason: string
}

const newerRelease = (change: string): string => `6bd4add3 ${change}. Its users rely on that, and the manual lists it.`
const since030 = (change: string): string => `17112001 ${change}, and has been published.`
const restored = 'The release rejected what 717a54b6 had accepted.'

const appliedAfterAppend = { status: null, error: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', hits: 1, appended: 1 }
const bothTopics = (reason: string): Record<string, Difference> => ({
  'browse with two topics': {
    now: {
      status: 0,
      stdout: '2026-01-01T00:00:00.039Z  orders  1:8  A-19  {"customerId":"C-105103","customerName":"Ada C-105103"}\n',
    },
    reason,
  },
})
const acceptedTopics = bothTopics('The release rejected a list of topics that slice and compare accepted.')
const allJoined: Difference = { now: { byId: 20, byName: 20, originals: 0 }, reason: 'The release lost the joins silently.' }

/**
 * By release and program: the results that differ on purpose. There are only two valid reasons: the recorded result was wrong, or a
 * later release has already published the other one.
 */
export const resultDifferences: Readonly<Record<string, Readonly<Record<string, Difference>>>> = {
  '717a54b6': {
    'problems after a rejected record': {
      now: { error: 'INVALID_RECORD', problems: ['request-rejected'] },
      reason: newerRelease('reports errors that a client received as problems'),
    },
    ...bothTopics('The release silently ignored the second topic.'),
    'slice --key': { now: [2], reason: newerRelease('matches decoded keys, such as the int32 42') },
    'fault: NOT_ENOUGH_REPLICAS with acks=1': {
      now: { status: null, error: null, hits: 0, appended: 1 },
      reason: 'Kafka returns this error only for acks=all.',
    },
    'fault: NOT_ENOUGH_REPLICAS, applied': { now: appliedAfterAppend, reason: 'Kafka returns this error if it has appended.' },
    'fault: REQUEST_TIMED_OUT': {
      now: { status: null, error: 'REQUEST_TIMED_OUT', hits: 1, appended: 1 },
      reason: 'In Kafka, a Produce request times out only after its records were appended.',
    },
    'scenario --list': { now: 3, reason: newerRelease('prints the guarantee as the second column') },
    'expectations of rolling-restart': {
      now: ['never: lost', 'never: committed-early', 'keys: orders', 'group: billing'],
      reason: newerRelease('also checks for premature commits'),
    },
  },
  '6bd4add3': {
    ...acceptedTopics,
    'browse --newest 0': { now: { status: 0, stdout: '' }, reason: restored },
    'masked copies with rules for each topic': allJoined,
    'masked copies with a key and rules for all topics': allJoined,
    'fault: NOT_ENOUGH_REPLICAS, applied': { now: appliedAfterAppend, reason: restored },
    'fault: INVALID_RECORD, applied, over HTTP': {
      now: { status: 201, error: 'INVALID_RECORD', hits: 1, appended: 1 },
      reason: restored,
    },
    'scenario --check with an applied error': { now: 0, reason: restored },
    'lag of an offset past the end': { now: 'null', reason: 'The release showed an unknown lag as 0.' },
    'problems after TLS on a plaintext port': { now: ['problem'], reason: since030('reports failed sign-ins as problems') },
  },
  '17112001': acceptedTopics,
  '0b23a1a5': acceptedTopics,
  e1fe98f5: acceptedTopics,
  '8bfa1bcd': {
    ...acceptedTopics,
    'copy between two registries': {
      now: { status: 0, source: '{"cents":33}\n', target: '{"cents":33}\n' },
      reason: 'The release found neither registry, so it printed hex, and its copy read as a record of another schema.',
    },
  },
}

/** The same rows of the keys or values of a topic, in `browse --json` and in both decoded exports. */
const whereDecoded = (topic: string, part: 'key' | 'value', rows: string): ListedChange['rows'] => ({
  [`browse ${topic} --json: ${part}`]: rows,
  ...whereExported(topic, part, rows),
})

const whereExported = (topic: string, part: 'key' | 'value', rows: string): ListedChange['rows'] => ({
  [`export csv ${topic}: ${part}`]: rows,
  [`export jsonl ${topic}: ${part}`]: rows,
})

const whereReimported = (topic: string, part: 'key' | 'value', rows: string): ListedChange['rows'] => ({
  [`reimport csv ${topic}: ${part}`]: rows,
  [`reimport jsonl ${topic}: ${part}`]: rows,
})

const wholeRecords = (command: string, rows: string): ListedChange['rows'] => ({
  [`${command}: key`]: rows,
  [`${command}: value`]: rows,
})

/**
 * By release: the rows of `awkward.json` that differ on purpose, for the same two reasons. A row is listed under the last release that had
 * another result. Today's rows are those of the next release, or those in `awkward-changes.txt`.
 */
export const awkwardDifferences: Readonly<Record<string, readonly ListedChange[]>> = {
  '6bd4add3': [
    {
      reason: 'The release showed large int64 keys as doubles, and did not find them.',
      rows: { ...whereDecoded('doubles', 'key', '0 1 2 3 4 5 6'), 'browse doubles --key 4638387860618067575: found': 'offsets' },
    },
    {
      reason: 'The release showed an integer key as text if its bytes were printable, and did not find it.',
      rows: {
        ...whereDecoded('separators', 'key', '5'),
        ...whereReimported('separators', 'key', '5'),
        ...whereExported('floats', 'key', '6'),
        'browse separators: lines': '5',
        'browse separators --key 1094861636: found': 'offsets',
      },
    },
    { reason: 'The release showed the float NaN as an integer.', rows: whereDecoded('floats', 'value', '8') },
    {
      reason: 'The release showed a Latin-1 word as a float.',
      rows: { ...whereDecoded('mixed', 'value', '4'), ...whereReimported('mixed', 'value', '4'), 'browse mixed: lines': '4' },
    },
    { reason: 'The release showed one of several random keys as a UUID.', rows: whereDecoded('documents', 'key', '0') },
    {
      reason: since030('decodes 16-bit integers'),
      rows: {
        'browse floats --json: key': 'all',
        'browse floats --key 8080: found': 'offsets',
        'browse binary --json: value': '7',
        'browse mixed --json: key': '3',
        'browse mixed: lines': '3',
      },
    },
    {
      reason: since030('takes a text key of two bytes for an integer if the other keys of that size are integers'),
      rows: { ...whereDecoded('mixed', 'key', '0'), 'browse mixed: lines': '0' },
    },
    {
      reason: since030('decodes the windowed keys of Kafka Streams'),
      rows: {
        'browse windows --json: key': 'all',
        'browse windows: lines': 'all',
        'browse windows --key user-1: found': 'offsets',
        'browse windows --filter key.includes("user-1"): found': 'status offsets',
      },
    },
    {
      reason: since030('shows and exports text with separators as text'),
      rows: {
        ...whereDecoded('separators', 'value', '1 2 3 4'),
        ...whereDecoded('documents', 'value', '3'),
        'browse separators: lines': '1 2 3 4',
      },
    },
    {
      reason: since030('follows paths into JSON that is inside a string'),
      rows: { 'stats documents --field value.payload.id: figures': 'counts numbers top' },
    },
    {
      reason: since030('keeps zero, and masks no other number as zero'),
      rows: {
        'copy separators --anonymize: key': '9',
        'copy windows --anonymize: value': '0',
        'slice --anonymize: counters key': '0',
        'slice --anonymize: counters value': '1 5',
        'slice --anonymize: truncated key': '3',
        'slice --anonymize: windows value': '0',
      },
    },
    {
      reason: since030('keeps the script of masked text'),
      rows: { 'copy tenants --mask key --mask value.owner --mask value.seats: value': 'all' },
    },
    {
      reason: since030('masks XML and HL7 by field, and floats as numbers'),
      rows: {
        'copy mixed --anonymize: value': '7',
        'copy separators --anonymize: value': '8',
        'slice --anonymize: mixed value': '7',
        'slice --anonymize: separators value': '8',
        'slice --anonymize: doubles value': 'all',
        'slice --anonymize: floats value': '6',
      },
    },
    {
      reason: since030('replaces an unusual name that only a few records have'),
      rows: { 'copy mixed --anonymize: value': '8', 'slice --anonymize: mixed value': '8' },
    },
    {
      reason: since030('gives a slice a placeholder for each binary key of one or two bytes, whose record used to be dropped'),
      rows: {
        'slice --anonymize: mixed key': '3',
        'slice --anonymize: mixed value': '3',
        'slice --anonymize: floats key': '0 1 2 3 4 5 7 8 9',
        'slice --anonymize: floats value': '0 1 2 3 4 5 7 8 9',
        'slice --anonymize: protobuf key': '0 1 2 4',
        'slice --anonymize: protobuf value': '0 1 2 4',
      },
    },
    {
      reason: since030('gives a slice a placeholder for each record that it cannot mask'),
      rows: {
        'slice --anonymize: avro key': '2',
        'slice --anonymize: avro value': '2',
        'slice --anonymize: binary key': '1 3 7 9',
        'slice --anonymize: binary value': '1 3 7 9',
        'slice --anonymize: documents key': '3',
        'slice --anonymize: separators key': '1 2 3 4 6',
        'slice --anonymize: separators value': '6',
        'slice --anonymize: truncated value': '5 7',
        'slice truncated --mask value.email: key': '5 7',
        'slice truncated --mask value.email: value': '5 7',
      },
    },
    {
      reason: 'The release dropped text with separators as binary.',
      rows: { 'copy separators --anonymize: key': '1 2 3 4' },
    },
    {
      reason: since030('shifts the times of an anonymized slice'),
      rows: { 'slice --anonymize: time': 'shiftMs', 'slice --anonymize: windows key': 'all' },
    },
  ],
  '17112001': [
    {
      reason: 'The release showed int32 keys as floats, and did not find them.',
      rows: {
        ...whereDecoded('tenants', 'key', 'all'),
        'browse tenants --key 1123412186: found': 'offsets',
        'browse tenants --query key:1123412186: found': 'offsets',
        'stats tenants --field key: figures': 'numbers top',
      },
    },
    {
      reason: 'The release showed a double among small longs as a huge integer.',
      rows: {
        ...whereDecoded('counters', 'value', '7'),
        ...whereDecoded('mixed', 'key', '4'),
        ...whereReimported('mixed', 'key', '4'),
        'browse mixed: lines': '4',
        'browse mixed --key 42: found': 'offsets',
        'stats counters --field value: figures': 'numbers top',
      },
    },
    {
      reason: 'The release wrote placeholders into a copy, on which its consumers fail.',
      rows: {
        ...wholeRecords('copy avro --mask value.email', '2'),
        ...wholeRecords('copy mixed --anonymize', '3'),
        ...wholeRecords('copy separators --anonymize', '6'),
        ...wholeRecords('copy truncated --mask value.email', '5 7'),
      },
    },
    {
      reason: 'The release dated a copy up to three years back, so that it could not be found by time.',
      rows: {
        'copy mixed --anonymize: time': 'shiftMs',
        'copy separators --anonymize: time': 'shiftMs',
        'copy tenants --anonymize: time': 'shiftMs',
        'copy visits --anonymize --keep-safe: time': 'shiftMs',
        'copy windows --anonymize: time': 'shiftMs',
        'copy windows --anonymize: key': 'all',
      },
    },
    {
      reason: 'The release renamed fields that every record has.',
      rows: {
        'copy tenants --anonymize: value': 'all',
        'copy visits --mask value.guest: value': 'all',
        'slice --anonymize: tenants value': 'all',
      },
    },
    {
      reason: 'The release made trace ids and UUIDs inside of text invalid.',
      rows: {
        'copy visits --anonymize --keep-safe: headers': 'all',
        'copy visits --anonymize --keep-safe: value': 'all',
        'slice --anonymize: visits headers': 'all',
        'slice --anonymize: visits value': 'all',
      },
    },
    {
      reason: 'The release took JSON Lines for broken JSON, and text with separators for binary data.',
      rows: {
        ...wholeRecords('copy documents --mask value.email', '1 2 3'),
        'copy separators --anonymize: value': '1 2 3 4',
        'slice --anonymize: documents value': '1 2 3',
        'slice --anonymize: separators value': '1 2 3 4',
      },
    },
  ],
}
