import { expect, it } from 'vitest'
import { createHostEvents } from '../../../src-main/local-cluster/host-events.ts'

it('remembers whether an external client has connected, until the cluster is reset', () => {
  const log = createHostEvents(() => 0)
  const connect = (software: string, client = 'billing-1') =>
    log.add(1, { level: 'info', event: 'connection.client', fields: { software, client } })
  connect('brokerbench')
  expect(log.hasOtherClients).toBe(false)
  // Old clients do not send a software name.
  connect('')
  expect(log.hasOtherClients).toBe(true)
  log.startOver('the cluster was reset')
  expect(log.hasOtherClients).toBe(false)
  connect('librdkafka')
  expect(log.hasOtherClients).toBe(true)
  log.startOver('the cluster was reset')
  // The program of the tutorial.
  connect('brokerbench', 'producer')
  expect(log.hasOtherClients).toBe(true)
})
