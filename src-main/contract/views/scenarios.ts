import type { FaultFields } from './faults.ts'

export interface ShippedScenarioView {
  /** Such as `rolling-restart`. */
  readonly name: string
  readonly title: string
  /** What happens, and what it needs of the application. */
  readonly about: string
  readonly guarantee: 'at-least-once' | 'exactly-once'
  /** The bugs that it is designed to find. */
  readonly catches: readonly string[]
  /** The YAML file. */
  readonly text: string
}

export interface ScenarioPlan {
  readonly faults: readonly string[]
  readonly expectations: readonly string[]
  /** Why it cannot run now. `steps` and `doubts` are empty then. */
  readonly obstacle: string | null
  /** What it needs, and what it creates and writes. */
  readonly steps: readonly string[]
  /** Why it could fail here, but not pass. */
  readonly doubts: readonly string[]
}

export interface ScenarioProblem {
  /** From 1. */
  readonly line: number
  readonly message: string
}

/** Times count from the beginning of the timeline. */
export interface ScenarioFaultView {
  /** Empty for a fault on the application. */
  readonly fault: FaultFields
  readonly sentence: string
  /** As planned, until it begins. */
  readonly fromMs: number
  /** As planned, until it ends. */
  readonly untilMs: number
  readonly state: 'planned' | 'on' | 'ended'
  /** Null before it begins, and for a fault that is a state, such as a pause. */
  readonly hits: number | null
}

/** Of the scenario's topics and their groups. Null is unknown: leave a gap. */
export interface ScenarioSample {
  readonly atMs: number
  readonly writtenPerSecond: number | null
  readonly readPerSecond: number | null
  readonly lag: number | null
}

/** How many records the application handled around one fault or poison record. */
export interface WorkView {
  readonly fault: string
  /** Since the previous fault. */
  readonly before: number
  readonly after: number
}

export interface Explanation {
  /** What happened to the first few affected records. `position` is a partition and an offset, never a key. */
  readonly records: readonly { readonly position: string; readonly events: readonly string[] }[]
  /** The likely bug. */
  readonly cause: string
  readonly fix: string
}

export interface ExpectationView {
  /** Such as "Nothing acknowledged is lost". */
  readonly title: string
  /** Shown as passed (`met`), failed (`missed`) and inconclusive (`unknown`). */
  readonly state: 'waiting' | 'met' | 'missed' | 'unknown'
  /** One sentence. */
  readonly evidence: string
  /** How many records the application produced, consumed or committed, whichever the expectation is about. Absent until it is evaluated. */
  readonly records?: number
  readonly work?: readonly WorkView[]
  readonly explanation?: Explanation
}

export interface ScenarioRunView {
  /** Null for a text that is not shipped. */
  readonly name: string | null
  readonly title: string
  readonly phase: 'preparing' | 'running' | 'judging' | 'ended'
  /** Null until it has ended. `unknown`: it was stopped, could not run, or could not judge everything. */
  readonly outcome: 'met' | 'missed' | 'unknown' | null
  /** The large sentence, and the paler one after it, which may be empty. */
  readonly headline: { readonly first: string; readonly second: string }
  /** When the timeline began, since 1970. */
  readonly startedAtMs: number | null
  readonly elapsedMs: number
  /** The length of the timeline. It grows if the run takes longer than planned. */
  readonly lengthMs: number
  readonly faults: readonly ScenarioFaultView[]
  /** Oldest first, at most 600. */
  readonly samples: readonly ScenarioSample[]
  readonly expectations: readonly ExpectationView[]
  /** What a correct application does; may be empty. */
  readonly careful: string
  /** Markdown, once it has ended. */
  readonly report: string | null
}
