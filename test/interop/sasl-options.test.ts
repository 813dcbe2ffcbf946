import { join } from 'node:path'
import { expect, it } from 'vitest'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { startFaultyCluster } from '../helpers/clusters/faulty-cluster.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { createTestKafka } from '../helpers/clients/kafkajs-client.ts'
import { kcat } from '../helpers/clients/kcat.ts'

it.each([
  ['SASL_PLAINTEXT', 'PLAIN', 'plain'],
  ['SASL_PLAINTEXT', 'SCRAM-SHA-256', 'scram-sha-256'],
  ['SASL_SSL', 'PLAIN', 'plain'],
] as const)('a test cluster with %s and %s accepts only the right password', async (protocol, mechanism, ofKafkajs) => {
  const { cluster, faults, sender, read } = await startFaultyCluster({ topics: ['orders'], security: { protocol, mechanism } })
  const { application, bootstrap, ca, clientFolder } = cluster.secured!
  const send = (password = application.password) => {
    const sasl = { mechanism: ofKafkajs as 'plain', username: application.username, password }
    const config = { brokers: bootstrap.split(','), ssl: protocol === 'SASL_SSL' && { ca }, sasl, retry: { retries: 0 } }
    return sender('billing', { ...config, authenticationTimeout: 30_000 }).then(it => it('kafkajs'), String)
  }
  const kcatArguments = ['-F', join(clientFolder, 'librdkafka.properties'), '-P', '-t', 'orders']
  expect(await send('wrong')).toMatch(/authentication failed/i)
  await faults.add({ user: 'app', password: 'changed' })
  expect(await send()).toMatch(/authentication failed/i)
  await cluster.reset()
  expect(await send()).toBe('ok')
  await cluster.snapshot('one')
  await cluster.restore('one')
  await kcat(kcatArguments, 'kcat\n')
  expect(await read()).toEqual(['kafkajs', 'kcat'])
})

it('accepts PLAIN only with the current password of an existing user', async () => {
  const cluster = await startLibraryCluster({ security: { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN' }, brokers: 1 })
  const { application, bootstrap } = cluster.secured!
  const logIn = (password: string) => {
    const sasl = { mechanism: 'plain', username: 'app', password } as const
    const admin = createTestKafka(bootstrap, { sasl, retry: { retries: 0 } }).admin({ retry: { retries: 0 } })
    const result = admin.connect().then(() => 'ok', String)
    return result.finally(() => admin.disconnect())
  }
  const alter = async (...args: string[]) =>
    expect(await runCli(['configs', '-b', cluster.bootstrap, '--alter', '--user', 'app', ...args])).toMatchObject({ status: 0 })
  const rejection = /authentication failed/i
  expect(await logIn(application.password)).toBe('ok')
  await alter('--add-config', 'SCRAM-SHA-256=[password=changed]')
  await alter('--delete-config', 'SCRAM-SHA-512')
  await expect.poll(() => logIn(application.password)).toMatch(rejection)
  expect(await logIn('changed')).toBe('ok')
  await alter('--delete-config', 'SCRAM-SHA-256')
  await expect.poll(() => logIn('changed')).toMatch(rejection)
})

it('rejects what cannot work at once, and names the option', async () => {
  await expect(startLibraryCluster({ security: { protocol: 'SSL' as 'SASL_SSL' } })).rejects.toThrow(
    'security.protocol must be one of SASL_SSL, SASL_PLAINTEXT, not "SSL"',
  )
  const properties = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";',
  }
  const advice = "use the option security: { protocol: 'SASL_PLAINTEXT'"
  await expect(startLibraryCluster({ properties, topics: ['orders'] })).rejects.toThrow(advice)
  // Without topics such a cluster starts, as in earlier releases.
  const cluster = await startLibraryCluster({ properties })
  await expect(cluster.reset()).rejects.toThrow(advice)
})
