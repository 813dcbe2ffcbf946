// Turns the states of Kafka Connect's connectors and tasks into what the UI shows: labels, summary sentences, the load of each worker,
// and shortened stack traces. A `tone`, such as `good` or `bad`, selects the colour of a text.
import type { ConnectorSummary } from '../../../src-main/contract/views/connect.ts'
import { applyFirstRule, type SentenceRule, type Sentence } from '../../common/monitoring/sentence.ts'
import type { Tone } from '../../widgets/display/tone.ts'
import { texts } from './texts.ts'

const sentenceTexts = texts.sentence

export const connectorStateText = (state: string): string => texts.states[state] ?? state

export function connectorStateTone(state: string): Tone {
  if (state === 'FAILED') return 'bad'
  if (state === 'RUNNING') return 'good'
  return state === 'UNASSIGNED' || state === 'RESTARTING' ? 'warn' : 'muted'
}

const listTaskIds = ({ tasks }: ConnectorSummary, state: string): number[] =>
  tasks.filter(it => it.state === state).map(it => it.task)

/** Whether the connector or any of its tasks is in this state. Kafka Connect reports a connector as RUNNING whatever its tasks do. */
const isInState = (connector: ConnectorSummary, state: string): boolean =>
  connector.state === state || listTaskIds(connector, state).length > 0

export const hasConnectorFailed = (connector: ConnectorSummary): boolean => isInState(connector, 'FAILED')

/** Summarizes a connector's state, giving priority to the most serious problem in it or its tasks. */
export function summarizeConnectorState(connector: ConnectorSummary): { readonly tone: Tone; readonly text: string } {
  const { state, tasks } = connector
  const failed = listTaskIds(connector, 'FAILED')
  const unassigned = listTaskIds(connector, 'UNASSIGNED')
  if (state !== 'FAILED' && failed.length > 0) return { tone: 'bad', text: texts.tasksFailed(failed) }
  if (state === 'RUNNING' && unassigned.length > 0) return { tone: 'warn', text: texts.tasksUnassigned(unassigned) }
  if (state === 'RUNNING' && isInState(connector, 'RESTARTING')) return { tone: 'warn', text: connectorStateText('RESTARTING') }
  if (state === 'RUNNING' && tasks.length === 0) return { tone: 'warn', text: texts.noTasks }
  return { tone: connectorStateTone(state), text: connectorStateText(state) }
}

/** Whether a sink's converter or transformation failed on a record. `errors.tolerance` only helps in that case. */
export const isRecordError = (trace: string): boolean =>
  trace.includes('Tolerance exceeded') && trace.includes('WorkerSinkTask.convertAndTransformRecord')

interface ConnectorContext {
  readonly connector: ConnectorSummary
  /** The stack trace of its failure. */
  readonly trace: string | undefined
}

function describeInactiveState(state: string): string {
  if (state === 'PAUSED') return sentenceTexts.paused
  return state === 'STOPPED' ? sentenceTexts.stopped : ''
}

/** The first rule that returns a sentence describes the connector. A sentence has a headline (`main`) and details (`rest`). */
const sentenceRules = {
  failed({ connector, trace = '' }) {
    if (!hasConnectorFailed(connector)) return undefined
    const tasks = listTaskIds(connector, 'FAILED')
    const main = isRecordError(trace) ? sentenceTexts.unreadable(connector.name) : sentenceTexts.failed(connector.name)
    return { tone: 'bad', main, rest: tasks.length === 0 ? '' : sentenceTexts.tasksStopped(tasks) }
  },
  unassigned: ({ connector }) =>
    isInState(connector, 'UNASSIGNED') ? { tone: 'warn', main: sentenceTexts.unassigned(connector.name), rest: '' } : undefined,
  restarting: ({ connector }) =>
    isInState(connector, 'RESTARTING') ? { tone: 'warn', main: sentenceTexts.restarting(connector.name), rest: '' } : undefined,
  inactive({ connector: { name, state } }) {
    const rest = describeInactiveState(state)
    return state === 'RUNNING'
      ? undefined
      : { tone: 'muted', main: sentenceTexts.inactive(name, connectorStateText(state)), rest }
  },
  'no tasks': ({ connector: { name, tasks } }) =>
    tasks.length === 0 ? { tone: 'warn', main: sentenceTexts.noTasks(name), rest: sentenceTexts.nothingMoves } : undefined,
  // This rule always applies, so there is always a sentence.
  runs({ connector }) {
    const areAllTasksRunning = listTaskIds(connector, 'RUNNING').length === connector.tasks.length
    return {
      tone: 'good',
      main: sentenceTexts.runs(connector.name),
      rest: areAllTasksRunning ? sentenceTexts.allTasks(connector.tasks.length) : '',
    }
  },
} as const satisfies Readonly<Record<string, SentenceRule<ConnectorContext>>>

