import { expect, it } from 'vitest'
import { brokerEventText } from '../../../src-main/local-cluster/brokers/broker-notice.ts'
import { sourceFiles } from '../../helpers/project/source-files.ts'

const warning = (event: string, fields: Record<string, string | number>) => brokerEventText({ level: 'warn', event, fields })

it('describes a warning in a sentence', () => {
  expect(warning('log.uncleanable', { partition: 'orders-0', error: 'bad CRC' })).toBe('cannot compact orders-0: bad CRC')
  expect(warning('follower.corrupt-records', { topic: 'orders', partition: 3, error: 'bad CRC' })).toContain('orders-3')
  const error = 'ControllerUnavailable: BrokerHeartbeat: node 3 is not the active controller'
  expect(warning('broker.controller-unavailable', { error })).toBe(
    'cannot reach the controller and is retrying: node 3 is not the active controller',
  )
  const peer = { role: 'broker', node: 2, address: 'kafka-2:9093', listener: 'INTERNAL', error: 'tls: not trusted' }
  expect(warning('connection.peer-failed', peer)).toBe(
    'cannot connect to broker 2 at kafka-2:9093 on listener INTERNAL, and is retrying: tls: not trusted',
  )
  expect(warning('something.new', { size: 3 })).toBe('something.new size=3')
})

it('has a sentence for every warning and error of the brokers', () => {
  const written = sourceFiles(['broker-core']).flatMap(({ text }) =>
    [...text.matchAll(/\.write\(\s*'(?:warn|error)',\s*'([a-z.-]+)'/g)].map(([, event]) => event ?? ''),
  )
  expect(written.length).toBeGreaterThan(20)
  expect(written.filter(event => warning(event, {}).startsWith(event))).toEqual([])
})
