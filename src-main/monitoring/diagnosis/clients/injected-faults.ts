// Tells the user that a fault that they injected is failing requests, so that it is not mistaken for a real error.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { clientName } from '../libraries.ts'
import { distinct, nameOrCount } from '../wording.ts'
import { type Check, clientDraft, rowsOfClient, sumCounts, toOccurrences } from './client-context.ts'
import { formatList } from '../../../shared/text/lists.ts'

/** Reports the injected faults that have failed requests. They are at most a risk: the user injected them, and the application may cope. */
export const injectedFaults: Check = ({ activity, clientOf }) => {
  const failedRequests = activity.faultHits.filter(it => it.replacesResponse && it.count.total > 0)
  return [...groupedBy(failedRequests, it => it.description)].map(([description, hits]) => {
    const clients = [...new Set(hits.map(clientOf))]
    const count = sumCounts(hits, it => it.count)
    const apis = distinct(hits.map(it => it.api))
    const error = hits[0]?.error ?? null
    const requests = apis.length === 1 ? `${apis[0]} requests` : 'requests'
    return clientDraft(clients, {
      id: 'injected-fault',
      sharedCause: description,
      role: 'fault',
      level: 'risk',
      harmless: 'This is expected while you test with this fault.',
      sentence: `An injected fault is failing ${requests} of ${nameOrCount(distinct(clients.map(clientName)), 'client')}.`,
      evidence: `${description} It has hit ${plural(count.total, 'request')}.`,
      cure: 'End the fault, and check that the application recovers.',
      groups: distinct(clients.flatMap(it => rowsOfClient(activity.members, it.key).map(member => member.groupId))),
      topics: distinct(hits.map(it => it.topic)),
      ...(error !== null && { error: { api: formatList(apis), name: error, count: count.total } }),
      ...toOccurrences(count),
    })
  })
}
