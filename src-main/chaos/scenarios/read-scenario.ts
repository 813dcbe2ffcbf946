// Parses and validates a scenario file. A scenario declares topics, input records (`feed`), faults and expectations:
//
//   topics: { orders: { partitions: 3 } }
//   feed: [{ topic: orders, rate: 100, for: 10s }]
//   faults: [{ at: 2s, broker: 1, kill: true, for: 5s }]
//   expect: [{ never: lost }]
//
// A fault hits the cluster, as above, or the user's application, as in `{ at: 2s, application: kill }`. `format: 2` or `format: 3` at the
// top of the file enables newer fields. The file's `guarantee` is at-least-once or exactly-once, and decides whether duplicates fail a run.
//
// `YamlFields` wraps one YAML mapping. `whole(name, min, max, default)` reads an integer, `word` reads one of several words, and
// `fields(name, label)` reads a nested mapping. `only` rejects all other fields, and `refuse(name, message)` throws an error for a field.
import { faultMaxMs } from '../../../broker-core/traffic/faults/fault.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { parseYaml } from '../../base/yaml/yaml-document.ts'
import { FieldError, YamlFields } from '../../base/yaml/yaml-fields.ts'
import type { ScenarioProblem } from '../../contract/views/scenarios.ts'
import { brokersMax, defaultBrokers } from '../../local-cluster/cluster-shape.ts'
import { linkSyntax, parseLink } from './link-field.ts'
import {
  type Expectation,
  type ScenarioFeed,
  flowProblems,
  type Guarantee,
  guarantees,
  producerProblems,
  type PlannedFault,
  type Scenario,
} from './scenario.ts'
import { readDeclaredTopic, readDeclaredTopics, requireFormat2, type ScenarioDeclarations } from './declarations.ts'
import { readScenarioTopics, readServerProperties } from './read-cluster-setup.ts'
import { readFaultEntry } from './read-fault.ts'
import { assertFeedSize, readFeedEntry } from './read-feed.ts'

export type ReadScenario =
  | { readonly scenario: Scenario; readonly problems: readonly []; readonly warnings: readonly ScenarioProblem[] }
  | { readonly scenario: undefined; readonly problems: readonly ScenarioProblem[]; readonly warnings?: undefined }

export const scenarioBytesMax = 200_000
/** The path of the file's top-level mapping. */
const rootPath = [] as const
/** Takes the place of a field's name in an error that is about a whole entry. */
const wholeEntry = ''

/** `defaultTitle` is used if the file has no title. The user can request a guarantee, which then applies instead of the file's. */
export function readScenario(text: string, defaultTitle = 'Scenario', requestedGuarantee?: Guarantee): ReadScenario {
  const { document, problem, warnings, findLine } = parseYaml(text, 'scenario')
  if (problem !== undefined) return { scenario: undefined, problems: [problem] }
  const errors: FieldError[] = []
  try {
    const file = new YamlFields(document.toJS(), rootPath, 'A scenario')
    const scenario = readScenarioFields(file, defaultTitle, requestedGuarantee, errors)
    if (errors.length === 0) return { scenario, problems: [], warnings }
  } catch (thrown) {
    errors.push(thrown instanceof FieldError ? thrown : new FieldError(rootPath, messageOf(thrown)))
  }
  const problems = errors.map(({ path, message }) => ({ line: findLine(path), message }))
  return { scenario: undefined, problems: problems.toSorted((a, b) => a.line - b.line) }
}

const newestFormat = 3
const defaultFormat = 1
/** Higher than `newestFormat`, so that a newer file is told to upgrade, instead of getting a range error. */
const formatMax = 1_000
const lagLimitMax = 1e9
const defaultTimeoutMs = 30_000
const fieldsOfFormat2 = ['correct', 'guarantee', 'catches', 'restart', 'link']
const topLevelFields = [
  'format',
  'title',
  'about',
  'careful',
  'brokers',
  'properties',
  'topics',
  'feed',
  'faults',
  'expect',
  'length',
  'patience',
  ...fieldsOfFormat2,
  'baseline',
]

/** Reads the format, and checks that the file has only top-level fields that this format allows. */
function readFormat(file: YamlFields): number {
  const format = file.whole('format', 1, formatMax, defaultFormat)
  if (format > newestFormat) file.refuse('format', `This scenario has format ${format}, which needs a newer Brokerbench.`)
  for (const name of ['reset', 'result'])
    if (file.has(name)) file.refuse(name, `A scenario file cannot run commands. Pass --${name} on the command line.`)
  file.only(topLevelFields)
  requireFormat2(file, format, fieldsOfFormat2)
  if (file.has('baseline') && format < 3) file.refuse('baseline', '"baseline" needs "format: 3" at the top of the file.')
  return format
}

