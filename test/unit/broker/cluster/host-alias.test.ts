import { expect, it } from 'vitest'
import { hostAliasOf } from '../../../../broker-core/broker/cluster/listeners/listener-pair.ts'

it.each([
  ['host.docker.internal', 'host.docker.internal', '127.0.0.1', 'host.docker.internal'],
  ['Kafka.Example', 'kafka.EXAMPLE', '10.0.0.1', 'kafka.example'],
  ['*.example', 'kafka.example', '10.0.0.1', 'kafka.example'],
  ['*.example', 'a.kafka.example', '10.0.0.1', undefined],
  ['kafka.example', 'localhost', '172.17.0.2', undefined],
  ['kafka.example', undefined, '127.0.0.1', undefined],
  ['kafka.example', undefined, '::ffff:127.0.0.1', undefined],
  ['kafka,10.0.0.1,10.0.0.2', undefined, '::ffff:10.0.0.2', '10.0.0.2'],
  ['kafka.example,192.0.2.1,kafka', undefined, '10.0.0.1', 'kafka'],
  ['kafka.example,192.0.2.1', undefined, '10.0.0.1', '192.0.2.1'],
  ['*.example,kafka.example', undefined, '10.0.0.1', 'kafka.example'],
  ['*.example', undefined, '10.0.0.1', undefined],
])('with the aliases %s, a client that asks for %s at %s is sent to %s', (aliases, serverName, localAddress, host) => {
  expect(hostAliasOf(aliases.split(','), { serverName, localAddress })).toBe(host)
})
