// A check of the client diagnosis. It tells the user that a fault that they injected is failing requests, so that it is not mistaken for
// a real error. A check returns drafts of findings, each with a headline (`sentence`), its `evidence` and a fix (`cure`).
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { truncateText } from '../../../broker-core/traffic/activity-table.ts'
import { describeFault } from '../../../broker-core/traffic/faults/describe-fault.ts'
import { plural } from '../../shared/text/numbers.ts'
import { clientName } from '../libraries.ts'
import { distinct, nameOrCount } from '../wording.ts'
import { type Check, clientDraft, rowsOfClient, sumCounts, toOccurrences } from './client-context.ts'
import { formatList } from '../../shared/text/lists.ts'
import { findLastRequestMs, findLatest } from './recovery.ts'
import type { Recovery } from '../lifetime.ts'

interface ListedFault {
  readonly fault: Parameters<typeof describeFault>[0]
  readonly ended: { readonly atMs: number } | null
}

/** Returns when the last fault with this description ended. Undefined while one is active, or if none is listed any more. */
export function findEndOfFaults(faults: readonly ListedFault[], description: string): number | undefined {
  const endsMs = faults.filter(it => truncateText(describeFault(it.fault)) === description).map(it => it.ended?.atMs)
  return endsMs.length > 0 && endsMs.every(it => it !== undefined) ? findLatest(endsMs) : undefined
}

/** Reports one finding per fault. Its level is `risk` rather than `problem`, because the user injected it and the application may cope. */
export const injectedFaults: Check = ({ activity, clientOf, findFaultEndMs }) => {
  // Each entry of `faultHits` counts the requests of one client that one fault has matched. Faults that let the real response through,
  // such as delays, are skipped. A fault is identified by its description, a sentence that says what it does.
  const failingHits = activity.faultHits.filter(it => it.replacesResponse && it.count.total > 0)
  return [...groupedBy(failingHits, it => it.description)].map(([description, hits]) => {
    const clients = [...new Set(hits.map(clientOf))]
    const count = sumCounts(hits, it => it.count)
    const apis = distinct(hits.map(it => it.api))
    const error = hits[0]?.error ?? null
    const requests = apis.length === 1 ? `${apis[0]} requests` : 'requests'
    const listGroups = (clientKey: string) => rowsOfClient(activity.members, clientKey).map(member => member.groupId)
    const endMs = findFaultEndMs?.(description)
    const lastSuccessMs = findLatest(hits.map(it => findLastRequestMs(clientOf(it), it.api)))
    const recovery: Recovery = endMs === undefined ? { kind: 'intermittent', lastSuccessMs } : { kind: 'conclusive', atMs: endMs }
    return clientDraft(clients, {
      id: 'injected-fault',
      // Findings with the same shared cause are merged, even across clients.
      sharedCause: description,
      // This role hides the findings that are only effects of the fault, such as a growing lag.
      harmless: 'This is expected while you test with this fault.',
      sentence: `An injected fault is failing ${requests} of ${nameOrCount(distinct(clients.map(clientName)), 'client')}.`,
      evidence: `${description} It has hit ${plural(count.total, 'request')}.`,
      cure: 'End the fault, and check that the application recovers.',
      groups: distinct(clients.flatMap(it => listGroups(it.key))),
      topics: distinct(hits.map(it => it.topic)),
      ...(error !== null && { error: { api: formatList(apis), name: error, count: count.total } }),
      // Adds when and how often it happened.
      ...toOccurrences(count),
      recovery,
    })
  })
}