/** Appends the errors in feeds, faults and expectations to `errors`, so that they are reported together. All others are thrown. */
function readScenarioFields(
  file: YamlFields,
  defaultTitle: string,
  requestedGuarantee: Guarantee | undefined,
  errors: FieldError[],
): Scenario {
  const format = readFormat(file)
  const fileGuarantee = file.word('guarantee', guarantees, 'at-least-once')
  const brokers = file.whole('brokers', 1, brokersMax, defaultBrokers)
  const topics = readScenarioTopics(file.fields('topics', '"topics"'), brokers)
  // The entries of the three lists below are checked against what the top of the file has declared.
  const declared = { format, guarantee: requestedGuarantee ?? fileGuarantee, brokers, topics: topics.map(topic => topic.name) }
  const lists = { file, declared, errors }
  const feeds = readEntries(lists, 'feed', 'A feed', readFeedEntry)
  const faults = readEntries(lists, 'faults', 'A fault', readFaultEntry)
  const expectations = readEntries(lists, 'expect', 'An expectation', readExpectation)
  if (file.list('expect').length === 0) file.refuse('expect', 'A scenario needs "expect", with an entry such as "- never: lost".')
  assertFeedSize(file, feeds)
  const lengthMs = readLength(file, feeds, faults)
  const isGuaranteeRelaxed = fileGuarantee === 'exactly-once' && requestedGuarantee === 'at-least-once'
  // Files in older formats keep all their expectations, whatever the user requests.
  const dropsStrictExpectations = isGuaranteeRelaxed && format >= 3
  return {
    format,
    guarantee: fileGuarantee,
    countsDuplicates: declared.guarantee === 'exactly-once',
    hasBaseline: file.flag('baseline'),
    title: file.text('title', defaultTitle),
    about: file.text('about', '').trim(),
    // The text that says what a correct application does. Format 1 calls it `careful`.
    correct: file.text('correct', file.text('careful', '')).trim(),
    catches: readCatches(file),
    restarts: file.flag('restart'),
    link: readLink(file),
    brokers,
    properties: readServerProperties(file.fields('properties', '"properties"')),
    topics,
    feeds,
    faults: faults.map(it => extendIfUnlimited(it, lengthMs)).toSorted((a, b) => a.atMs - b.atMs),
    expectations: dropsStrictExpectations ? relaxToAtLeastOnce(expectations) : expectations,
    lengthMs,
    // After the timeline, the wait for missing records ends when none has arrived for this long.
    timeoutMs: file.timeMs('patience', defaultTimeoutMs),
  }
}

interface ListContext {
  readonly file: YamlFields
  readonly declared: ScenarioDeclarations
  readonly errors: FieldError[]
}

/** Reads the entries of a top-level list. An invalid entry is left out, and its error is appended to `errors`. */
function readEntries<Entry>(
  { file, declared, errors }: ListContext,
  listName: string,
  entryLabel: string,
  readEntry: (entry: YamlFields, declared: ScenarioDeclarations) => Entry,
): Entry[] {
  return file.list(listName).flatMap((entry, index) => {
    try {
      return [readEntry(new YamlFields(entry, [listName, index], entryLabel), declared)]
    } catch (error) {
      if (!(error instanceof FieldError)) throw error
      errors.push(error)
      return []
    }
  })
}

/** A cluster fault without `for` lasts until the end of the scenario. `planned.fault` is set only for a cluster fault. */
function extendIfUnlimited(planned: PlannedFault, scenarioLengthMs: number): PlannedFault {
  const isUnlimited = planned.fault !== undefined && planned.fault.for === undefined
  return isUnlimited ? { ...planned, untilMs: scenarioLengthMs } : planned
}

/** At-least-once allows duplicates, and records from aborted transactions. */
function relaxToAtLeastOnce(expectations: Expectation[]): Expectation[] {
  const remainingExpectations = expectations.filter(({ kind }) => kind !== 'duplicated' && kind !== 'read-aborted')
  // A scenario needs at least one expectation, so they all stay if none would remain.
  return remainingExpectations.length > 0 ? remainingExpectations : expectations
}

/** `catches` names the bugs that the scenario is designed to find, as a list or a single text. */
function readCatches(file: YamlFields): string[] {
  if (Array.isArray(file.values['catches'])) return file.list('catches').map(String)
  const text = file.text('catches', '').trim()
  return text === '' ? [] : [text]
}

/** The link says which field of an output record repeats which field of its input record. */
function readLink(file: YamlFields): Scenario['link'] {
  if (!file.has('link')) return undefined
  return parseLink(file.text('link')) ?? file.refuse('link', `"link" must be ${linkSyntax}.`)
}

