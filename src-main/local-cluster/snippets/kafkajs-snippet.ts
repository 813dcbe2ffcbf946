// A JavaScript example for kafkajs that users can copy. It connects to the `target` cluster, produces one record and consumes it.
// `securityFiles` has the names of the certificate files that the user must provide. Secrets are placeholders by default.
import type { ConnectionSecurity } from '../../contract/views/app.ts'
import {
  passwordPlaceholder,
  securityFiles,
  type SnippetTarget,
  tokenPlaceholder,
  usesSasl,
  usesTls,
} from './security-settings.ts'

export function kafkajsSnippet({ bootstrap, caFile, password, security }: SnippetTarget): string {
  const ssl = kafkajsSslLine(security, caFile)
  const readsFiles = ssl?.includes('readFileSync') === true
  const options = [`brokers: ${JSON.stringify(bootstrap.split(','))}`, ssl, kafkajsSaslLine(security, password)].filter(
    it => it !== undefined,
  )
  const usesMskIam = security?.mechanism === 'AWS_MSK_IAM' && usesSasl(security)
  const signerImport = usesMskIam ? "import { generateAuthToken } from 'aws-msk-iam-sasl-signer-js'\n" : ''
  const fsImport = readsFiles ? "import { readFileSync } from 'node:fs'\n" : ''
  return `import { Kafka } from 'kafkajs'
${signerImport}${fsImport}
const kafka = new Kafka({
${options.map(option => `  ${option},`).join('\n')}
})
const producer = kafka.producer()
await producer.connect()
await producer.send({ topic: 'first-steps', messages: [{ key: 'A-1009', value: JSON.stringify({ total: 129.9 }) }] })

const consumer = kafka.consumer({ groupId: 'first-steps-kafkajs' })
await consumer.connect()
await consumer.subscribe({ topic: 'first-steps', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ partition, message }) => console.log(partition, message.offset, String(message.value)),
})`
}

/** Returns a JavaScript string literal in single quotes, like those in the rest of the snippet. */
const toSingleQuoted = (text: string): string => `'${JSON.stringify(text).slice(1, -1).replaceAll("'", "\\'")}'`

function kafkajsSslLine(security: ConnectionSecurity | null, caFile: string = securityFiles.ca): string | undefined {
  if (!usesTls(security)) return undefined
  const parts = [
    ...(security.caPem === null ? [] : [`ca: [readFileSync(${toSingleQuoted(caFile)})]`]),
    ...(security.certificatePem === null
      ? []
      : [`cert: readFileSync('${securityFiles.certificate}')`, `key: readFileSync('${securityFiles.key}')`]),
    ...(security.serverName === null ? [] : [`servername: ${JSON.stringify(security.serverName)}`]),
    ...(security.verify ? [] : ['rejectUnauthorized: false']),
  ]
  return parts.length === 0 ? 'ssl: true' : `ssl: { ${parts.join(', ')} }`
}

function kafkajsSaslLine(security: ConnectionSecurity | null, password: string = passwordPlaceholder): string | undefined {
  if (!usesSasl(security)) return undefined
  if (security.mechanism === 'OAUTHBEARER')
    return `sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: '${tokenPlaceholder}'${kafkajsExtensions(security)} }) }`
  if (security.mechanism === 'AWS_MSK_IAM')
    // `generateAuthToken` comes from Amazon's package aws-msk-iam-sasl-signer-js.
    return `sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: (await generateAuthToken({ region: '${security.aws?.region ?? 'YOUR_REGION'}' })).token }) }`
  const mechanism = (security.mechanism ?? 'PLAIN').toLowerCase()
  const username = JSON.stringify(security.username ?? '')
  return `sasl: { mechanism: '${mechanism}', username: ${username}, password: ${toSingleQuoted(password)} }`
}

/** Formats the SASL extensions as a further property of the token. Confluent Cloud, for example, requires `logicalCluster`. */
function kafkajsExtensions({ oauth }: ConnectionSecurity): string {
  const pairs = Object.entries(oauth?.extensions ?? {}).map(
    ([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`,
  )
  return pairs.length === 0 ? '' : `, extensions: { ${pairs.join(', ')} }`
}
