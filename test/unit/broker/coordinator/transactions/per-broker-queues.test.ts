import { expect, it } from 'vitest'
import { PerBrokerQueues } from '../../../../../broker-core/broker/coordinator/transactions/per-broker-queues.ts'

it.each([0, 1, 2, 5])('sends an item that is queued behind %i obsolete ones', obsoleteCount => {
  const requests: (readonly string[])[] = []
  const queues = new PerBrokerQueues<string, number>({
    itemsPerRequestMax: 2,
    requestsInFlightMax: 1,
    isObsolete: item => item === 'obsolete',
    send: (_nodeId, items) => Promise.resolve(requests.push(items)),
    onResponse: () => undefined,
  })
  for (let count = 0; count < obsoleteCount; count++) queues.add(1, 'obsolete')
  queues.add(1, 'needed')
  queues.sendNext(1)
  expect(requests).toEqual([['needed']])
})
