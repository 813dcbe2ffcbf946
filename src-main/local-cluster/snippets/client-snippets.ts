import type { ConnectionSecurity } from '../../contract/views/app.ts'
import type { ClientSnippet } from '../../contract/views/cluster.ts'
import {
  requestsToken,
  securityNote,
  usesSasl,
  javaSettings,
  librdkafkaSettings,
  passwordPlaceholder,
  securityFiles,
  tokenPlaceholder,
  usesTls,
  type SnippetTarget,
} from './security-settings.ts'
import { shellText } from '../../shared/text/shell-text.ts'

/**
 * Code to copy for clients in many languages. Each snippet sends one record to `first-steps`, a topic that nothing else uses, and
 * reads it from the beginning. Each has a group of its own: clients of different libraries may have no assignor in common, and
 * members of one group would take the record from each other.
 */
export function clientSnippets(target: SnippetTarget): ClientSnippet[] {
  const note = securityNote(target.security)
  const isSupported = supportsAuthentication(target.security)
  return languages.filter(({ id }) => isSupported(id)).map(({ code, ...rest }) => ({ ...rest, code: code(target), note }))
}

/** Returns a test for whether a client library supports the connection's authentication. Other libraries get no snippet. */
function supportsAuthentication(security: ConnectionSecurity | null): (client: string) => boolean {
  if (!usesSasl(security)) return () => true
  if (security.mechanism === 'GSSAPI') return client => !['kafkajs', 'go'].includes(client)
  if (security.mechanism === 'AWS_MSK_IAM') return client => ['java', 'spring', 'kafkajs', 'go'].includes(client)
  // With OAUTHBEARER, the kafkajs and Go snippets take a ready token. The others work only if they can request one with a client secret.
  return client => security.mechanism !== 'OAUTHBEARER' || requestsToken(security) || ['kafkajs', 'go'].includes(client)
}

const languages: readonly (Omit<ClientSnippet, 'code' | 'note'> & { readonly code: (target: SnippetTarget) => string })[] = [
  { id: 'kcat', title: 'kcat', language: 'shell', code: kcatSnippet },
  { id: 'java', title: 'Java', language: 'java', code: javaSnippet },
  { id: 'spring', title: 'Spring Boot', language: 'yaml', code: springSnippet },
  { id: 'kafkajs', title: 'kafkajs', language: 'javascript', code: kafkajsSnippet },
  { id: 'python', title: 'Python', language: 'python', code: pythonSnippet },
  { id: 'go', title: 'Go', language: 'go', code: goSnippet },
  { id: 'dotnet', title: '.NET', language: 'csharp', code: dotnetSnippet },
]

const dotnetProtocols = { plaintext: 'Plaintext', tls: 'Ssl', 'sasl-plaintext': 'SaslPlaintext', 'sasl-tls': 'SaslSsl' } as const
const dotnetMechanisms = {
  PLAIN: 'Plain',
  'SCRAM-SHA-256': 'ScramSha256',
  'SCRAM-SHA-512': 'ScramSha512',
  OAUTHBEARER: 'OAuthBearer',
  AWS_MSK_IAM: 'OAuthBearer',
  GSSAPI: 'Gssapi',
} as const

/** For Confluent.Kafka. */
function dotnetSnippet(target: SnippetTarget): string {
  const settings = [`BootstrapServers = ${JSON.stringify(target.bootstrap)}`, ...dotnetSecuritySettings(target)]
  return `var client = new ClientConfig {
${settings.map(setting => `    ${setting},`).join('\n')}
};

using var producer = new ProducerBuilder<string, string>(client).Build();
var message = new Message<string, string> { Key = "A-1009", Value = "{\\"total\\":129.9}" };
var ack = await producer.ProduceAsync("first-steps", message);
Console.WriteLine(ack.TopicPartitionOffset);

var config = new ConsumerConfig(client) { GroupId = "first-steps-dotnet", AutoOffsetReset = AutoOffsetReset.Earliest };
using var consumer = new ConsumerBuilder<string, string>(config).Build();
consumer.Subscribe("first-steps");
while (true) {
    var result = consumer.Consume();
    Console.WriteLine($"{result.TopicPartitionOffset} {result.Message.Value}");
}`
}

function dotnetSecuritySettings(target: SnippetTarget): string[] {
  const { caFile = securityFiles.ca, security } = target
  if (security === null || security.protocol === 'plaintext') return []
  return [
    `SecurityProtocol = SecurityProtocol.${dotnetProtocols[security.protocol]}`,
    ...(usesSasl(security)
      ? [
          `SaslMechanism = SaslMechanism.${dotnetMechanisms[security.mechanism ?? 'PLAIN']}`,
          ...dotnetSaslSettings(security, target),
        ]
      : []),
    ...(usesTls(security) && security.caPem !== null ? [`SslCaLocation = ${JSON.stringify(caFile)}`] : []),
    ...(usesTls(security) && security.certificatePem !== null
      ? [`SslCertificateLocation = "${securityFiles.certificate}"`, `SslKeyLocation = "${securityFiles.key}"`]
      : []),
    ...(usesTls(security) && !security.verify ? ['EnableSslCertificateVerification = false'] : []),
  ]
}

/** Derives the SASL properties from librdkafka's settings. The mechanism and the OAuth method are enums in .NET, and are set separately. */
function dotnetSaslSettings(security: ConnectionSecurity, target: SnippetTarget): string[] {
  const properties = librdkafkaSettings(target)
    .filter(([name]) => name.startsWith('sasl.') && !/\.(mechanisms|method)$/.test(name))
    .map(([name, value]) => `${toDotnetProperty(name)} = ${JSON.stringify(value)}`)
  return security.mechanism === 'OAUTHBEARER' ? ['SaslOauthbearerMethod = SaslOauthbearerMethod.Oidc', ...properties] : properties
}

