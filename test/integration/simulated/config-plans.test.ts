import { assert, expect, it } from 'vitest'
import { alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { alterTopicConfig } from '../../../src-main/admin/topics/alter-topic-config.ts'
import { fetchInheritedValues } from '../../../src-main/admin/topics/topic-config.ts'
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { withSend } from '../../../src-main/base/with-send.ts'
import type { Change } from '../../../src-main/contract/calls/changes.ts'
import { createTopic, produceTo } from '../../helpers/clients/broker-requests.ts'
import { simulateWorkbench } from '../../helpers/simulation/simulated-workbench.ts'

const topic = 'ledger'
const { signal } = new AbortController()

function withoutIncrementalApi(client: KafkaClient): KafkaClient {
  const versionsOf: KafkaClient['versionsOf'] = (api, to) =>
    api.name === 'IncrementalAlterConfigs' ? Promise.resolve(undefined) : client.versionsOf(api, to)
  const checked = withSend(client, (api, body, to, options) => {
    expect(api.name).not.toBe('IncrementalAlterConfigs')
    return client.send(api, body, to, options)
  })
  return new Proxy(checked, { get: (target, name): unknown => (name === 'versionsOf' ? versionsOf : Reflect.get(target, name)) })
}

it('plans, applies and undoes config changes', () =>
  simulateWorkbench({ brokers: 1, properties: { 'log.retention.minutes': '1' } }, async simulated => {
    const { client, talk, port, batchOf, waitFor } = simulated
    const { call, connection } = simulated.workbench
    const plan = (change: Change) => call('changes.plan', { connection, change })
    async function apply(change: Change): Promise<Change> {
      const { fingerprint, undo } = await plan(change)
      expect(await call('changes.apply', { connection, change, fingerprint })).toMatchObject({ outcome: 'applied' })
      assert(undo.kind === 'possible')
      return undo.change
    }
    async function readOverrides() {
      const entries = await call('topics.config', { connection, topic })
      return Object.fromEntries(entries.filter(entry => entry.source === 'topic').map(entry => [entry.name, entry.value]))
    }
    const configs = { 'retention.ms': '-1', 'flush.ms': '5000' }
    await call('connections.update', { connection, readOnly: false })
    const created = await createTopic(talk, port, { name: topic, partitions: 1, replicationFactor: 1, configs })
    await waitFor(async () => expect((await produceTo(talk, port, created, batchOf(['a', 'b', 'c']))).error).toBe('NONE'))
    await alterGroupOffsets(client, 'billing', [{ topic, partition: 0, offset: 1 }])

    // Apache Kafka lists no synonyms for these two.
    const unlisted = (await describeTopicConfigs(client, topic)).map(config => ({ ...config, synonyms: [] }))
    expect(Object.fromEntries(await fetchInheritedValues(client, unlisted, signal))).toMatchObject({
      'retention.ms': '60000',
      'flush.ms': '9223372036854775807',
    })

    const change: Change = {
      kind: 'topics.alterConfig',
      topic,
      set: { 'min.cleanable.dirty.ratio': '0.0001' },
      reset: ['retention.ms'],
    }
    const { effects, fingerprint } = await plan(change)
    expect(effects.map(effect => effect.text).join(' ')).toMatch(/Up to 3 records.* billing \(about 2 records\)/)
    expect((await plan({ kind: 'topics.alterConfig', topic, set: { 'segment.bytes': '1' } })).blocked).toContain('segment.bytes')
    await apply(await apply(change))
    expect(await readOverrides()).toEqual(configs)

    await alterTopicConfig(withoutIncrementalApi(client), { topic, set: { preallocate: 'true' }, reset: ['flush.ms'] }, signal)
    await waitFor(async () => expect(await readOverrides()).toEqual({ 'retention.ms': '-1', preallocate: 'true' }))
    expect(await call('changes.apply', { connection, change, fingerprint })).toMatchObject({ outcome: 'stale' })

    const setting = { kind: 'groups.changeSetting', group: 'packers', name: 'share.delivery.count.limit' } as const
    const undoSetting = await apply({ ...setting, value: '7' })
    expect(undoSetting).toEqual({ ...setting, value: null })
    await call('connections.update', { connection, readOnly: true })
    expect((await plan(undoSetting)).effects[0]?.text).toContain('after only 5 failed deliveries')
  }))
