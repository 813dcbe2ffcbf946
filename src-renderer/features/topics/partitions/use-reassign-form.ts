// The state of the dialog that reassigns a topic's replicas. The new replicas start either as a generated *plan*, which spreads them evenly
// over the chosen brokers, or as the current ones. The user can then type other replicas for any partition, and set a throttle.
import { useMemo, useState } from 'react'
import type { BrokerView } from '../../../../src-main/contract/views/cluster.ts'
import type { TopicDetail } from '../../../../src-main/contract/views/topics.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { parseThrottle } from '../../../common/configs/typed-setting.ts'
import { buildMoveLines, toReassignments } from './reassignment-moves.ts'
import { texts } from '../texts.ts'

const words = texts.reassign

/** What the new replicas start from: an even spread, or the current replicas. */
export type ReassignmentStart = 'even' | 'current'

const noBrokers: readonly BrokerView[] = []

export function useReassignForm(connection: string, detail: TopicDetail, initialPlan: ReassignmentStart) {
  const brokers = useCall('cluster.overview', { connection }).data?.brokers ?? noBrokers
  const runningBrokerIds = useMemo(() => brokers.filter(broker => broker.up).map(broker => broker.brokerId), [brokers])
  const [startFrom, setStartFrom] = useState<ReassignmentStart>(initialPlan)
  // The brokers that the user has unchecked. The even spread leaves them out.
  const [excluded, setExcluded] = useState<ReadonlySet<number>>(new Set())
  const [factorText, setFactorText] = useState('')
  const [throttleText, setThrottleText] = useState('')
  // The texts that the user has typed into the table, by partition.
  const [typedReplicas, setTypedReplicas] = useState<ReadonlyMap<number, string>>(new Map())

  const chosenBrokerIds = runningBrokerIds.filter(id => !excluded.has(id))
  const factorError = startFrom === 'even' ? validateReplicationFactor(factorText, chosenBrokerIds.length) : undefined
  const canPlan = startFrom === 'even' && chosenBrokerIds.length > 0 && factorError === undefined
  const planInput = {
    connection,
    topics: [detail.name],
    brokers: chosenBrokerIds,
    replicationFactor: parseWholeNumber(factorText).value ?? null,
  }
  const plan = useCall('topics.planReassignment', canPlan ? planInput : null)

  // One line per partition, with its current and new replicas. Typed replicas take precedence over the plan.
  const lines = useMemo(
    () => buildMoveLines(detail.partitions, startFrom === 'even' ? plan.data : undefined, typedReplicas, runningBrokerIds),
    [detail.partitions, startFrom, plan.data, typedReplicas, runningBrokerIds],
  )

  // The value is null for no throttle, and undefined if the text is invalid. `ambiguity` is an error for a number with two readings.
  const { value: throttleBytesPerSecond, ambiguity } = parseThrottle(throttleText)
  const throttleError = throttleBytesPerSecond === undefined ? (ambiguity ?? words.throttleError) : undefined

  /** Choosing another starting point discards the typed replicas. */
  const changeStart = (next: ReassignmentStart) => {
    setStartFrom(next)
    setTypedReplicas(new Map())
  }
  const setReplicas = (partition: number, text: string) => setTypedReplicas(previous => new Map(previous).set(partition, text))
  return {
    brokers,
    startFrom,
    changeStart,
    excluded,
    setExcluded,
    factorText,
    setFactorText,
    factorError,
    throttleText,
    setThrottleText,
    throttleError,
    setReplicas,
    lines,
    throttleBytesPerSecond,
    /** The reassignments to request, one per changed partition. */
    moves: toReassignments(detail.name, lines),
    isPlanning: canPlan && plan.data === undefined && plan.failure === undefined,
    planFailure: canPlan ? plan.failure : undefined,
    isInvalid: lines.some(line => line.error !== undefined) || throttleError !== undefined || factorError !== undefined,
  }
}

/** Returns an error message, or undefined if the text is valid. An empty text keeps the topic's replication factor. */
function validateReplicationFactor(text: string, brokerCount: number): string | undefined {
  if (text.trim() === '') return brokerCount === 0 ? words.chooseBroker : undefined
  const { value: factor, ambiguity } = parseWholeNumber(text)
  if (factor === undefined || factor < 1) return ambiguity ?? words.wholeFromOne
  return factor > brokerCount ? words.needsBrokers(factor, brokerCount) : undefined
}
