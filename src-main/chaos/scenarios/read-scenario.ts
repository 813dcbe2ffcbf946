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
import { topicConfigProblem } from '../../../broker-core/kafka/model/topic-config-checks.ts'
import { topicConfigs } from '../../../broker-core/kafka/model/topic-configs.ts'
import type { NormalizedFault } from '../../../broker-core/traffic/faults/error-rules.ts'
import { validateFault } from '../../../broker-core/traffic/faults/validate-fault.ts'
import { faultMaxMs, FaultRefused, kindOf, faultDurationMs } from '../../../broker-core/traffic/faults/fault.ts'
import { protocolEvents } from '../../../broker-core/traffic/journal/request-hold.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { parseYaml } from '../../base/yaml/yaml-document.ts'
import { didYouMean, FieldError, YamlFields } from '../../base/yaml/yaml-fields.ts'
import { topicName } from '../../contract/calls/common.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { ScenarioProblem } from '../../contract/views/scenarios.ts'
import { brokersMax, defaultBrokers } from '../../local-cluster/cluster-shape.ts'
import { serverProperties, serverPropertiesProblem } from '../../local-cluster/server-properties.ts'
import { linkSyntax, parseLink } from './link-field.ts'
import {
  type Expectation,
  type ScenarioFeed,
  applicationFaults,
  flowProblems,
  type Guarantee,
  guarantees,
  producerProblems,
  type Trigger,
  type PlannedFault,
  recordsMax,
  type Scenario,
  type ScenarioTopic,
} from './scenario.ts'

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

/** What the top of the file declares, against which its feeds, faults and expectations are checked. */
interface Declared {
  readonly format: number
  /** The guarantee that applies: the requested one, or else the file's. */
  readonly guarantee: Guarantee
  readonly brokers: number
  readonly topics: readonly string[]
}

const newestFormat = 3
const defaultFormat = 1
/** Higher than `newestFormat`, so that a newer file is told to upgrade, instead of getting a range error. */
const formatMax = 1_000
const defaultPartitions = 3
const partitionsMax = 1_000
const defaultReplicas = 3
const recordsPerSecondMax = 10_000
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

/** Older releases reject the field `format`, so they never misread a file that needs a newer one. */
function requireFormat2(entry: YamlFields, format: number, fields: readonly string[]): void {
  const usedField = fields.find(name => entry.has(name))
  if (usedField !== undefined && format < 2) entry.refuse(usedField, `"${usedField}" needs "format: 2" at the top of the file.`)
}

function readFormat(file: YamlFields): number {
  const format = file.whole('format', 1, formatMax, defaultFormat)
  if (format > newestFormat) file.refuse('format', `This scenario has format ${format}, which needs a newer Brokerbench.`)
  for (const name of ['reset', 'result'])
    if (file.has(name)) file.refuse(name, `A scenario file cannot run commands. Pass --${name} on the command line.`)
  requireFormat2(file.only(topLevelFields), format, fieldsOfFormat2)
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
  const topics = readTopics(file.fields('topics', '"topics"'), brokers)
  const declared = { format, guarantee: requestedGuarantee ?? fileGuarantee, brokers, topics: topics.map(topic => topic.name) }
  const readEach = <T>(listName: string, entryLabel: string, read: (entry: YamlFields, declared: Declared) => T): T[] =>
    file.list(listName).flatMap((entry, index) => {
      try {
        return [read(new YamlFields(entry, [listName, index], entryLabel), declared)]
      } catch (error) {
        if (!(error instanceof FieldError)) throw error
        errors.push(error)
        return []
      }
    })
  const feeds = readEach('feed', 'A feed', readFeed)
  const faults = readEach('faults', 'A fault', readFault)
  const expectations = readEach('expect', 'An expectation', readExpectation)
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
    properties: readSettings(file.fields('properties', '"properties"'), serverProperties, (key, value) =>
      serverPropertiesProblem({ [key]: value }),
    ),
    topics,
    feeds,
    faults: faults.map(it => extendIfUnlimited(it, lengthMs)).toSorted((a, b) => a.atMs - b.atMs),
    expectations: dropsStrictExpectations ? relaxToAtLeastOnce(expectations) : expectations,
    lengthMs,
    timeoutMs: file.timeMs('patience', defaultTimeoutMs),
  }
}

