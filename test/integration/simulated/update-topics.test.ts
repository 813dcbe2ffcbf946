import { expect, it } from 'vitest'
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { type ApplyContext, createReport } from '../../../src-main/startup/contents/contents-target.ts'
import { updateTopics } from '../../../src-main/startup/contents/update-topics.ts'
import { withSend } from '../../../src-main/base/with-send.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { simulate } from '../../helpers/simulation/simulated-cluster.ts'

it('skips a config whose loss is unknown, but sets a size limit for future records', () =>
  simulate({ brokers: 1 }, async ({ client }) => {
    await createTopics(client, [{ name: 'orders', partitions: 1 }])
    await new KafkaProducer({ 'linger.ms': 0 }, client).send({ topic: 'orders', key: text('k'), value: text('v') })
    const withoutSizes = withSend(client, async (api, body, to, options) => {
      const response = await client.send(api, body, to, options)
      return api.name === 'DescribeLogDirs' ? { ...response, results: [] } : response
    })
    const report = createReport()
    const topic = { name: 'orders', configs: { 'retention.bytes': '1', 'max.message.bytes': '1000' } }

    await updateTopics([{ topic }], { client: withoutSizes, report } as ApplyContext)

    const overrides = (await describeTopicConfigs(client, 'orders')).filter(it => it.source === 'topic')
    expect(overrides.map(it => it.name)).toEqual(['max.message.bytes'])
    expect(report.skipped).toEqual([expect.stringMatching(/^retention\.bytes=1 was not set.*could not be counted/)])
  }))
