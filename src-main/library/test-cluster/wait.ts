import { setTimeout as sleep } from 'node:timers/promises'
import { orCancelled } from '../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { cancelled, reasonOf } from '../../base/failures.ts'
import { resultWithin } from '../../base/thread-rpc.ts'
import { FailureError } from '../../contract/failure.ts'
import { formatFinding } from '../../contract/text/findings-text.ts'
import { formatDuration } from '../../contract/text/numbers.ts'
import { withoutControls } from '../../contract/text/shell-text.ts'
import type { PublicFinding } from '../../contract/views/findings.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'

export interface WaitContext {
  readonly client: KafkaClient
  readonly host: Pick<ClusterHost, 'view' | 'traffic' | 'faults'>
  /** Aborts when the caller disconnects, or when the cluster is reset, restored or stopped. */
  readonly signal: AbortSignal
  findings(): Promise<readonly PublicFinding[]>
}

/** The result of a wait, or else the state that prevents it, in sentences. A function is only called if the wait times out. */
export type Check<Result> = { readonly result: Result } | { readonly state: string | (() => Promise<string>) }

interface Condition<Result> {
  /** Continues "Timed out waiting for". */
  describe(): string
  readonly timeoutMs: number
  check(signal: AbortSignal): Promise<Check<Result>>
  isRelevant(finding: PublicFinding): boolean
}

const pauseMaxMs = 25
/** A check may exceed the timeout by this much, so that even a very short wait examines the cluster once. */
const checkMinMs = 3_000
const explanationTimeoutMs = 10_000
const findingsMax = 3

/** Polls the brokers until the condition holds. Throws TIMEOUT with the last state and the relevant findings, or CANCELLED. */
export async function waitUntil<Result>(context: WaitContext, condition: Condition<Result>): Promise<Result> {
  const deadlineMs = performance.now() + condition.timeoutMs
  for (let pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, pauseMaxMs)) {
    const check = await checkOnce(context.signal, condition, Math.max(checkMinMs, deadlineMs - performance.now()))
    if ('result' in check) return check.result
    if (performance.now() >= deadlineMs) throw await explainTimeout(context, condition, check.state)
    await sleep(pauseMs)
  }
}

async function checkOnce<Result>(caller: AbortSignal, { check }: Condition<Result>, timeoutMs: number): Promise<Check<Result>> {
  const ended = new AbortController()
  const abort = () => ended.abort()
  const timer = setTimeout(abort, timeoutMs)
  caller.addEventListener('abort', abort)
  try {
    caller.throwIfAborted()
    const outcome = await orCancelled(check(ended.signal), ended.signal)
    // A reset that has begun meanwhile removes the lag that a wait is about.
    caller.throwIfAborted()
    return outcome
  } catch (error) {
    if (caller.aborted) throw cancelled(caller)
    if (!(error instanceof KafkaClientError)) throw error
    // The test may be restarting a broker.
    return { state: ended.signal.aborted ? 'The cluster did not respond.' : `The cluster could not be read: ${reasonOf(error)}.` }
  } finally {
    clearTimeout(timer)
    caller.removeEventListener('abort', abort)
  }
}

async function explainTimeout(
  { host, findings }: WaitContext,
  { describe, timeoutMs, isRelevant }: Condition<unknown>,
  state: string | (() => Promise<string>),
): Promise<FailureError> {
  const [found = 'The cluster did not respond.', all] = await Promise.all([
    typeof state === 'string' ? state : resultWithin(explanationTimeoutMs, state()),
    resultWithin(explanationTimeoutMs, findings()),
  ])
  const down = host.view.value.brokers.filter(it => it.state !== 'running')
  const lines = [
    `Timed out after ${formatDuration(timeoutMs)} waiting for ${describe()}. ${found}`,
    ...down.map(it => `Broker ${it.brokerId} is not running.`),
    ...host.faults.list().flatMap(it => (it.ended === null ? [`Active fault: ${it.sentence}`] : [])),
    ...(all === undefined ? ['The findings could not be read.'] : []),
  ]
  // A problem elsewhere can be the cause too, such as the stuck consumer that should have produced the records.
  const shown = new Set([...(all ?? []).filter(isRelevant), ...(all ?? []).filter(it => it.level === 'problem')])
  const message = [`${lines.map(withoutControls).join('\n')}\n`, ...[...shown].slice(0, findingsMax).map(formatFinding)].join(
    '\n',
  )
  return new FailureError({ code: 'TIMEOUT', message: message.trimEnd() })
}

/** A timeout is explained in a terminal, which has room for more names than a headline. */
export const listedMax = 10
