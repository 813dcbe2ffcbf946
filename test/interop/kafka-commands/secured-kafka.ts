import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'

export interface SecuredKafka {
  /** Replaces `{server}` and `{as NAME}` by options with the address, and a password. */
  argumentsOf(words: readonly string[]): readonly string[]
  masked(text: string): string
  close(): void
}

const login = 'org.apache.kafka.common.security'

/**
 * An Apache Kafka with two listeners. On the open one, everyone is a super user. The other one asks for a password, and access
 * rules apply there.
 */
export async function startSecuredKafka(): Promise<SecuredKafka> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-secured-'))
  const port = await freePortRun(101)
  const secured = port + 50
  const kafka = await startApacheKafka(1, { folder, port, overrides: overridesFor(port, secured) })
  const clientFile = (name: string): string => {
    const path = join(folder, `${name}.properties`)
    const lines = [
      'security.protocol=SASL_PLAINTEXT',
      'sasl.mechanism=SCRAM-SHA-256',
      `sasl.jaas.config=${login}.scram.ScramLoginModule required username="${name}" password="${name}-secret";`,
    ]
    writeFileSync(path, `${lines.join('\n')}\n`)
    return path
  }
  return {
    argumentsOf(words) {
      const text = words
        .join('\0')
        .replace(/\{as\0(\w+)\}/g, '{as $1}')
        .split('\0')
      return text.flatMap(word => {
        if (word === '{server}') return ['--bootstrap-server', `127.0.0.1:${port}`]
        const [, name] = /^\{as (\w+)\}$/.exec(word) ?? []
        return name === undefined ? [word] : ['--bootstrap-server', `127.0.0.1:${secured}`, '--command-config', clientFile(name)]
      })
    },
    masked: text =>
      [`127.0.0.1:${port}`, `127.0.0.1:${secured}`, String(port), String(secured), folder]
        .reduce((masked, part) => masked.replaceAll(part, '{here}'), text)
        .replace(/(?<=(?:TopicId|ClusterId|Cluster ID|directoryId"|created with)[: "]+)[\w-]{22}/g, '{id}')
        .replace(/\b1[6-9]\d{11}\b/g, '{time}'),
    close() {
      kafka.close()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

const overridesFor = (port: number, secured: number): readonly string[] => [
  `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 100},SECURED://127.0.0.1:${secured}`,
  `advertised.listeners=PLAINTEXT://127.0.0.1:${port},SECURED://127.0.0.1:${secured}`,
  'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURED:SASL_PLAINTEXT',
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS;User:admin',
  'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256',
  `listener.name.secured.plain.sasl.jaas.config=${login}.plain.PlainLoginModule required user_admin="admin-secret" user_alice="alice-secret";`,
  `listener.name.secured.scram-sha-256.sasl.jaas.config=${login}.scram.ScramLoginModule required;`,
  'delegation.token.secret.key=only-for-tests',
  'group.initial.rebalance.delay.ms=0',
  'offsets.topic.num.partitions=1',
  'share.coordinator.state.topic.num.partitions=1',
  'group.share.heartbeat.interval.ms=500',
  'group.share.min.heartbeat.interval.ms=500',
]
