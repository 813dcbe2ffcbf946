// Reads an entry in the `faults` list of a scenario file. A fault hits either the cluster or the user's application:
//
//   { at: 2s, broker: 1, kill: true, for: 5s }
//   { at: 2s, application: kill }
//
// `YamlFields` wraps one YAML mapping. `whole(name, min, max, default)` reads an integer, `only` rejects all other fields, and
// `refuse(name, message)` throws an error for a field.
import type { NormalizedFault } from '../../../broker-core/traffic/faults/error-rules.ts'
import { validateFault } from '../../../broker-core/traffic/faults/validate-fault.ts'
import { FaultRefused, kindOf, faultDurationMs } from '../../../broker-core/traffic/faults/fault.ts'
import { protocolEvents } from '../../../broker-core/traffic/journal/request-hold.ts'
import { YamlFields } from '../../base/yaml/yaml-fields.ts'
import { applicationFaults, type Trigger, type PlannedFault } from './scenario.ts'
import { assertTopicDeclared, readDeclaredTopic, requireFormat2, type ScenarioDeclarations } from './declarations.ts'

/** Takes the place of a field's name in an error that is about a whole entry. */
const wholeEntry = ''

/** `atMs` and `untilMs` count from the start of the scenario. For a fault without `for`, they are equal. */
export function readFaultEntry(entry: YamlFields, declared: ScenarioDeclarations): PlannedFault {
  const atMs = entry.timeMs('at')
  requireFormat2(entry, declared.format, ['application', 'when'])
  const trigger = readTrigger(entry, declared)
  if (entry.has('application')) {
    const application = readApplicationFault(entry, declared, trigger)
    return { atMs, untilMs: atMs + entry.timeMs('for', 0), trigger, application }
  }
  const { fault, warning } = readClusterFault(entry)
  assertTargetsDeclared(entry, fault, declared)
  const durationMs = fault.for === undefined ? 0 : faultDurationMs(fault)
  return { atMs, untilMs: atMs + durationMs, trigger, fault, warning }
}

/** With `when`, a fault waits for a protocol event, such as the application's next commit. */
function readTrigger(entry: YamlFields, declared: ScenarioDeclarations): Trigger | undefined {
  if (!entry.has('when')) return undefined
  const event = entry.word('when', protocolEvents)
  // In an application fault, `topic` limits the event to that topic. In a cluster fault, it names the fault's target instead.
  const hasTriggerTopic = entry.has('topic') && entry.has('application')
  if (hasTriggerTopic && event.endsWith('transaction-end')) entry.refuse('topic', `"${event}" cannot be limited to a topic.`)
  // With `at: 0`, the very first such event triggers the fault. Otherwise the application must have processed some records before.
  const isFirst = declared.format >= 3 && entry.timeMs('at') === 0
  return { event, topic: hasTriggerTopic ? readDeclaredTopic(entry, 'topic', declared) : undefined, isFirst }
}

function readApplicationFault(entry: YamlFields, { format }: ScenarioDeclarations, trigger: Trigger | undefined) {
  const application = entry.word('application', applicationFaults)
  if (application === 'replace' && format < 3) entry.refuse('application', '"replace" needs "format: 3" at the top of the file.')
  // Starting a second instance of the application, or replacing the running one, is a single step without a duration.
  const hasDuration = application !== 'start' && application !== 'replace'
  entry.only(['at', 'application', 'when', ...(trigger ? ['topic'] : []), ...(hasDuration ? ['for'] : [])])
  return application
}

/** Apart from `at` and `when`, a cluster fault has the same fields as one that is injected by hand, and the same validation. */
function readClusterFault(entry: YamlFields): NormalizedFault {
  const { at: _, when: __, ...faultFields } = entry.values
  try {
    return validateFault(faultFields)
  } catch (error) {
    if (!(error instanceof FaultRefused)) throw error
    return entry.refuse(error.field ?? wholeEntry, toSentence(error.message))
  }
}

/** Throws unless the scenario has the topic and the brokers that a cluster fault needs. */
function assertTargetsDeclared(entry: YamlFields, fault: NormalizedFault['fault'], declared: ScenarioDeclarations): void {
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

function toSentence(message: string): string {
  const capitalized = message.charAt(0).toUpperCase() + message.slice(1)
  return /[.?]$/.test(message) ? capitalized : `${capitalized}.`
}