/** By default, a scenario ends this long after its last feed or fault. */
const afterLastMs = 3_000

function readLength(file: YamlFields, feeds: readonly ScenarioFeed[], faults: readonly PlannedFault[]): number {
  const lastActivityMs = Math.max(
    0,
    ...feeds.map(it => it.atMs + ('forMs' in it ? it.forMs : 0)),
    ...faults.map(it => it.untilMs),
  )
  const lengthMs = file.timeMs('length', lastActivityMs + afterLastMs)
  if (lengthMs > faultMaxMs) file.refuse('faults', 'A scenario may last at most one hour.')
  const isTooShort = lengthMs < lastActivityMs || faults.some(it => it.atMs >= lengthMs)
  return isTooShort
    ? file.refuse('length', `"length" must be longer: faults or feeds go on until ${lastActivityMs / 1_000}s.`)
    : lengthMs
}

const fieldsByExpectationKind = {
  // `{ never: lost }`, or `{ never: reordered, from: orders, to: invoices }`.
  never: ['never', 'topic', 'from', 'to', 'group'],
  // `{ keys: orders, reach: invoices, times: once }`: every key of the first topic appears in the second.
  keys: ['keys', 'reach', 'times'],
  // `{ group: billing, under: 100, within: 20s }`: from 20 s after the last fault on, the group's lag stays below 100.
  group: ['group', 'under', 'within'],
  // `{ writable: orders, within: 20s }`: the topic accepts records again in that time.
  writable: ['writable', 'within'],
}

function readExpectation(entry: YamlFields, declared: ScenarioDeclarations): Expectation {
  // Fields that no kind of expectation has are rejected first, and then those that this kind does not have.
  entry.only([...new Set(Object.values(fieldsByExpectationKind).flat())])
  const kinds = Object.keys(fieldsByExpectationKind) as (keyof typeof fieldsByExpectationKind)[]
  const kind = kinds.find(name => entry.has(name))
  if (kind === undefined) entry.refuse(wholeEntry, `An expectation needs one of ${kinds.join(', ')}.`)
  entry.only(fieldsByExpectationKind[kind])
  if (kind === 'never') return readNeverExpectation(entry, declared)
  if (kind === 'group')
    return { kind, group: entry.text('group'), under: entry.whole('under', 1, lagLimitMax), withinMs: entry.timeMs('within') }
  if (kind === 'writable') return readWritableExpectation(entry, declared)
  return readKeysExpectation(entry, declared)
}

/** An expectation without `topics` applies to all topics. */
function readWritableExpectation(entry: YamlFields, declared: ScenarioDeclarations): Expectation {
  const topics = entry.values['writable'] === 'all' ? undefined : readDeclaredTopics(entry, 'writable', declared)
  return { kind: 'writable', topics, withinMs: entry.timeMs('within') }
}

function readKeysExpectation(entry: YamlFields, declared: ScenarioDeclarations): Expectation {
  // Format 1 has no `guarantee`, and expects each key once by default.
  const defaultTimes = declared.format === 1 || declared.guarantee === 'exactly-once' ? 'once' : 'at-least-once'
  const isExactlyOnce = entry.word('times', ['once', 'at-least-once'], defaultTimes) === 'once'
  return { kind: 'keys', ...readFlow(entry, 'keys', 'reach', declared), isExactlyOnce }
}

function readNeverExpectation(entry: YamlFields, declared: ScenarioDeclarations): Expectation {
  // Producer problems, such as `lost`, are checked on single topics. Flow problems are checked between an input and an output topic.
  const kind = entry.word('never', [...producerProblems, ...flowProblems])
  if (kind === 'lost' || kind === 'dropped' || kind === 'duplicated') {
    entry.only(['never', 'topic'])
    return { kind, topics: entry.has('topic') ? readDeclaredTopics(entry, 'topic', declared) : undefined }
  }
  if (declared.format < 2) entry.refuse('never', `"${kind}" needs "format: 2" at the top of the file.`)
  entry.only(['never', 'from', 'to', ...(kind === 'committed-early' ? ['group'] : [])])
  const flow = readFlow(entry, 'from', 'to', declared)
  return kind === 'committed-early' ? { kind, ...flow, group: entry.text('group') } : { kind, ...flow }
}

/** Reads the input and the output topic of an expectation, from the fields with these names. */
function readFlow(
  entry: YamlFields,
  input: string,
  output: string,
  declared: ScenarioDeclarations,
): { from: string; to: string } {
  const from = readDeclaredTopic(entry, input, declared)
  const to = readDeclaredTopic(entry, output, declared)
  return from === to ? entry.refuse(output, `"${output}" must name a different topic than "${input}".`) : { from, to }
}
