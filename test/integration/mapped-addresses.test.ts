import { expect, it } from 'vitest'
import { emptyWorkbench, failedStep, hiddenCluster, roundTrip } from '../helpers/clusters/tunnels/hidden-cluster.ts'
import { readTlsFixture } from '../helpers/data/tls-fixtures.ts'

it('offers the typed address for a broker that advertises another, and reads its records there', async () => {
  const { ports } = await hiddenCluster({ advertises: () => '127.0.0.1:1', protocol: 'SASL_PLAINTEXT' })
  const workbench = emptyWorkbench()
  const security = { protocol: 'sasl-plaintext', username: 'zoe' } as const
  const input = { bootstrap: [`127.0.0.1:${ports[0]}`], security, secrets: { password: 's3cret' } }
  const mappings = [`127.0.0.1:1=127.0.0.1:${ports[0]}`]
  expect(await failedStep(workbench, input)).toMatchObject({ step: 'advertised', offer: { kind: 'mappings', mappings } })
  expect(await failedStep(workbench, { ...input, route: { mappings } })).toBeUndefined()
  const { id } = await workbench.call('connections.add', { ...input, name: 'docker', readOnly: false, route: { mappings } })
  expect(await roundTrip(workbench, id, 'orders')).toEqual(['for orders'])
})

it('checks the certificate against the advertised name, and not the reachable one', async () => {
  const { ports } = await hiddenCluster({ advertises: () => 'b1.kafka.example:9093', protocol: 'SSL' })
  const workbench = emptyWorkbench()
  const failureAs = (name: string, reachable: string) =>
    failedStep(workbench, {
      bootstrap: [`${name}:9093`],
      security: { protocol: 'tls', caPem: readTlsFixture('root-certificate') },
      route: { mappings: [`${name}=${reachable}:${ports[0]}`] },
    })
  expect(await failureAs('b1.kafka.example', '127.0.0.1')).toBeUndefined()
  expect((await failureAs('b1.other.example', 'localhost'))?.detail).toMatch(/not for b1.other.example/)
})
