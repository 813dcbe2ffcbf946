import { expect, it } from 'vitest'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { produceTo, staged } from './client-stage.ts'

const java = 'apache-kafka-java'
const replicated = new Map([['orders', { partitions: 1, replicas: 3 }]])

it.each([
  ['app', java, '4.1.0', 1, { 'weak-acks': false, 'no-idempotence': false }],
  ['app', java, '2.8.2', 1, { 'weak-acks': true, 'no-idempotence': true }],
  ['app', java, '3.1.0', -1, { 'no-idempotence': true }],
  ['app', java, '3.1.1', -1, { 'no-idempotence': false }],
  ['connector-producer-files-0', java, '4.1.0', -1, { 'no-idempotence': true }],
  ['app', 'librdkafka', '2.3.0', 1, { 'weak-acks': false, 'no-idempotence': true }],
  ['app', 'sarama', '1.45', 1, { 'weak-acks': true, 'no-idempotence': true }],
  ['app', 'sarama', '1.45', 0, { 'weak-acks': false }],
  ['app', 'kafka-python', '2.2.15', 1, { 'weak-acks': true, 'no-idempotence': true }],
  ['app', 'kafka-python', '3.0.13', 1, { 'weak-acks': false, 'no-idempotence': false }],
  ['app', 'homemade', '1.0', 1, { 'weak-acks': false, 'no-idempotence': false }],
])(
  'which findings are defaults for %s with %s %s and acks=%i',
  (clientId, clientSoftwareName, clientSoftwareVersion, acks, expected) => {
    const s = staged()
    const connection = s.connect(clientId)
    connection.ask(apiVersions, 3, { clientSoftwareName, clientSoftwareVersion })()
    s.repeat(4, 1_000, () => produceTo(connection, 'orders', acks))
    const findings = doctorFindings(s.traffic.activity('all'), replicated)
    expect(Object.fromEntries(findings.map(it => [it.id, it.libraryDefault?.application === clientId]))).toEqual(expected)
  },
)
