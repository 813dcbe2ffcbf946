// A Go example for franz-go that users can copy. It connects to the `target` cluster, produces one record and consumes it.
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

export function goSnippet({ bootstrap, caFile, password, security }: SnippetTarget): string {
  const brokers = bootstrap.split(',').map(address => JSON.stringify(address))
  const options = [...(usesTls(security) ? ['kgo.DialTLSConfig(config)'] : []), ...goSaslOptions(security, password)]
  return `${goTlsLines(security, caFile)}client, err := kgo.NewClient(
	kgo.SeedBrokers(${brokers.join(', ')}),
${options.map(option => `	${option},\n`).join('')}	kgo.AllowAutoTopicCreation(),
	kgo.ConsumerGroup("first-steps-go"),
	kgo.ConsumeTopics("first-steps"),
	kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
)
if err != nil {
	log.Fatal(err)
}
record := &kgo.Record{Topic: "first-steps", Key: []byte("A-1009"), Value: []byte(\`{"total":129.9}\`)}
if err := client.ProduceSync(context.Background(), record).FirstErr(); err != nil {
	log.Fatal(err)
}
for {
	client.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) {
		fmt.Println(record.Partition, record.Offset, string(record.Value))
	})
}`
}

/** Returns the Go statements that define `config`, the TLS configuration. Empty without TLS. */
function goTlsLines(security: ConnectionSecurity | null, caFile: string = securityFiles.ca): string {
  if (!usesTls(security)) return ''
  const lines = ['config := &tls.Config{}']
  if (security.serverName !== null) lines.push(`config.ServerName = ${JSON.stringify(security.serverName)}`)
  if (security.caPem !== null)
    lines.push(
      `authorities, _ := os.ReadFile(${JSON.stringify(caFile)})`,
      'config.RootCAs = x509.NewCertPool()',
      'config.RootCAs.AppendCertsFromPEM(authorities)',
    )
  if (security.certificatePem !== null)
    lines.push(
      `certificate, _ := tls.LoadX509KeyPair("${securityFiles.certificate}", "${securityFiles.key}")`,
      'config.Certificates = []tls.Certificate{certificate}',
    )
  if (!security.verify) lines.push('config.InsecureSkipVerify = true')
  return `${lines.join('\n')}\n`
}

function goSaslOptions(security: ConnectionSecurity | null, password: string = passwordPlaceholder): string[] {
  if (!usesSasl(security)) return []
  if (security.mechanism === 'OAUTHBEARER')
    return [`kgo.SASL(oauth.Auth{Token: "${tokenPlaceholder}"${goExtensions(security)}}.AsMechanism())`]
  if (security.mechanism === 'AWS_MSK_IAM')
    return ['kgo.SASL(aws.Auth{AccessKey: "YOUR_KEY", SecretKey: "YOUR_SECRET"}.AsManagedStreamingIAMMechanism())']
  const auth = `Auth{User: ${JSON.stringify(security.username ?? '')}, Pass: ${JSON.stringify(password)}}`
  if (security.mechanism === 'PLAIN' || security.mechanism === null) return [`kgo.SASL(plain.${auth}.AsMechanism())`]
  return [`kgo.SASL(scram.${auth}.As${security.mechanism === 'SCRAM-SHA-256' ? 'Sha256' : 'Sha512'}Mechanism())`]
}

/** Formats the SASL extensions of OAUTHBEARER as a further field of `oauth.Auth`. */
function goExtensions({ oauth }: ConnectionSecurity): string {
  const pairs = Object.entries(oauth?.extensions ?? {}).map(
    ([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`,
  )
  return pairs.length === 0 ? '' : `, Extensions: map[string]string{${pairs.join(', ')}}`
}