/** Converts `sasl.oauthbearer.client.id` to `SaslOauthbearerClientId`. */
const toDotnetProperty = (name: string): string =>
  name.replace(/(?:^|\.)([a-z])/g, (_all, letter: string) => letter.toUpperCase())

/** For franz-go. */
function goSnippet({ bootstrap, caFile, password, security }: SnippetTarget): string {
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

function goExtensions({ oauth }: ConnectionSecurity): string {
  const pairs = Object.entries(oauth?.extensions ?? {}).map(
    ([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`,
  )
  return pairs.length === 0 ? '' : `, Extensions: map[string]string{${pairs.join(', ')}}`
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

function kafkajsSnippet({ bootstrap, caFile, password, security }: SnippetTarget): string {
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

/** Confluent Cloud rejects tokens without the `logicalCluster` extension. */
function kafkajsExtensions({ oauth }: ConnectionSecurity): string {
  const pairs = Object.entries(oauth?.extensions ?? {}).map(
    ([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`,
  )
  return pairs.length === 0 ? '' : `, extensions: { ${pairs.join(', ')} }`
}

function kafkajsSaslLine(security: ConnectionSecurity | null, password: string = passwordPlaceholder): string | undefined {
  if (!usesSasl(security)) return undefined
  if (security.mechanism === 'OAUTHBEARER')
    return `sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: '${tokenPlaceholder}'${kafkajsExtensions(security)} }) }`
  if (security.mechanism === 'AWS_MSK_IAM')
    // From Amazon's package aws-msk-iam-sasl-signer-js.
    return `sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: (await generateAuthToken({ region: '${security.aws?.region ?? 'YOUR_REGION'}' })).token }) }`
  const mechanism = (security.mechanism ?? 'PLAIN').toLowerCase()
  const username = JSON.stringify(security.username ?? '')
  return `sasl: { mechanism: '${mechanism}', username: ${username}, password: ${toSingleQuoted(password)} }`
}

function kcatSnippet(target: SnippetTarget): string {
  const { bootstrap } = target
  const options = librdkafkaSettings(target).map(([name, value]) => `  -X ${shellText(`${name}=${value}`)}`)
  const kcat = `kcat -b ${bootstrap}`
  if (options.length === 0)
    return `echo 'A-1009:{"total":129.90}' | ${kcat} -P -t first-steps -K:
${kcat} -C -t first-steps -o beginning -f '%p %o %k %s\\n'`
  return `OPTIONS=(
${options.join('\n')}
)
echo 'A-1009:{"total":129.90}' | ${kcat} "\${OPTIONS[@]}" -P -t first-steps -K:
${kcat} "\${OPTIONS[@]}" -C -t first-steps -o beginning -f '%p %o %k %s\\n'`
}

function pythonSnippet(target: SnippetTarget): string {
  const { bootstrap } = target
  const settings = [['bootstrap.servers', bootstrap] as const, ...librdkafkaSettings(target)]
  return `from confluent_kafka import Consumer, Producer

config = {
${settings.map(([name, value]) => `    ${JSON.stringify(name)}: ${JSON.stringify(value)},`).join('\n')}
}

producer = Producer(config)
producer.produce("first-steps", key="A-1009", value='{"total": 129.9}')
producer.flush()

consumer = Consumer({**config, "group.id": "first-steps-python", "auto.offset.reset": "earliest"})
consumer.subscribe(["first-steps"])
while True:
    message = consumer.poll(1.0)
    if message is not None and message.error() is None:
        print(message.partition(), message.offset(), message.value())`
}

function javaSnippet(target: SnippetTarget): string {
  const { bootstrap } = target
  const settings = [['bootstrap.servers', bootstrap] as const, ...javaSettings(target)]
  const putStatements = settings.map(([name, value]) => `properties.put(${JSON.stringify(name)}, ${JSON.stringify(value)});`)
  return `var properties = new Properties();
${putStatements.join('\n')}

try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
  var ack = producer.send(new ProducerRecord<>("first-steps", "A-1009", "{\\"total\\":129.90}")).get();
  System.out.println(ack.partition() + " @ " + ack.offset());
}

properties.put("group.id", "first-steps-java");
properties.put("auto.offset.reset", "earliest");
try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
  consumer.subscribe(List.of("first-steps"));
  while (true)
    for (var record : consumer.poll(Duration.ofMillis(500)))
      System.out.println(record.partition() + " @ " + record.offset() + " " + record.value());
}`
}

/** `application.yaml`, and a listener. */
function springSnippet(target: SnippetTarget): string {
  const { bootstrap } = target
  const settings = javaSettings(target)
  const properties = settings.map(([name, value]) => `      ${name}: ${quoteForYaml(value)}`)
  return `spring:
  kafka:
    bootstrap-servers: ${quoteForYaml(bootstrap)}
    consumer:
      group-id: first-steps-spring
      auto-offset-reset: earliest${properties.length === 0 ? '' : `\n    properties:\n${properties.join('\n')}`}

# @KafkaListener(topics = "first-steps")
# void order(ConsumerRecord<String, String> record) { … }
#
# kafkaTemplate.send("first-steps", "A-1009", "{\\"total\\":129.90}");`
}

const quoteForYaml = (value: string): string => (/^[\w.,:/-]+$/.test(value) ? value : `'${value.replaceAll("'", "''")}'`)
