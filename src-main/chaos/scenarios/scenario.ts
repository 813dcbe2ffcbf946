// The types of a failure scenario, which tests an application against faults. A scenario creates topics, and then plays a timeline: its
// feeds produce input records while its faults hit the cluster or the application. Afterwards, each of its expectations gets a verdict.
import type { NormalizedFault } from '../../../broker-core/traffic/faults/error-rules.ts'
import type { ProtocolEvent } from '../../../broker-core/traffic/journal/request-hold.ts'
import { durationText } from '../../shared/text/amounts.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { ExpectedPart } from './baseline/expected-result.ts'
import type { ScenarioLink } from './link-field.ts'

/** A run that produces more records than this cannot be evaluated. */
export const recordsMax = 500_000

export const guarantees = ['at-least-once', 'exactly-once'] as const
export type Guarantee = (typeof guarantees)[number]

/** A validated scenario (docs/reference/scenarios.md). Times count from the start of its timeline. */
export interface Scenario {
  /** The version of the file format. */
  readonly format: number
  readonly title: string
  readonly about: string
  /** What a correct application does. */
  readonly correct: string
  readonly guarantee: Guarantee
  /** Whether duplicates count as failures. They do if the user requests exactly-once, or requests nothing and the file names it. */
  readonly countsDuplicates: boolean
  /** Whether the CLI first runs the application without faults, and adapts the scenario to the result of that run, the baseline. */
  readonly hasBaseline: boolean
  /** If set, the `SteadyFeed` produces exactly this many records, however long the run takes. */
  readonly inputSize?: number
  /** How many input records earlier runs have used. The feed continues after them. */
  readonly usedRecords?: number
  /** The bugs that the scenario is designed to find. */
  readonly catches: readonly string[]
  /** Whether the application is restarted after a crash. */
  readonly restarts: boolean
  /** Matches each output record with its input record, by naming a field of each in which both have the same value. */
  readonly link: ScenarioLink | undefined
  readonly brokers: number
  /** The brokers' server properties. */
  readonly properties: Readonly<Record<string, string>>
  readonly topics: readonly ScenarioTopic[]
  readonly feeds: readonly ScenarioFeed[]
  readonly faults: readonly PlannedFault[]
  readonly expectations: readonly Expectation[]
  readonly lengthMs: number
  /** After the timeline, the wait for missing records ends when none has arrived for this long. The file calls it `patience`. */
  readonly timeoutMs: number
}

export interface ScenarioTopic {
  readonly name: string
  readonly partitions: number
  /** The replication factor, or the brokers of every partition with the leader first. */
  readonly replicas: number | readonly number[]
  readonly configs: Readonly<Record<string, string>>
}

/** Produces a single record that the application cannot parse. `poison` is its value. */
export interface PoisonFeed {
  readonly topic: string
  readonly atMs: number
  readonly poison: string
}

/** Produces `rate` records per second, from `atMs` on and for `forMs`. */
export interface SteadyFeed {
  readonly topic: string
  readonly atMs: number
  readonly rate: number
  readonly forMs: number
  /** Each record's value, in which `{n}` is replaced with the record's number. */
  readonly value: string
  /** The number of distinct keys. Undefined gives every record its own. */
  readonly keys: number | undefined
  /** Whether the records are produced in transactions that are then aborted. */
  readonly isAborted: boolean
  /** The feed slows down while this many of its records are still waiting for their output. Undefined keeps the planned rate. */
  readonly backlog: number | undefined
}

export type ScenarioFeed = PoisonFeed | SteadyFeed

export const applicationFaults = ['kill', 'stop', 'freeze', 'start', 'replace'] as const
export type ApplicationFault = (typeof applicationFaults)[number]
/** The faults that need signals which Windows lacks. */
export const signalledFaults: readonly ApplicationFault[] = ['stop', 'freeze', 'replace']

/** Delays a fault until the application sends a certain request, such as its next commit. */
export interface Trigger {
  readonly event: ProtocolEvent
  readonly topic: string | undefined
  /** If true, the very first such request triggers the fault. Otherwise the application must have processed some records before. */
  readonly isFirst?: boolean
}

