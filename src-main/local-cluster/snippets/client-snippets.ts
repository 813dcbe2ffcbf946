// Code that users can copy to connect a client to a cluster, in several languages. Each snippet produces one record to `first-steps`, a
// topic that nothing else uses, and consumes it from the beginning. Each snippet has its own group, because different libraries may have
// no assignor in common, and members of one group would take the record from each other.
import type { ConnectionSecurity } from '../../contract/views/app.ts'
import type { ClientSnippet } from '../../contract/views/cluster.ts'
import { dotnetSnippet } from './dotnet-snippet.ts'
import { goSnippet } from './go-snippet.ts'
import { kafkajsSnippet } from './kafkajs-snippet.ts'
import {
  javaSettings,
  librdkafkaSettings,
  requestsToken,
  securityNote,
  type SnippetTarget,
  usesSasl,
} from './security-settings.ts'
import { shellText } from '../../shared/text/shell-text.ts'

interface ClientTemplate extends Omit<ClientSnippet, 'code' | 'note'> {
  readonly code: (target: SnippetTarget) => string
}

const clients: readonly ClientTemplate[] = [
  { id: 'kcat', title: 'kcat', language: 'shell', code: kcatSnippet },
  { id: 'java', title: 'Java', language: 'java', code: javaSnippet },
  { id: 'spring', title: 'Spring Boot', language: 'yaml', code: springSnippet },
  { id: 'kafkajs', title: 'kafkajs', language: 'javascript', code: kafkajsSnippet },
  { id: 'python', title: 'Python', language: 'python', code: pythonSnippet },
  { id: 'go', title: 'Go', language: 'go', code: goSnippet },
  { id: 'dotnet', title: '.NET', language: 'csharp', code: dotnetSnippet },
]

/** Returns a snippet for each client that supports the authentication of the `target` cluster. */
export function clientSnippets(target: SnippetTarget): ClientSnippet[] {
  const note = securityNote(target.security)
  return clients
    .filter(({ id }) => supportsAuthentication(id, target.security))
    .map(({ code, ...rest }) => ({ ...rest, code: code(target), note }))
}

function supportsAuthentication(client: string, security: ConnectionSecurity | null): boolean {
  if (!usesSasl(security)) return true
  if (security.mechanism === 'GSSAPI') return !['kafkajs', 'go'].includes(client)
  if (security.mechanism === 'AWS_MSK_IAM') return ['java', 'spring', 'kafkajs', 'go'].includes(client)
  // The kafkajs and Go snippets take a ready token. The others work only if they can request one with a client secret.
  if (security.mechanism === 'OAUTHBEARER') return requestsToken(security) || ['kafkajs', 'go'].includes(client)
  return true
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

/** Returns an `application.yaml`. Comments at its end show the Java code for consuming and producing. */
function springSnippet(target: SnippetTarget): string {
  const { bootstrap } = target
  const settings = javaSettings(target)
  const properties = settings.map(([name, value]) => `      ${name}: ${quoteForYaml(value)}`)
  const propertiesBlock = properties.length === 0 ? '' : `\n    properties:\n${properties.join('\n')}`
  return `spring:
  kafka:
    bootstrap-servers: ${quoteForYaml(bootstrap)}
    consumer:
      group-id: first-steps-spring
      auto-offset-reset: earliest${propertiesBlock}

# @KafkaListener(topics = "first-steps")
# void order(ConsumerRecord<String, String> record) { … }
#
# kafkaTemplate.send("first-steps", "A-1009", "{\\"total\\":129.90}");`
}

const quoteForYaml = (value: string): string => (/^[\w.,:/-]+$/.test(value) ? value : `'${value.replaceAll("'", "''")}'`)
