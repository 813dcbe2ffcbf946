import { expect, it } from 'vitest'
import { identifyLibrary } from '../../../src-main/diagnosis/libraries.ts'

it.each([
  ['Java', 'apache-kafka-java', {}],
  ['librdkafka', 'confluent-kafka-python', {}],
  ['franz-go', 'kgo', {}],
  ['sarama', 'sarama', {}],
  ['kafka-python', 'kafka-python', {}],
  ['kafkajs', null, { Metadata: 6, Fetch: 11, OffsetCommit: 5 }],
  ['aiokafka', null, { Metadata: 5, Fetch: 11, OffsetCommit: 3 }],
  [undefined, null, { Metadata: 5, Fetch: 6 }],
])('recognizes %s with a custom client id', (library, name, versions) => {
  const count = { total: 1, seconds: 1, firstMs: 1, lastMs: 1 }
  const apis = Object.entries<number>(versions).map(([api, version]) => ({ api, version, count }))
  expect(identifyLibrary({ apis, clientId: 'app', software: name === null ? null : { name, version: '1' } })?.library).toBe(
    library,
  )
})