export const describeConnector = (connector: ConnectorSummary, trace?: string): Sentence =>
  applyFirstRule<ConnectorContext>(sentenceRules, { connector, trace }) as Sentence

/** Returns the selected connector if it has failed, and otherwise the first failed one. */
export const findFailedConnector = (all: readonly ConnectorSummary[], selected: string | null): ConnectorSummary | undefined =>
  all.find(it => it.name === selected && hasConnectorFailed(it)) ?? all.find(hasConnectorFailed)

/** Summarizes the state of all connectors. `trace` is the stack trace of the `failed` connector. */
export function describeConnectCluster(all: readonly ConnectorSummary[], failed?: ConnectorSummary, trace?: string): Sentence {
  if (failed !== undefined) {
    const sentence = describeConnector(failed, trace)
    const otherFailedCount = all.filter(hasConnectorFailed).length - 1
    return { ...sentence, rest: `${sentence.rest}${sentenceTexts.othersFailed(otherFailedCount)}`.trim() }
  }
  const firstWarning = all.map(it => describeConnector(it)).find(({ tone }) => tone === 'warn')
  return firstWarning ?? { tone: 'good', main: sentenceTexts.good, rest: sentenceTexts.counts(countByState(all)) }
}

/** Leaves out the states that no connector has. */
function countByState(connectors: readonly ConnectorSummary[]): (readonly [count: number, stateText: string])[] {
  return Object.keys(texts.states).flatMap(state => {
    const count = connectors.filter(it => it.state === state).length
    return count === 0 ? [] : [[count, connectorStateText(state)] as const]
  })
}

/** Shortens `org.apache.kafka.connect.file.FileStreamSinkConnector` to `FileStreamSink`. */
export const pluginName = (className: string): string => className.replace(/^.*\./, '').replace(/(?<=.)Connector$/, '')

export interface WorkerLoad {
  readonly worker: string
  /** The connectors that have their instance or a task on this worker. */
  readonly connectors: readonly string[]
  readonly tasks: number
  /** The number of failed tasks and connector instances. */
  readonly failed: number
}

/** Computes each worker's load. Unassigned tasks are skipped, because their status still names their previous worker. */
export function computeWorkerLoads(all: readonly ConnectorSummary[]): WorkerLoad[] {
  // The connector instances and their tasks, each with the name of its connector.
  const assigned = all.flatMap(connector =>
    [connector, ...connector.tasks].filter(it => it.state !== 'UNASSIGNED').map(it => ({ ...it, name: connector.name })),
  )
  return [...new Set(assigned.flatMap(it => it.worker ?? []))].sort().map(worker => {
    const onWorker = assigned.filter(it => it.worker === worker)
    return {
      worker,
      connectors: [...new Set(onWorker.map(it => it.name))],
      tasks: onWorker.filter(it => 'task' in it).length,
      failed: onWorker.filter(it => it.state === 'FAILED').length,
    }
  })
}

/** A line such as `  at org.example.Sink.put(…)` or `  ... 12 more`. */
const stackFrameLine = /^\s+(at |\.\.\. \d)/
/** The package in a name such as `org.apache.kafka.connect.errors.DataException`. */
const exceptionPackage = /\b(?:[a-z_]\w*\.){2,}(?=[A-Z]\w*(?:Exception|Error)\b)/g

/** Extracts the exception lines from a stack trace, without package names or stack frames. */
export const extractCauses = (trace: string): string[] =>
  trace
    .split(/\r?\n/)
    .filter(line => line.trim() !== '' && !stackFrameLine.test(line))
    .map(line => line.replace(exceptionPackage, ''))