/** A fault in the timeline. It has `fault` if it hits the cluster, or `application` if it hits the application's process. */
export type PlannedFault = { readonly atMs: number; readonly untilMs: number; readonly trigger: Trigger | undefined } & (
  | (NormalizedFault & { readonly application?: undefined })
  | { readonly application: ApplicationFault; readonly fault?: undefined; readonly warning?: undefined }
)

/** What can go wrong with the records that an application produces. A scenario forbids one with `never`, as in `never: lost`. */
export const producerProblems = ['lost', 'dropped', 'duplicated'] as const
/** What can go wrong between an application's input topic and its output topic. These are also forbidden with `never`. */
export const flowProblems = ['reordered', 'committed-early', 'read-aborted'] as const

/** An input topic (`from`), and the output topic (`to`) to which the application passes its records. */
interface Flow {
  readonly from: string
  readonly to: string
  /** Inputs without an output are left out, because the application filters or routes them. */
  readonly mayDropInputs?: boolean
}

/**
 * The expectations that a run with a baseline adds. `topics` are the output topics. `input` is the input topic, or undefined if the
 * application only produces. `parts` has the expected content of each output.
 */
type ResultExpectation = { readonly input: string | undefined; readonly topics: readonly string[] | undefined } & (
  | { readonly kind: 'baseline' }
  | { readonly kind: 'result'; readonly isExactlyOnce: boolean; readonly parts: readonly ExpectedPart[] }
)

/**
 * An expectation that compares an output topic with an input topic. The kind `keys` expects every input record to reach the output.
 * Each of the other kinds is one of the `flowProblems`, and expects that it never occurs.
 */
export type FlowExpectation =
  | (Flow & { readonly kind: 'keys'; readonly isExactlyOnce: boolean })
  | (Flow & { readonly kind: 'reordered' | 'read-aborted' })
  | (Flow & { readonly kind: 'committed-early'; readonly group: string })

/** What must hold after the faults. If `topics` is undefined, the expectation applies to all topics. */
export type Expectation =
  | FlowExpectation
  | ResultExpectation
  | { readonly kind: (typeof producerProblems)[number]; readonly topics: readonly string[] | undefined }
  /** The group's lag falls below `under` records in time. */
  | { readonly kind: 'group'; readonly group: string; readonly under: number; readonly withinMs: number }
  /** The topics accept records again in time. */
  | { readonly kind: 'writable'; readonly topics: readonly string[] | undefined; readonly withinMs: number }

export type ExpectationOf<Kind> = Expectation & { readonly kind: Kind }

export const listExpectedGroups = ({ expectations }: Pick<Scenario, 'expectations'>): string[] => [
  ...new Set(expectations.flatMap(it => ('group' in it ? [it.group] : []))),
]

export const formatFullList = (names: readonly string[]): string => formatList(names, Infinity)

export function describeExpectation(expectation: Expectation): string {
  switch (expectation.kind) {
    case 'baseline':
      return 'The application has a stable result without faults'
    case 'result':
      return expectation.isExactlyOnce ? 'The result equals the baseline' : 'Nothing of the baseline is missing from the result'
    case 'keys':
      return `Every record of ${expectation.from} reaches ${expectation.to} ${expectation.isExactlyOnce ? 'once' : 'at least once'}`
    case 'reordered':
      return `The records of each key reach ${expectation.to} in order`
    case 'committed-early':
      return `${expectation.group} commits no offset before its output is in ${expectation.to}`
    case 'read-aborted':
      return `No aborted record of ${expectation.from} reaches ${expectation.to}`
    case 'group':
      return `The lag of ${expectation.group} is below ${formatCount(expectation.under)} within ${durationText(expectation.withinMs)}`
    case 'writable': {
      const subject = formatFullList(expectation.topics ?? ['All topics'])
      const verb = expectation.topics?.length === 1 ? 'accepts' : 'accept'
      return `${subject} ${verb} records again within ${durationText(expectation.withinMs)}`
    }
    default:
      return expectation.topics === undefined
        ? producerProblemTitles[expectation.kind]
        : `${producerProblemTitles[expectation.kind]} in ${formatFullList(expectation.topics)}`
  }
}

const producerProblemTitles = {
  lost: 'Nothing acknowledged is lost',
  dropped: 'No record is dropped',
  duplicated: 'No record is written twice',
}