function assertFeedSize(file: YamlFields, feeds: readonly ScenarioFeed[]): void {
  // A feed has either a rate, or a single poison record.
  const recordCount = feeds.reduce((sum, it) => sum + ('rate' in it ? (it.rate * it.forMs) / 1_000 : 1), 0)
  if (recordCount > recordsMax)
    file.refuse('feed', `A scenario can compare at most ${formatCount(recordsMax)} records, and this feeds more.`)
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

type FindSettingProblem = (name: string, value: string) => string | undefined

function readSettings(
  settings: YamlFields,
  definitions: readonly { readonly name: string }[],
  findProblem: FindSettingProblem,
): Record<string, string> {
  const knownNames = definitions.map(it => it.name)
  const readSetting = (name: string) => {
    const problem = findProblem(name, settings.text(name))
    if (problem === undefined) return [name, settings.text(name)] as const
    const suggestion = knownNames.includes(name) ? '' : didYouMean(name, knownNames)
    return settings.refuse(name, `${problem.replace(/\.$/, '')}.${suggestion}`)
  }
  return Object.fromEntries(Object.keys(settings.values).map(readSetting))
}

function readTopics(topicsMapping: YamlFields, brokers: number): ScenarioTopic[] {
  return Object.keys(topicsMapping.values).map(name => {
    if (!topicName.safeParse(name).success || name.startsWith('_'))
      topicsMapping.refuse(
        name,
        'The name of a topic has letters, digits, dots, hyphens and underscores, and no underscore first.',
      )
    const topic = topicsMapping.fields(name, 'A topic').only(['partitions', 'replicas', 'configs'])
    return {
      name,
      partitions: topic.whole('partitions', 1, partitionsMax, defaultPartitions),
      replicas: readReplicas(topic, brokers),
      configs: readSettings(topic.fields('configs', '"configs"'), topicConfigs, topicConfigProblem),
    }
  })
}

function readReplicas(topic: YamlFields, brokers: number): ScenarioTopic['replicas'] {
  if (!Array.isArray(topic.values['replicas'])) return topic.whole('replicas', 1, brokers, Math.min(defaultReplicas, brokers))
  const listedReplicas = topic.list('replicas')
  const ids = new Set(
    listedReplicas.filter((id): id is number => Number.isInteger(id) && Number(id) >= 1 && Number(id) <= brokers),
  )
  if (ids.size > 0 && ids.size === listedReplicas.length) return [...ids]
  return topic.refuse('replicas', `"replicas" must name different brokers from 1 to ${brokers}.`)
}

/** Reads a field that names one of the declared topics. */
function readTopicName(entry: YamlFields, field: string, declared: Declared): string {
  const topic = entry.text(field)
  assertTopicDeclared(entry, field, topic, declared)
  return topic
}

/** Reads a field that names one or several of the declared topics. */
function readTopicNames(entry: YamlFields, field: string, declared: Declared): string[] {
  const listedTopics = Array.isArray(entry.values[field]) ? entry.list(field).map(String) : [entry.text(field)]
  if (listedTopics.length === 0) entry.refuse(field, `"${field}" must name a topic.`)
  for (const topic of listedTopics) assertTopicDeclared(entry, field, topic, declared)
  return listedTopics
}

function assertTopicDeclared(entry: YamlFields, field: string, topic: string, { topics }: Declared): void {
  if (!topics.includes(topic)) entry.refuse(field, `"${topic}" is not among the "topics".${didYouMean(topic, topics)}`)
}

/** A feed produces records at a `rate`, or else a single `poison` record, which the application cannot parse. */
function readFeed(entry: YamlFields, declared: Declared): ScenarioFeed {
  entry.only(
    entry.has('poison')
      ? ['topic', 'at', 'poison']
      : ['topic', 'at', 'rate', 'for', 'value', 'keys', 'aborted', 'backlog', 'poison'],
  )
  requireFormat2(entry, declared.format, ['keys', 'aborted', 'backlog'])
  const commonFields = { topic: readTopicName(entry, 'topic', declared), atMs: entry.timeMs('at', 0) }
  if (entry.has('poison')) return { ...commonFields, poison: entry.text('poison') }
  return {
    ...commonFields,
    rate: entry.whole('rate', 1, recordsPerSecondMax),
    forMs: entry.timeMs('for'),
    value: entry.text('value', '{"id": {n}}'),
    keys: entry.has('keys') ? entry.whole('keys', 1, recordsMax) : undefined,
    isAborted: entry.flag('aborted'),
    backlog: entry.has('backlog') ? entry.whole('backlog', 1, recordsMax) : undefined,
  }
}

function readFault(entry: YamlFields, declared: Declared): PlannedFault {
  const atMs = entry.timeMs('at')
  requireFormat2(entry, declared.format, ['application', 'when'])
  const trigger = readTrigger(entry, declared)
  if (entry.has('application')) {
    const application = readApplicationFault(entry, declared, trigger)
    return { atMs, untilMs: atMs + entry.timeMs('for', 0), trigger, application }
  }
  const { fault, warning } = readClusterFault(entry)
  assertTargetsDeclared(entry, fault, declared)
  return { atMs, untilMs: atMs + (fault.for === undefined ? 0 : faultDurationMs(fault)), trigger, fault, warning }
}

function readApplicationFault(entry: YamlFields, { format }: Declared, trigger: Trigger | undefined) {
  const application = entry.word('application', applicationFaults)
  if (application === 'replace' && format < 3) entry.refuse('application', '"replace" needs "format: 3" at the top of the file.')
  const hasDuration = application !== 'start' && application !== 'replace'
  entry.only(['at', 'application', 'when', ...(trigger ? ['topic'] : []), ...(hasDuration ? ['for'] : [])])
  return application
}

/** Throws unless the scenario has the topic and the brokers that a cluster fault needs. */
function assertTargetsDeclared(entry: YamlFields, fault: NormalizedFault['fault'], declared: Declared): void {
  if (fault.topic !== undefined) assertTopicDeclared(entry, 'topic', entry.text('topic'), declared)
  // The broker id is read again only to check its range.
  if (fault.broker !== undefined) entry.whole('broker', 1, declared.brokers)
  // `cut` is a network partition. It lists the brokers that `broker` cannot reach.
  if (fault.cut !== 'all' && fault.cut?.some(id => id < 1 || id > declared.brokers) === true)
    entry.refuse('cut', `"cut" must name brokers from 1 to ${declared.brokers}.`)
  const kind = kindOf(fault)
  if (declared.brokers === 1 && ['cut', 'follower', 'coordinator'].includes(kind))
    entry.refuse(kind, `"${kind}" needs a cluster with several brokers.`)
}

/** With `when`, a fault waits for a protocol event, such as the application's next commit. */
function readTrigger(entry: YamlFields, declared: Declared): Trigger | undefined {
  if (!entry.has('when')) return undefined
  const event = entry.word('when', protocolEvents)
  // In an application fault, `topic` limits the event to that topic. In a cluster fault, it names the fault's target instead.
  const hasTriggerTopic = entry.has('topic') && entry.has('application')
  if (hasTriggerTopic && event.endsWith('transaction-end')) entry.refuse('topic', `"${event}" cannot be limited to a topic.`)
  // With `at: 0`, the very first such event triggers the fault. Otherwise the application must have processed some records before.
  const isFirst = declared.format >= 3 && entry.timeMs('at') === 0
  return { event, topic: hasTriggerTopic ? readTopicName(entry, 'topic', declared) : undefined, isFirst }
}

function readClusterFault(entry: YamlFields): NormalizedFault {
  const { at: _, when: __, ...faultFields } = entry.values
  try {
    return validateFault(faultFields)
  } catch (error) {
    if (!(error instanceof FaultRefused)) throw error
    return entry.refuse(error.field ?? wholeEntry, toSentence(error.message))
  }
}

function toSentence(message: string): string {
  const capitalized = message.charAt(0).toUpperCase() + message.slice(1)
  return /[.?]$/.test(message) ? capitalized : `${capitalized}.`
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

function readExpectation(entry: YamlFields, declared: Declared): Expectation {
  // Fields that no kind of expectation has are rejected first, and then those that this kind does not have.
  entry.only([...new Set(Object.values(fieldsByExpectationKind).flat())])
  const kinds = Object.keys(fieldsByExpectationKind) as (keyof typeof fieldsByExpectationKind)[]
  const kind = kinds.find(name => entry.has(name))
  if (kind === undefined) entry.refuse(wholeEntry, `An expectation needs one of ${kinds.join(', ')}.`)
  entry.only(fieldsByExpectationKind[kind])
  if (kind === 'never') return readNeverExpectation(entry, declared)
  if (kind === 'group')
    return { kind, group: entry.text('group'), under: entry.whole('under', 1, lagLimitMax), withinMs: entry.timeMs('within') }
  if (kind === 'writable')
    return {
      kind,
      topics: entry.values[kind] === 'all' ? undefined : readTopicNames(entry, kind, declared),
      withinMs: entry.timeMs('within'),
    }
  return readKeysExpectation(entry, declared)
}

function readKeysExpectation(entry: YamlFields, declared: Declared): Expectation {
  // Format 1 has no `guarantee`, and expects each key once by default.
  const defaultTimes = declared.format === 1 || declared.guarantee === 'exactly-once' ? 'once' : 'at-least-once'
  const isExactlyOnce = entry.word('times', ['once', 'at-least-once'], defaultTimes) === 'once'
  return { kind: 'keys', ...readFlow(entry, 'keys', 'reach', declared), isExactlyOnce }
}

function readNeverExpectation(entry: YamlFields, declared: Declared): Expectation {
  const kind = entry.word('never', [...producerProblems, ...flowProblems])
  if (kind === 'lost' || kind === 'dropped' || kind === 'duplicated') {
    entry.only(['never', 'topic'])
    return { kind, topics: entry.has('topic') ? readTopicNames(entry, 'topic', declared) : undefined }
  }
  if (declared.format < 2) entry.refuse('never', `"${kind}" needs "format: 2" at the top of the file.`)
  entry.only(['never', 'from', 'to', ...(kind === 'committed-early' ? ['group'] : [])])
  const flow = readFlow(entry, 'from', 'to', declared)
  return kind === 'committed-early' ? { kind, ...flow, group: entry.text('group') } : { kind, ...flow }
}

/** Reads the input and the output topic of an expectation, from the fields with these names. */
function readFlow(entry: YamlFields, input: string, output: string, declared: Declared): { from: string; to: string } {
  const from = readTopicName(entry, input, declared)
  const to = readTopicName(entry, output, declared)
  return from === to ? entry.refuse(output, `"${output}" must name a different topic than "${input}".`) : { from, to }
}
